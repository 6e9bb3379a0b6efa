package job

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAWaitBeginsWhenTheLastAttemptIsDue(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(1000+second, 0) }
	for name, c := range map[string]struct {
		Info
		want time.Duration // 0 if it is unknown
	}{
		"a plain job":               {Info{Attempt: 1}, 100 * time.Second},
		"a scheduled job":           {Info{Attempt: 1, Options: Options{RunAt: at(70)}}, 30 * time.Second},
		"one that was run early":    {Info{Attempt: 1, Options: Options{RunAt: at(500)}}, 0},
		"a snoozed or redriven job": {Info{Attempt: 1, Due: at(99)}, time.Second},
		"a retry":                   {Info{Attempt: 8, Due: at(98)}, 2 * time.Second},
		"an interrupted job":        {Info{Attempt: 1, Interruptions: 1}, 0},
	} {
		c.Accepted, c.Started, c.Confirmed = at(0), at(100), at(101)
		waited, known := c.Waited()
		require.Equal(t, c.want > 0, known, name)
		if known {
			require.Equal(t, c.want, waited, name)
		}
	}
}
