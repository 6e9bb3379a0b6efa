//go:build e2e

package memory

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
)

// processorTime returns how much the producer has used.
func (s *system) processorTime() time.Duration {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", s.producer.Process.Pid))
	require.NoError(s, err)
	var user, system time.Duration
	_, err = fmt.Sscan(strings.Join(strings.Fields(string(stat))[13:15], " "), &user, &system)
	require.NoError(s, err)
	return (user + system) * 10 * time.Millisecond
}

// BenchmarkDeadJobs reports the producer's processor time for each dead job, which should not depend on their number.
// No two reasons have the same pattern. A sixteenth of the jobs are found and redriven, which fits into the memory.
// The others are canceled.
func BenchmarkDeadJobs(b *testing.B) {
	letters := strings.NewReplacer("0", "g", "1", "h", "2", "i", "3", "j", "4", "k", "5", "l", "6", "m", "7", "n", "8", "o", "9", "p")
	for _, queue := range []string{podenv.QueueEmbedded, podenv.QueuePostgres} {
		for _, jobs := range []int{million / 10, million} {
			b.Run(fmt.Sprintf("%s/%d", queue, jobs), func(b *testing.B) {
				if b.N > 1 {
					b.Fatal("the jobs are used up after one run, wanted -benchtime 1x")
				}
				s := start(b, queue, withAdmin(b, map[string]string{podenv.MaxPending: strconv.Itoa(million)}))
				s.submitPlain(jobs, uuid, "")
				s.killProducer()
				redriven := 0
				s.markAllDead(func(id string) string {
					lacks := "phone"
					if id[0] == '0' {
						lacks, redriven = "address", redriven+1
					}
					return fmt.Sprintf("ValueError: customer %s has no %s\n  File \"/app/handler.py\", line 12, in run", letters.Replace(id), lacks)
				})
				s.startProducer(os.Args[0])

				measure := func(name string, jobs int, do func()) {
					before := s.processorTime()
					do()
					b.ReportMetric(float64((s.processorTime()-before).Microseconds())/float64(jobs), name+"-µs/job")
				}
				allPages := func(path string) {
					for after := decode[job.Page](s, "GET", path).Next; after != ""; {
						after = decode[job.Page](s, "GET", path+"&after="+after).Next
					}
				}
				measure("search", jobs, func() { allPages("/v1/jobs?reason=absent") })
				measure("reasons", jobs, func() { allPages("/v1/reasons?state=dead") })
				measure("redrive", jobs, func() { require.Equal(b, redriven, s.changeAll("/v1/redrive?reason=address")) })
				measure("cancel", jobs-redriven, func() { require.Equal(b, jobs-redriven, s.changeAll("/v1/cancel?state=dead")) })
			})
		}
	}
}
