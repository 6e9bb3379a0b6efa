package scaling

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestParseScheduleRejectsInvalidSchedules(t *testing.T) {
	for _, c := range []struct{ name, zone, start, end, says string }{
		{"zone", "Mars/Olympus", "0 9 * * *", "0 17 * * *", `schedule office: timeZone "Mars/Olympus" is not in the IANA time zone database`},
		{"the machine's own zone", "Local", "0 9 * * *", "0 17 * * *", `timeZone "Local" is not in`},
		{"start", "UTC", "9 o'clock", "0 17 * * *", `schedule office: start: "9 o'clock" is not a five-field cron expression`},
		{"end with seconds", "UTC", "0 9 * * *", "0 0 17 * * *", `schedule office: end: "0 0 17 * * *" is not a five-field cron expression`},
		{"zone in the expression", "UTC", "TZ=Asia/Tokyo 0 9 * * *", "0 17 * * *", "sets a time zone; use timeZone"},
		{"interval", "UTC", "@every 1h", "0 17 * * *", "is not a five-field cron expression"},
		{"never", "UTC", "0 9 30 2 *", "0 17 * * *", `"0 9 30 2 *" never occurs`},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := ParseSchedule("office", c.zone, c.start, c.end)
			require.ErrorContains(t, err, c.says)
		})
	}
	_, err := ParseSchedule("office", "", "0 9 * * 1-5", "0 17 * * 1-5")
	require.NoError(t, err, "an empty zone means UTC")
}
