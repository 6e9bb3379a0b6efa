package recurrence_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/recurrence"
	"github.com/workpull/operator/job"
)

// firstTimes returns the first three times after noon of Saturday, 9 January 2027.
func firstTimes(series recurrence.Series) string {
	var times []string
	for due := time.Date(2027, 1, 9, 12, 0, 0, 0, time.UTC); len(times) < 3; {
		due = series.Next(due)
		times = append(times, strings.TrimPrefix(due.Format("2006-01-02 15:04"), "2027-"))
	}
	return strings.Join(times, ", ")
}

func TestCronTakesWhatPeopleType(t *testing.T) {
	for want, expressions := range map[string][]string{
		"01-10 09:00, 01-17 09:00, 01-24 09:00":                {"0 9 * * 7", "0 9 * * 0", "0 9 ? * Sunday", "0 9 * * */7", "0 9 * * 7\n", " 0\t9  * * sun\r\n"},
		"01-10 09:00, 01-11 09:00, 01-12 09:00":                {"0 9 * * 1-7", "0 9 * * 0-7", "0 9 * * MON-SUN", "0 9 */1 * *"},
		"01-10 09:00, 01-16 09:00, 01-17 09:00":                {"0 9 * * SAT-SUN", "0 9 * * 6-7", "0 9 * * 6-0", "0 9 * * saturday,sunday"},
		"01-11 09:00, 01-13 09:00, 01-15 09:00":                {"0 9 * * 1/2", "0 9 * * mon-fri/2"},
		"01-09 22:00, 01-09 23:00, 01-10 00:00":                {"0 22-2 * * *"},
		"01-09 22:00, 01-10 00:00, 01-10 02:00":                {"0 22-2/2 * * *"},
		"01-31 09:00, 02-28 09:00, 03-31 09:00":                {"0 9 L * *", "0 9 l * ?"},
		"01-29 09:00, 02-26 09:00, 03-31 09:00":                {"0 9 LW * *"},
		"02-01 09:00, 03-01 09:00, 04-05 09:00":                {"0 9 * * 1#1", "0 9 ? * MON#1"},
		"01-29 09:00, 02-26 09:00, 03-26 09:00":                {"0 9 * * 5L", "0 9 * * FRI#L", "0 9 * * friL"},
		"02-01 09:00, 11-01 09:00, 12-01 09:00":                {"0 9 1 NOV-FEB *", "0 9 1 November-February *"},
		"01-09 13:00, 01-09 14:00, 01-09 15:00":                {"*/60 * * * *", "0/60 * * * *", "@Hourly\n"},
		"01-10 00:00, 01-11 00:00, 01-12 00:00":                {"0 */24 * * *", "@daily"},
		"2028-01-01 00:00, 2029-01-01 00:00, 2030-01-01 00:00": {"0 0 1 */12 *"},
		"2044-02-29 00:00, 2072-02-29 00:00, 2112-02-29 00:00": {"0 0 * 2 1#5"},
	} {
		for _, expression := range expressions {
			series, err := recurrence.Parse(job.Schedule{Cron: expression})
			require.NoError(t, err)
			require.Equal(t, want, firstTimes(series), expression)
			require.Empty(t, series.Warning())
		}
	}
}

func TestAStepThatItsFieldCannotHoldIsRefusedUnlessItIsStored(t *testing.T) {
	for expression, stored := range map[string]string{
		"0 0 */90 * *":     "02-01 00:00, 03-01 00:00, 04-01 00:00",
		"0 0 */45 * *":     "02-01 00:00, 03-01 00:00, 04-01 00:00",
		"0 0 */31 * *":     "02-01 00:00, 03-01 00:00, 04-01 00:00",
		"0 0 1 */18 *":     "2028-01-01 00:00, 2029-01-01 00:00, 2030-01-01 00:00",
		"0 0 * * */14":     "01-10 00:00, 01-17 00:00, 01-24 00:00",
		"0 0 * * MON/14":   "01-11 00:00, 01-18 00:00, 01-25 00:00",
		"*/90,30 * * * *":  "01-09 12:30, 01-09 13:00, 01-09 13:30",
		"0 */36 * * *":     "01-10 00:00, 01-11 00:00, 01-12 00:00",
		"0 9-17/12 * * *":  "01-10 09:00, 01-11 09:00, 01-12 09:00",
		"30/30 12 * * sat": "01-09 12:30, 01-16 12:30, 01-23 12:30",
	} {
		_, err := recurrence.Parse(job.Schedule{Cron: expression})
		require.ErrorContains(t, err, "cannot hold", expression)
		series, err := recurrence.ParseStored(job.Schedule{Cron: expression})
		require.NoError(t, err)
		require.Equal(t, stored, firstTimes(series), expression)
	}
}

func TestADoubtfulExpressionKeepsItsMeaningAndGetsAWarning(t *testing.T) {
	for expression, want := range map[string][2]string{
		"0 9 1-7 * 1":  {"01-11 09:00, 01-18 09:00, 01-25 09:00", "matches either"},
		"0 9 */2 * 2":  {"01-11 09:00, 01-12 09:00, 01-13 09:00", "matches either"},
		"0 9 L * 5#3":  {"01-15 09:00, 01-31 09:00, 02-19 09:00", "matches either"},
		"*/45 * * * *": {"01-09 12:45, 01-09 13:00, 01-09 13:45", "begins again with each hour"},
		"0 0 */30 * *": {"01-31 00:00, 02-01 00:00, 03-01 00:00", "begins again with each month"},
	} {
		series, err := recurrence.Parse(job.Schedule{Cron: expression})
		require.NoError(t, err)
		require.Equal(t, want[0], firstTimes(series), expression)
		require.Contains(t, series.Warning(), want[1])
	}
}

func TestABadFieldIsNamedWithWhatItTakes(t *testing.T) {
	for expression, want := range map[string]string{
		"60 * * * *":     `"60" as its minute, which takes 0 to 59`,
		", * * * *":      `"," as its minute`,
		"*/0 * * * *":    `"*/0" as its minute`,
		"H * * * *":      `"H" as its minute`,
		"0 9am * * *":    `"9am" as its hour, which takes 0 to 23`,
		"0 0 0 * *":      `"0" as its day of the month, which takes 1 to 31`,
		"0 0 1 Mai *":    `"Mai" as its month`,
		"0 0 * * 8":      `"8" as its day of the week, which takes 0 to 7`,
		"0 0 * * 1#6":    `"1#6" as its day of the week`,
		"0 0 * * 1–5":    `"1–5" as its day of the week`,
		"@daily * * * *": `"@daily" as its minute`,
	} {
		_, err := recurrence.ParseCron(expression)
		require.ErrorContains(t, err, want)
	}
}

func TestZonesHaveTheirCurrentRules(t *testing.T) {
	require.GreaterOrEqual(t, recurrence.ZoneRelease(), "2026f")
	for zone, hour := range map[string]int{
		"America/Vancouver": 16, "Canada/Pacific": 16, "America/Edmonton": 15, "America/Winnipeg": 14, "America/Havana": 13, "Africa/Casablanca": 9, "UTC": 9,
	} {
		series, err := recurrence.Parse(job.Schedule{Cron: "0 9 * * *", TimeZone: zone})
		require.NoError(t, err)
		require.Equal(t, time.Date(2027, 1, 9, hour, 0, 0, 0, time.UTC), series.Next(at(t, "2027-01-09T00:00:00Z")), zone)
	}
}

func TestASeriesPassesTheEndOfALeapYear(t *testing.T) {
	for _, expression := range []string{"0 0 1 1 *", "0 * 1 1 *"} {
		series, err := recurrence.Parse(job.Schedule{Cron: expression, TimeZone: "Europe/Berlin"})
		require.NoError(t, err)
		for _, year := range []int{2028, 2040} {
			require.Equal(t, time.Date(year, 12, 31, 23, 0, 0, 0, time.UTC), series.Next(time.Date(year, 6, 1, 0, 0, 0, 0, time.UTC)))
		}
	}
}

// FuzzCron checks that an accepted expression has a next time, and that no refusal passes on a message of the library.
func FuzzCron(f *testing.F) {
	for _, seed := range []string{"0 22-2/2 L,15W nov-feb 5L,mon#1", "*/90 * * * Sunday", "@daily", "a b c d e"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, expression string) {
		c, err := recurrence.ParseCron(expression)
		if err != nil {
			require.True(t, strings.HasPrefix(err.Error(), `"`), err)
			return
		}
		now := time.Date(2027, 1, 9, 12, 0, 0, 0, time.UTC)
		require.True(t, c.Next(now).After(now))
		require.Equal(t, c.Next(now), c.Last(c.Next(now)))
	})
}
