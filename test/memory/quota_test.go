//go:build e2e

package memory

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
)

// The producer is killed four times, while jobs run. Each kill may waste a reservation, and repeat the job of each slot.
func TestADailyLimitOutlivesKills(t *testing.T) {
	const kills, slots = 4, 2
	for limit, reserved := range map[int]int{20: 1, 5000: 5} {
		t.Run(fmt.Sprint(limit), func(t *testing.T) {
			onEachQueue(t, map[string]string{podenv.RateLimitJobs: strconv.Itoa(limit), podenv.RateLimitInterval: "24h"}, func(s *system) {
				s.addWorkers(1, slots)
				each := limit / kills * 6 / 5
				for range kills {
					s.submit(8, each, 10)
					s.restartProducer()
				}
				var done int
				await.Until(s, "the limit holds the jobs for a day", func() error {
					status, err := s.status()
					if done = kills*each - status.Waiting; err == nil && (status.InFlight > 0 || status.RateLimit.WaitSeconds < 23*3600) {
						err = fmt.Errorf("%+v", status)
					}
					return err
				})
				s.Logf("%d of %d jobs are done", done, kills*each)
				require.LessOrEqual(s, done, limit)
				require.GreaterOrEqual(s, done, limit-kills*(reserved+slots))
			})
		})
	}
}
