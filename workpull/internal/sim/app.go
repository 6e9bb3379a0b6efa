package sim

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// A World judges the protocol, and so mirrors each step of the controller. An application judges unique keys, tags and
// periodic entries, only by what clients, workers and the queue can see. It has its own seeds, and a wall clock that jumps.

// appOptions are what an application's history is made of.
type appOptions struct {
	seed  uint64
	queue queueMode

	oneCommit, limited, lanes, packed, rateLimit bool

	workers, window, credits, attempts int
	jobs, keys, tags, entries          int
	// together is the number of workers in a process.
	together int
	// fanOut is the number of jobs with one tag that are there at the start.
	fanOut int
	// setRoom is the free room in bytes while the queue has little. With it, some results are large. It is 0 in most histories.
	setRoom      int
	settle, work time.Duration
	// rates has the chance of each fault in ten thousand.
	rates [appFaults]int
}

func (o *appOptions) complete() bool { return o.queue == inBatches }

// appFault is one way in which something goes wrong for an application.
type appFault uint8

const (
	lostMessage appFault = iota
	partition
	workerDeath
	workerPause // it drains, and resumes later
	failedRun   // it is rejected, snoozed or declared dead, or gets no answer
	longRun
	failOver
	failedWrite // it is not done, its answer is lost or comes from a repetition, or another writer loads the queue
	slowWrite
	fullQueue
	clockJump
	intervention // a user cancels, redrives, reschedules or drops a job
	appFaults
)

var usualAppRates = [appFaults]int{
	lostMessage: 100, partition: 150, workerDeath: 200, workerPause: 150, failedRun: 1000, longRun: 150, failOver: 50, failedWrite: 60, slowWrite: 200,
	fullQueue: 80, clockJump: 200, intervention: 2000,
}

func appOptionsFor(seed uint64) appOptions {
	r := rand.New(rand.NewPCG(seed, 0))
	o := appOptions{
		seed: seed, queue: oneOf(r, inMemory, inQueue, inBatches, inBatches, inBatches, inBatches, inBatches, inBatches),
		limited: r.IntN(2) == 0, lanes: r.IntN(3) == 0, packed: r.IntN(3) == 0, rateLimit: r.IntN(8) == 0, together: oneOf(r, 1, 1, 2),
		workers: 1 + r.IntN(5), window: oneOf(r, 1, 2, 20), credits: oneOf(r, 1, 8, 8), attempts: oneOf(r, 1, 2, 4),
		jobs: oneOf(r, 40, 100, 200), keys: oneOf(r, 1, 2, 6), tags: oneOf(r, 1, 3, 8),
		work: oneOf[time.Duration](r, 2, 100, 700, 2000) * time.Millisecond,
	}
	if o.queue != inMemory {
		o.settle = oneOf[time.Duration](r, 0, 5, 5) * time.Second
	}
	if o.queue == inBatches {
		o.oneCommit = r.IntN(2) == 0
	}
	if o.queue != inQueue {
		o.entries = oneOf(r, 0, 1, 3)
	}
	if r.IntN(40) == 0 || seed%12 == 3 { // more outcomes than one commit sweeps
		o.fanOut, o.work, o.rateLimit = 1100, 2*time.Millisecond, false
	}
	for fault, rate := range usualAppRates {
		o.rates[fault] = rate * oneOf(r, 0, 0, 1, 1, 3)
	}
	if o.queue == inBatches && seed%3 == 1 {
		o.setRoom, o.rates[fullQueue] = oneOf(r, 1, 1000, 5000), 600
	}
	return o
}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// appFaulty is how long faults strike, and clients submit jobs.
const appFaulty = 40 * time.Second

// app is one history of an application.
type app struct {
	opt    appOptions
	rand   *rand.Rand
	now    time.Duration
	agenda agenda
	todo   []func() // by the argument of an event
	calm   bool
	broken *Broken
	seen   map[string]int
	trace  func(line string) // may be nil

	ahead    time.Duration // of the wall clock
	latest   time.Time     // that the wall clock has shown
	setBack  time.Duration // how far the clock has ever been before its first time
	jumpedAt time.Duration

	appProducer
	appQueue
	appClient
	workers []*appWorker
	keyed   map[string][]*appJob // in the order in which they were stored
	tagged  map[string]*appTag
	entries map[string]*appEntry
}

// runApp plays a history, and returns how often it has seen each rare situation. The error is a *Broken.
func runApp(opt appOptions, trace func(line string)) (seen map[string]int, err error) {
	a := &app{
		opt: opt, rand: rand.New(rand.NewPCG(opt.seed, 1)), trace: trace, seen: map[string]int{},
		keyed: map[string][]*appJob{}, tagged: map[string]*appTag{}, entries: map[string]*appEntry{},
	}
	a.openQueue()
	a.startClients()
	a.startProducer()
	for range (opt.workers + opt.together - 1) / opt.together {
		a.startProcess()
	}
	a.every(retryInterval, a.tick)
	a.playUntil(appFaulty, nil)
	a.calmDown()
	if a.broken != nil {
		return a.seen, a.broken
	}
	return a.seen, nil
}

// calmDown ends the faults. Each job must then end, even beside dead ones, and at last nothing may be left.
func (a *app) calmDown() {
	a.calm = true
	a.say("faults stop")
	a.playUntil(a.now+10*time.Second, nil)
	a.await("the entries are removed", a.removeEntries)
	a.await("each job is finished or dead", func() bool { return a.unfinished(false) == nil })
	a.await("each job is finished", func() bool { a.dropDead(); return a.unfinished(true) == nil })
	a.await("the queue has everything", a.core.QueueSettled)
	for range 3 { // a set may be kept, and then its mark
		a.jump(longestUnjoined + a.latest.Sub(a.wall()) + time.Second)
		a.playUntil(a.now+3*retryInterval, nil)
	}
	if a.tags.Len()+len(a.storedEntries) > 0 || a.tags.Bytes != (core.ShelfBytes{}) || a.core.JobBytes() != 0 {
		a.fail("nothing leaks", "the controller counts %d bytes, and the queue has %+v and %v", a.core.JobBytes(), a.tags, a.storedEntries)
	}
}

// await plays until something is true, and looks at each tick.
func (a *app) await(what string, done func() bool) {
	if !a.playUntil(a.now+calmLimit+time.Duration(len(a.jobs))*a.opt.work, done) {
		a.fail(progress, "wanted that %s; unfinished: %+v", what, a.unfinished(false))
	}
}

func (a *app) playUntil(end time.Duration, done func() bool) bool {
	for look := a.now; a.broken == nil && a.agenda[0].at <= end; {
		if done != nil && a.now >= look {
			if look = a.now + retryInterval; a.up() && done() {
				return true
			}
		}
		e := a.agenda.pop()
		do := a.todo[e.arg]
		a.now, a.todo[e.arg] = e.at, nil
		do()
	}
	return false
}

func (a *app) after(d time.Duration, do func()) {
	n := uint64(len(a.todo))
	a.todo = append(a.todo, do)
	a.agenda.push(event{at: a.now + d, order: n, arg: n})
}

func (a *app) every(d time.Duration, do func()) {
	a.after(d, func() { a.every(d, do); do() })
}

// upTo returns a random time above zero.
func (a *app) upTo(limit time.Duration) time.Duration {
	return 1 + time.Duration(a.rand.Int64N(int64(limit)))
}

func (a *app) oneIn(n int) bool { return a.rand.IntN(n) == 0 }

func (a *app) strikes(fault appFault) bool {
	return !a.calm && a.rand.IntN(10_000) < a.opt.rates[fault]
}

// wall returns what the wall clock shows.
func (a *app) wall() time.Time {
	now := wall(a.now + a.ahead)
	a.setBack = max(a.setBack, wall(0).Sub(now))
	if now.After(a.latest) {
		a.latest = now
	}
	return now
}

// jump sets the wall clock. The controller learns of it at once, so that it and the rules mean the same time.
func (a *app) jump(by time.Duration) {
	a.wall()
	a.ahead, a.jumpedAt = a.ahead+by, a.now
	a.say("the clock jumps by %s to %s", by, a.wall().Format(time.RFC3339Nano))
	if a.noteJump(); a.core != nil {
		a.core.SetClock(a.now, a.wall())
	}
}

// tick is the controller's timer, and the moment for the faults that have no other.
func (a *app) tick() {
	if a.strikes(clockJump) {
		by := oneOf(a.rand, 3*time.Second, 3*time.Second, 50*time.Second, 3*time.Minute, 4*time.Hour, 8*24*time.Hour)
		if a.oneIn(2) && by < 24*time.Hour {
			by = -by
		}
		a.jump(by + a.upTo(time.Second))
	}
	a.harmWorkers()
	if a.strikes(fullQueue) {
		a.fill()
	}
	a.toCore(func(p *core.Producer) { p.Tick(a.now, p.Generation()) })
	if !a.up() {
		return
	}
	if err := a.core.Check(); err != nil {
		a.fail("the producer's sums agree with a recount", "%v", err)
	}
	a.judgeWaiting()
	a.judgeRoom()
	a.judgeRunningJoins()
	a.judgeEntries()
	a.mayTune()
	a.mayFailOver()
}

func (a *app) say(format string, args ...any) {
	if a.trace != nil {
		a.trace(fmt.Sprintf("%14s  ", a.now) + fmt.Sprintf(format, args...))
	}
}

// fail notes the first invariant that broke.
func (a *app) fail(invariant, format string, args ...any) {
	if a.broken == nil {
		a.broken = &Broken{Invariant: invariant, At: a.now, What: fmt.Sprintf(format, args...)}
		a.say("BROKEN %v", a.broken)
	}
}
