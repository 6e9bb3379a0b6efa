package recurrence_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/recurrence"
	"github.com/workpull/operator/job"
)

func at(t *testing.T, text string) time.Time {
	t.Helper()
	parsed, err := time.Parse(time.RFC3339, text)
	require.NoError(t, err)
	return parsed
}

func TestDaylightSavingNeitherLosesNorDoublesATime(t *testing.T) {
	for name, c := range map[string]struct {
		cron, zone, from string
		want             []string
	}{
		"a skipped time is due after the gap": {"30 2 * * *", "Europe/Berlin", "2027-03-27T00:00:00+01:00",
			[]string{"2027-03-27T02:30:00+01:00", "2027-03-28T03:00:00+02:00", "2027-03-29T02:30:00+02:00"}},
		"several skipped times are due once": {"0,30 2,3 * * *", "Europe/Berlin", "2027-03-28T00:00:00+01:00",
			[]string{"2027-03-28T03:00:00+02:00", "2027-03-28T03:30:00+02:00", "2027-03-29T02:00:00+02:00"}},
		"a repeated time is due once": {"30 2 * * *", "Europe/Berlin", "2027-10-30T12:00:00+02:00",
			[]string{"2027-10-31T02:30:00+02:00", "2027-11-01T02:30:00+01:00"}},
		"an entry from the repeated hour waits for the next day": {"30 2 * * *", "Europe/Berlin", "2027-10-31T02:10:00+01:00",
			[]string{"2027-11-01T02:30:00+01:00"}},
		"an hourly time comes in both hours": {"30 * * * *", "America/New_York", "2027-11-07T00:45:00-04:00",
			[]string{"2027-11-07T01:30:00-04:00", "2027-11-07T01:30:00-05:00", "2027-11-07T02:30:00-05:00"}},
		"a full hour at the change": {"@hourly", "America/New_York", "2027-11-07T00:45:00-04:00",
			[]string{"2027-11-07T01:00:00-04:00", "2027-11-07T01:00:00-05:00", "2027-11-07T02:00:00-05:00"}},
		"an hourly time skips the gap": {"30 * * * *", "America/New_York", "2027-03-14T01:00:00-05:00",
			[]string{"2027-03-14T01:30:00-05:00", "2027-03-14T03:30:00-04:00"}},
		"a midnight that does not exist": {"@daily", "America/Santiago", "2027-09-04T12:00:00-04:00",
			[]string{"2027-09-05T01:00:00-03:00", "2027-09-06T00:00:00-03:00"}},
		"a change of half an hour": {"15 2 * * *", "Australia/Lord_Howe", "2027-10-02T12:00:00+10:30",
			[]string{"2027-10-03T02:30:00+11:00", "2027-10-04T02:15:00+11:00"}},
		"a leap day": {"0 0 29 2 *", "", "2027-01-01T00:00:00Z", []string{"2028-02-29T00:00:00Z", "2032-02-29T00:00:00Z"}},
	} {
		t.Run(name, func(t *testing.T) {
			series, err := recurrence.Parse(job.Schedule{Cron: c.cron, TimeZone: c.zone})
			require.NoError(t, err)
			due := at(t, c.from)
			first := series.Next(due)
			for _, want := range c.want {
				due = series.Next(due)
				require.Equal(t, at(t, want).UTC(), due)
				require.Equal(t, due, series.Latest(first, due))
				require.Equal(t, due, series.Latest(first, series.Next(due).Add(-time.Nanosecond)))
			}
		})
	}
}

func TestAnIntervalKeepsItsPhase(t *testing.T) {
	series, err := recurrence.Parse(job.Schedule{Every: job.Duration(15 * time.Second)})
	require.NoError(t, err)
	due := series.Next(at(t, "2027-01-01T00:00:07Z"))
	require.Equal(t, at(t, "2027-01-01T00:00:22Z"), due)
	require.Equal(t, at(t, "2028-01-01T00:00:52Z"), series.Latest(due, at(t, "2028-01-01T00:01:06Z")))
	require.Equal(t, due, series.Latest(due, due.Add(-time.Hour)), "the clock was set back")
}

func TestABadScheduleIsRefusedWithItsCause(t *testing.T) {
	for want, s := range map[string]job.Schedule{
		"neither cron nor every": {TimeZone: "UTC"},
		"both cron and every":    {Cron: "@daily", Every: job.Duration(time.Hour)},
		"only for cron":          {Every: job.Duration(time.Hour), TimeZone: "UTC"},
		"every is 500ms":         {Every: job.Duration(time.Second / 2)},
		"every is -1s":           {Every: job.Duration(-time.Second)},
		"five-field":             {Cron: "0 0 2 * * *"},
		"never occurs":           {Cron: "0 0 30 2 *"},
		"use timeZone":           {Cron: "CRON_TZ=UTC 0 0 * * *"},
		`"Berlin" is not in`:     {Cron: "@daily", TimeZone: "Berlin"},
		`"Local" is not in`:      {Cron: "@daily", TimeZone: "Local"},
	} {
		_, err := recurrence.Parse(s)
		require.ErrorContains(t, err, want)
	}
}
