package suite

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/relay/internal/relaytest"
)

// killsPerRound is the number of kills at random moments after which the aimed faults are repeated.
const killsPerRound = 10

// aimed has the faults whose moments are too short for random kills to hit them reliably.
var aimed = []func(*system){
	(*system).killRelayBeforeTheJobIsStored,
	(*system).killRelayAfterTheJobIsStored,
	(*system).killRelayAtAFullBacklog,
	(*system).killProducerBeforeItAnswers,
	(*system).killAllAfterTheJobIsConfirmed,
	(*system).killServerAfterTheJobIsStored,
	(*system).restartServer,
}

// KILLS is the number of kills at random moments. Half of them end the producer, and the others one of two relays.
func TestKillsLoseNoMessageAndCreateNoSecondJob(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("killing a server with all its processes needs Linux")
	}
	kills, err := strconv.Atoi(cmp.Or(os.Getenv("KILLS"), "4"))
	require.NoError(t, err)
	eachSource(t, func(t *testing.T, open opener) {
		s := startSystem(t, open(t, true))
		for i := range kills {
			if i%killsPerRound == 0 {
				for _, fault := range rand.Perm(len(aimed)) {
					aimed[fault](s)
				}
			}
			if s.awaitRandomMoment(); i%2 == 0 {
				s.killProducer()
			} else {
				s.killRelay(s.relays[rand.N(len(s.relays))])
			}
		}
		s.check()
	})
}

// system has two relays, and a producer with a small backlog.
type system struct {
	*testing.T
	source   source
	relays   []*tapped
	tap      *tap
	producer *relaytest.Producer
	worker   *worker

	published []message
	// interrupted has the ids of stored jobs whose relays never got the answer. Their messages must come again.
	interrupted               []string
	relayKills, producerKills int
}

func startSystem(t *testing.T, from source) *system {
	s := &system{T: t, source: from, producer: relaytest.NewProducer(t, "--max-pending=20", "--deduplication-window=24h")}
	s.tap, s.worker = newTap(t, s.producer), startWorker(t, s.producer)
	s.relays = []*tapped{s.tap.startRelay(from), s.tap.startRelay(from)}
	return s
}

// publish adds fewer messages while many are left, so that they do not pile up in a slow source.
func (s *system) publish() { s.publishNew(max(40-s.source.left(), 4)) }

// publishNew publishes new messages of mixed sizes, priorities and groups, and one earlier message again.
func (s *system) publishNew(n int) {
	messages := numbered(fmt.Sprint("from-", len(s.published)), n)
	for i := range messages {
		m := &messages[i]
		padding := rand.N(1 << rand.N(14))
		if i == 0 {
			padding = rand.N(1 << 19)
		}
		m.body = append(m.body, filler(padding)...)
		m.options = map[string]string{"priority": []string{"high", "normal", "low"}[rand.N(3)], "group": strconv.Itoa(rand.N(3))}
	}
	if from, names := s.source.(naming); names {
		from.publishUnnamed(messages)
	} else {
		s.source.publish(messages...)
	}
	s.published = append(s.published, messages...)
	s.source.publish(s.published[rand.N(len(s.published))])
}

// awaitRandomMoment mostly returns while messages flow. Otherwise the processes may still recover from the last fault.
func (s *system) awaitRandomMoment() {
	if rand.N(4) > 0 {
		s.tap.catch(stored, s.publish).release()
	}
	s.publish()
	time.Sleep(rand.N(30 * time.Millisecond))
}

func (s *system) killRelay(r *tapped) {
	r.kill(s.T)
	s.relayKills++
	s.relays[slices.Index(s.relays, r)] = s.tap.startRelay(s.source)
}

func (s *system) killProducer() {
	s.producer.RequireRunning(s)
	s.producer.Kill()
	s.producerKills++
	s.producer.Start(s)
}

// interrupt holds the answer to a batch that has stored a job. The caller must not release it.
func (s *system) interrupt() *held {
	batch := s.tap.catch(stored, s.publish)
	s.interrupted = append(s.interrupted, batch.id)
	return batch
}

func (s *system) killRelayBeforeTheJobIsStored() { s.killRelay(s.tap.catch(sent, s.publish).relay) }

func (s *system) killRelayAfterTheJobIsStored() { s.killRelay(s.interrupt().relay) }

func (s *system) killRelayAtAFullBacklog() {
	s.worker.paused.Lock()
	defer s.worker.paused.Unlock()
	overfill := func() { s.publishNew(90) } // more than the worker and the three priorities have room for
	s.killRelay(s.tap.catch(refused, overfill).relay)
}

func (s *system) killProducerBeforeItAnswers() {
	batch := s.interrupt()
	s.killProducer()
	batch.drop()
}

// The next producer can know the id only from its queue.
func (s *system) killAllAfterTheJobIsConfirmed() {
	batch := s.interrupt()
	await.True(s, "the job is confirmed", func() bool { return s.producer.Job(s, batch.id).State == job.Confirmed })
	s.killProducer()
	s.killRelay(batch.relay)
}

func (s *system) killServerAfterTheJobIsStored() {
	batch := s.tap.catch(stored, s.publish)
	s.source.kill()
	batch.release()
	s.source.start()
}

func (s *system) restartServer() {
	s.awaitRandomMoment()
	s.source.stop()
	s.source.start()
}

func (s *system) check() {
	awaitEmpty(s.T, s.source)
	require.Empty(s, s.source.setAside())
	reruns, repeated := 0, 0
	for id, runs := range awaitRuns(s.T, s.producer, s.worker, s.published) {
		first := runs[0].header.Get(markHeader)
		require.NotEmpty(s, first, "the job %s has no mark", id)
		for _, r := range runs[1:] {
			require.Equal(s, first, r.header.Get(markHeader), "%s has become a second job", id)
		}
		reruns, repeated = reruns+len(runs)-1, repeated+s.tap.timesAccepted(id)-1
	}
	for _, id := range s.interrupted {
		require.Greater(s, s.tap.timesAccepted(id), 1, "%s has left its source without an answer of the producer", id)
	}
	for _, r := range s.relays {
		r.RequireRunning(s)
	}
	s.Logf("%d messages, %d kills of a relay, %d kills of the producer, %d submissions of a known id, %d further runs of a job",
		len(s.published), s.relayKills, s.producerKills, repeated, reruns)
}
