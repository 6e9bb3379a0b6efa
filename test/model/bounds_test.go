package model

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// A producer keeps only so many idle tags in memory. A fan-out that pauses meanwhile must not lose its beginning unnoticed.
func TestManyOtherTagsDoNotCutAFanOut(t *testing.T) {
	sizes := map[int]int{4 << 20: 500} // other tags by the limit of memory
	if !testing.Short() {
		sizes = map[int]int{512 << 20: 22_000, 0: 110_000}
	}
	onEachQueue(t, func(t *testing.T, q newQueue) {
		for memory, others := range sizes {
			options := []workpull.ProducerOption{workpull.WithReliableCredits(256)}
			if memory > 0 {
				options = append(options, workpull.WithReliableMemoryLimit(memory))
			}
			require.Empty(t, withRig(t, q, func(r *rig) {
				r.handle(func(d *workpull.Delivery) proto.Message {
					if d.MessageID() == "join" {
						return nil
					}
					return confirm("1")(d)
				})
				r.submit(offers("early-", 5, func(string) job.Options { return job.Options{Tag: "doc"} })...)
				for n := range others / 250 {
					r.submit(offers(fmt.Sprint("other-", n, "-"), 250, func(id string) job.Options { return job.Options{Tag: id} })...)
					r.sleep(settling)
				}
				r.submit(offers("late-", 5, func(string) job.Options { return job.Options{Tag: "doc"} })...)
				r.submit(offer{"join", job.Options{After: "doc"}})
				r.sleep(settling)
				if got, gone := r.outcomes("doc", "join", 0); len(got) != 10 && !gone {
					violated("after %d other tags, the join reads %d of 10 outcomes", others, len(got))
				}
			}, options...))
		}
	})
}

func TestADeadMemberKeepsItsSetsResultsForOnlyAWeek(t *testing.T) {
	const members = 16
	resultBytes, days := 10_000, 12
	if !testing.Short() {
		resultBytes, days = 1_000_000, 60
	}
	onEachQueue(t, func(t *testing.T, q newQueue) {
		require.Empty(t, withRig(t, q, func(r *rig) {
			r.handle(func(d *workpull.Delivery) proto.Message {
				if strings.HasSuffix(d.MessageID(), "-0") {
					return die(d)
				}
				return confirm(strings.Repeat("x", resultBytes))(d)
			})
			for today := 0; today < days; today += 2 {
				tag := fmt.Sprint("day", today)
				r.submit(offers(tag+"-", members, func(string) job.Options { return job.Options{Tag: tag} })...)
				r.submit(offer{tag + "-join", job.Options{After: tag}})
				r.sleep(settling)
				for began := 0; began <= today; began += 2 {
					got, gone := r.outcomes(fmt.Sprint("day", began), "", 0)
					if age := today - began; gone != (age > 7) || !gone && (len(got) != members || len(got[1].Body) != resultBytes) {
						violated("a set that is %d days old has %d outcomes; gone: %v", age, len(got), gone)
					}
				}
				if bytes := r.recordBytes(); bytes > 5*members*resultBytes {
					violated("on day %d the queue has %d bytes of records, wanted only those of four sets", today, bytes)
				}
				r.sleep(2*day - time.Minute)
			}
		}))
	})
}

func offers(prefix string, n int, options func(id string) job.Options) (all []offer) {
	for i := range n {
		id := fmt.Sprint(prefix, i)
		all = append(all, offer{id, options(id)})
	}
	return all
}

func (r *rig) handle(handler func(*workpull.Delivery) proto.Message) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.handler = handler
}

func (r *rig) recordBytes() (bytes int) {
	for from := ""; r.queue != nil; {
		records := must(r.queue.Records(r.ctx, from, "~"))
		if len(records) == 0 {
			break
		}
		for _, record := range records {
			if from = record.Key + "\x00"; record.Key != "m" { // which says how far the records of ended jobs are swept
				bytes += len(record.Value)
			}
		}
	}
	return bytes
}

// A parent that is retried or redriven submits its first jobs again, maybe after the deduplication window.
func TestAFanOutThatIsRepeatedDaysLaterCountsNothingTwice(t *testing.T) {
	long := strings.Repeat("x", 200)
	onEachQueue(t, func(t *testing.T, q newQueue) {
		require.Empty(t, withRig(t, q, func(r *rig) {
			runs := 0
			r.handle(func(d *workpull.Delivery) proto.Message {
				if d.MessageID() == "join" {
					return nil
				}
				runs++
				return confirm("1")(d)
			})
			pages := func(n int) []offer {
				tagged := func(string) job.Options { return job.Options{Tag: "doc"} }
				return slices.Concat(offers("page-", n, tagged), offers(long, n, tagged))
			}
			r.submit(pages(40)...)
			r.sleep(3 * day)
			if r.history.Forget(); r.queue != nil {
				r.restartProducer()
				r.sleep(time.Until(r.nextTick()))
			}
			r.submit(pages(50)...)
			r.submit(offer{"join", job.Options{After: "doc"}})
			r.sleep(settling)
			if got, _ := r.outcomes("doc", "join", 0); len(got) != 100 || runs != 100 {
				violated("the join reads %d outcomes of %d runs, wanted 100", len(got), runs)
			}
		}))
	})
}
