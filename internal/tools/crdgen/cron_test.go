package main

import (
	"regexp"
	"testing"

	"github.com/robfig/cron/v3"
	"github.com/stretchr/testify/require"
)

// The operator reads what the pattern takes, except for ranges that run backwards.
func TestCronPattern(t *testing.T) {
	pattern := regexp.MustCompile(cronPattern())
	parser := cron.NewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow)
	for _, text := range []string{
		"0 8 * * 1-5", "59 23 31 12 6", "*/15 0-6,20-23/2 1,15 jan-MAR Sun,sat", "? ? ? ? ?", "05 08 01 02 00", "5/10 * * * *", " 0\t8  * * *\r\n",
	} {
		_, err := parser.Parse(text)
		require.NoError(t, err)
		require.True(t, pattern.MatchString(text), "%q", text)
	}
	for _, text := range []string{
		"60 8 * * *", "0 24 * * *", "0 8 0 * *", "0 8 32 * *", "0 8 * 13 *", "0 8 * * 7", "0 8 * * 1-7", "*/0 * * * *", "0 8 * *", "0 0 8 * * *",
		"@daily", "@every 1h", "a b c d e", "0 8 L * *", "0 8 * * mon#1", `"0 8 * * *"`, "0,,5 8 * * *", "0 8 * * -1", "+5 8 * * *", "",
		"1.5 8 * * *", "0 8 * jan2 *", "CRON_TZ=UTC 0 8 * * *", "*-5 * * * *",
	} {
		require.False(t, pattern.MatchString(text), "%q", text)
	}
}
