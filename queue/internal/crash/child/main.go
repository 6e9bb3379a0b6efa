// Command child is the process that package crash kills: an actor system with a
// producer that has a durable queue, and four workers. Where workers outlive their
// producers, the producer and the workers are processes of their own, all of this program.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/log"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/queue/internal/crash"
	"github.com/workpull/operator/workpull"
)

const (
	workers    = 4
	credits    = 64
	storeAhead = 256
	// expiry is the window of deduplication: short, so that jobs expire while it lives.
	expiry = 20 * time.Millisecond
)

func main() {
	if err := run(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	numbers := map[string]int{} // 0 where there is none
	for _, name := range []string{crash.EnvLife, crash.EnvJobs, crash.EnvProducer, crash.EnvWorker} {
		text, ok := os.LookupEnv(name)
		if !ok {
			continue
		}
		n, err := strconv.Atoi(text)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		numbers[name] = n
	}
	life, producer, worker := numbers[crash.EnvLife], numbers[crash.EnvProducer], numbers[crash.EnvWorker]
	if worker > 0 {
		return work(ctx, life, worker, producer)
	}
	backend, ok := crash.Backends[os.Getenv(crash.EnvBackend)]
	if !ok {
		return fmt.Errorf("no backend %q", os.Getenv(crash.EnvBackend))
	}
	book, err := crash.OpenLog(os.Getenv(crash.EnvLog), life)
	if err != nil {
		return err
	}
	l := &lifetime{life: life, jobs: numbers[crash.EnvJobs], book: book, backend: backend, target: os.Getenv(crash.EnvTarget), back: map[string]bool{}}
	if producer > 0 {
		err = l.produce(ctx, producer)
	} else {
		err = l.live(ctx)
	}
	if err != nil {
		book.Write(crash.Failed, err.Error())
	}
	return err
}

// lifetime is one life of the process.
type lifetime struct {
	life, jobs int
	book       *crash.Log
	backend    crash.Backend
	target     string
	back       map[string]bool // workers that have registered
}

func (l *lifetime) live(ctx context.Context) error {
	if err := l.restore(ctx); err != nil {
		return fmt.Errorf("restore: %w", err)
	}
	queue := l.backend.Open(l.target)
	if err := l.fence(ctx, queue); err != nil {
		return fmt.Errorf("fence: %w", err)
	}
	offers, err := l.offers()
	if err != nil {
		return err
	}
	system, err := actor.NewActorSystem("crash", actor.WithLogger(log.DiscardLogger))
	if err != nil {
		return err
	}
	if err := system.Start(ctx); err != nil {
		return err
	}
	d := newDispatcher(offers, len(offers), l.book)
	d.cancels = true
	producer, err := workpull.Spawn(ctx, system, "dispatcher", d, workpull.AsReliableWorkPullingProducer(
		workpull.WithReliableDurableWorkQueue(queue), workpull.WithReliableDeliveryConfirmation(), workpull.WithReliableDeduplicationWindow(expiry),
		workpull.WithReliableCredits(credits), workpull.WithReliableStoreAhead(storeAhead), workpull.WithReliableResults(expiry, maxResult)))
	if err != nil {
		return fmt.Errorf("spawn the producer: %w", err)
	}
	for n := range workers {
		if _, err := workpull.Spawn(ctx, system, fmt.Sprintf("worker-%d", n), &worker{book: l.book, producer: producer, spawned: time.Now()}, workpull.AsReliableWorkPullingWorker("dispatcher")); err != nil {
			return fmt.Errorf("spawn a worker: %w", err)
		}
	}
	if l.jobs > 0 {
		// Backups until it is killed.
		for {
			if err := l.backup(ctx, queue); err != nil {
				return fmt.Errorf("back up: %w", err)
			}
		}
	}
	if err := l.finish(ctx, producer, workers); err != nil {
		return err
	}
	return end(ctx, system, queue)
}

// finish waits until that many workers are registered and no job is left.
func (l *lifetime) finish(ctx context.Context, producer *actor.PID, workers int) error {
	ctx, cancel := context.WithTimeout(ctx, await.Patience)
	defer cancel()
	for quiet := 0; quiet < 3; quiet++ {
		s, err := workpull.Inspect(ctx, producer)
		if err != nil {
			return err
		}
		l.note(s.Workers)
		if s.Scheduled+s.Waiting+s.InFlight+s.Delayed > 0 || len(s.Workers) < workers {
			quiet = -1
		}
		select {
		case <-time.After(50 * time.Millisecond):
		case <-ctx.Done():
			return fmt.Errorf("jobs are left: %+v", s)
		}
	}
	return nil
}

// end stops the actor system and closes the queue.
func end(ctx context.Context, system actor.ActorSystem, queue workpull.DurableWorkQueue) error {
	if err := workpull.Stop(ctx, system); err != nil {
		return err
	}
	return shut(queue)
}

// fence lets a writer write after another has loaded.
func (l *lifetime) fence(ctx context.Context, queue workpull.DurableWorkQueue) error {
	old := l.backend.Open(l.target)
	_, epoch, err := old.Load(ctx)
	if err != nil {
		return err
	}
	state, younger, err := queue.Load(ctx)
	if err != nil {
		return err
	}
	if younger.Value() <= epoch.Value() {
		return fmt.Errorf("epoch %d after %d", younger.Value(), epoch.Value())
	}
	id := fmt.Sprintf("fenced-%d", l.life)
	payload, err := workpull.NewReliablePayload("type.googleapis.com/google.protobuf.StringValue", []byte("\n\x01x"))
	if err != nil {
		return err
	}
	request, err := workpull.NewStoreRequest(id, state.Cursor()+1, payload)
	if err != nil {
		return err
	}
	if _, err = old.Store(ctx, epoch, request); errors.Is(err, workpull.ErrQueueFenced) {
		l.book.Write(crash.Fenced, id)
	} else if err == nil {
		l.book.Write(crash.Unfenced, id)
	} else {
		return err
	}
	if dedup, ok := queue.(workpull.DeduplicatingWorkQueue); ok {
		if err := dedup.KeepCompleted(ctx, younger, expiry); err != nil {
			return err
		}
	}
	return shut(old)
}

// offers are the jobs that this life offers.
func (l *lifetime) offers() ([]string, error) {
	offers, err := l.unanswered()
	if err != nil {
		return nil, fmt.Errorf("read the log: %w", err)
	}
	for n := range l.jobs {
		offers = append(offers, fmt.Sprintf("job-%d-%d", l.life, n))
	}
	return offers, nil
}

// unanswered are jobs that were offered and of which nobody heard that they are
// stored: they are offered again.
func (l *lifetime) unanswered() ([]string, error) {
	if l.jobs == 0 {
		return nil, nil
	}
	f, err := os.Open(os.Getenv(crash.EnvLog))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	lines, err := crash.ReadLog(f)
	if err != nil {
		return nil, err
	}
	stored := map[string]bool{}
	for _, line := range lines {
		if line.Event == crash.Acknowledged {
			stored[line.Job] = true
		}
	}
	var again []string
	for i := len(lines) - 1; i >= 0 && len(again) < 32; i-- {
		if line := lines[i]; line.Event == crash.Offered && !stored[line.Job] {
			stored[line.Job] = true // once
			again = append(again, line.Job)
		}
	}
	return again, nil
}

// backuper is a queue that can be backed up.
type backuper interface {
	Backup(ctx context.Context, dir string) error
}

// backup makes one, now and then.
func (l *lifetime) backup(ctx context.Context, queue workpull.DurableWorkQueue) error {
	time.Sleep(15 * time.Millisecond)
	b, ok := queue.(backuper)
	if !ok {
		return nil
	}
	if err := discard(l.target + "-backup"); err != nil {
		return err
	}
	return b.Backup(ctx, l.target+"-backup")
}

// restore opens the backup that an earlier life made, if any, and loads it.
func (l *lifetime) restore(ctx context.Context) error {
	dir := l.target + "-backup"
	if _, err := os.Stat(dir); err != nil {
		return nil
	}
	queue := l.backend.Open(dir)
	state, _, err := queue.Load(ctx)
	if err != nil {
		return err
	}
	l.book.Write(crash.Restored, fmt.Sprint(state.Len()))
	if err := shut(queue); err != nil {
		return err
	}
	return discard(dir)
}

// discard removes a directory so that a kill leaves all of it or nothing under
// its name.
func discard(dir string) error {
	doomed := dir + ".doomed"
	if err := os.RemoveAll(doomed); err != nil {
		return err
	}
	if err := os.Rename(dir, doomed); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return os.RemoveAll(doomed)
}

func shut(queue workpull.DurableWorkQueue) error {
	if c, ok := queue.(interface{ Close() error }); ok {
		return c.Close()
	}
	return nil
}
