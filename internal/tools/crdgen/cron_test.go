package main

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/recurrence"
)

// The operator reads what the pattern takes.
func TestCronPattern(t *testing.T) {
	pattern := regexp.MustCompile(cronPattern())
	for _, text := range []string{
		"0 8 * * 1-5", "59 23 31 12 6", "*/15 0-6,20-23/2 1,15 jan-MAR Sun,sat", "? ? ? ? ?", "05 08 01 02 00", "5/10 * * * *", " 0\t8  * * *\r\n",
		"0 8 * * 7", "0 8 * * 1-7", "0 22-2 * * SAT-SUN", "0 8 L,LW,L-2,15W * *", "0 8 * * mon#1,5L,5#L", "0 8 * January Monday", "@daily", "*/60 */24 */30 */12 */7",
	} {
		c, err := recurrence.ParseCron(text)
		require.NoError(t, err)
		require.NoError(t, c.Fault)
		require.True(t, pattern.MatchString(text), "%q", text)
	}
	for _, text := range []string{
		"60 8 * * *", "0 24 * * *", "0 8 0 * *", "0 8 32 * *", "0 8 * 13 *", "0 8 * * 8", "*/0 * * * *", "0 8 * *", "0 0 8 * * *",
		"@every 1h", "a b c d e", "0 L * * *", "0 8 * * mon#6", `"0 8 * * *"`, "0,,5 8 * * *", "0 8 * * -1", "+5 8 * * *", "",
		"1.5 8 * * *", "0 8 * jan2 *", "CRON_TZ=UTC 0 8 * * *", "*-5 * * * *",
		"*/90 * * * *", "0 */25 * * *", "0 0 */31 * *", "0 0 1 */18 *", "0 0 * * */14",
	} {
		require.False(t, pattern.MatchString(text), "%q", text)
	}
}
