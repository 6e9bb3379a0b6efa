package elastic

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/control"
)

// reportInterval is the least time between two reports to the pools of a Producer. With short
// jobs, workers are busy and idle many times a second.
const reportInterval = time.Second

// decisionInterval is the least time between two decisions because of what a producer says. The
// first job of a producer without workers does not wait for it.
const decisionInterval = 100 * time.Millisecond

// ArrivalsWithin is how recent the last job must be for more jobs to be expected.
const ArrivalsWithin = 15 * time.Second

var (
	errNoActivePod = errors.New("the producer has no active pod")
	errServiceOff  = fmt.Errorf("the producer's control service is disabled: %s is 0", podenv.ControlPort)
	errNoAnswer    = errors.New("the producer's pod is not responding")
)

// Report is what a producer last said of its workers.
type Report struct {
	// Pods is the activity of the pods with registered workers. It is nil before the first
	// answer. Nobody changes it.
	Pods map[types.UID]Activity
	// Retired has the pods that get no more jobs. Nobody changes it.
	Retired map[types.UID]bool
	// Pauses has the pods that the producer has paused and that have confirmed no job since, with the
	// number of their pauses. It is read only.
	Pauses map[types.UID]int
	// Done has the number of jobs that the workers in each pod have finished. Nobody changes it.
	Done map[types.UID]uint64
	// Running has the longest running job of each pod. It is read only.
	Running map[types.UID]RunningJob
	// Tallies has the outcomes of the comparisons in Pool.Canaries, by their names. It is read only.
	Tallies map[string]canary.Tally
	// JobTime is the mean time of a confirmed job, or 0. JobsArrive is set if a job was accepted within ArrivalsWithin.
	JobTime    time.Duration
	JobsArrive bool
	// Elsewhere has the troubles that are only in lanes that the pool does not serve. The two fields before concern its lanes too.
	Elsewhere Elsewhere
	// Complete reports have all workers. A controller that started less than
	// control.StaleAfter ago may not have heard from each.
	Complete bool
	// Silent producers have said nothing for control.StaleAfter. Heard is then when they last did,
	// or when the operator began to ask, by the clock of the pools.
	Silent bool
	Heard  time.Time
	// Cause is the likely cause of the silence, and its remedy.
	Cause string
}

// differs reports whether another report says something else of these pods.
func (r Report) differs(other Report, pods []*corev1.Pod) bool {
	return r.Silent != other.Silent || r.Complete != other.Complete || (r.Pods == nil) != (other.Pods == nil) ||
		slices.ContainsFunc(pods, func(pod *corev1.Pod) bool {
			return r.Pods[pod.UID] != other.Pods[pod.UID] || r.Pauses[pod.UID] != other.Pauses[pod.UID]
		})
}

// same reports whether another report has the same activity and pauses for every pod.
func (r Report) same(other Report) bool {
	return !r.differs(other, nil) && maps.Equal(r.Pods, other.Pods) && maps.Equal(r.Pauses, other.Pauses)
}

// link holds what one Producer says of its workers. It outlives the pods of the producer.
type link struct {
	clock clock.PassiveClock // of the pools
	// changed has the Producer reconciled after a pause.
	changed func(pause time.Duration)
	// jobsChanged has the status of the Producer written after a pause. It does not block.
	jobsChanged func(pause time.Duration)
	made        time.Time
	reportAt    time.Time // when ended pods are reported again after a failure; only Reconcile uses it
	silence     silence   // is of Reconcile alone, which runs once at a time for a Producer

	mu         sync.Mutex
	published  Report                 // what pools go by
	reported   time.Time              // when it was published
	connection *connection            // nil without an active pod
	pods       map[types.UID]Activity // the last answer
	heard      time.Time              // when the last answer came, or when the link was made
	poolsHeard time.Time              // the same time by the clock of the pools
	session    uint64                 // of the controller that gave it
	since      time.Time              // when that controller answered first
	steady     time.Time              // since when it has answered without a pause
	snapshot   *control.Snapshot      // the last answer as a whole
	holdings   map[types.UID]*holding // of the last answer
	demands    demands                // of the last answer
	scales     bool                   // each answer may change the number of workers
	retired    map[types.UID]bool     // pods that get no more jobs, and are deleted when they have none
	done       map[types.UID]uint64   // jobs that pods have finished
	pauses     map[types.UID]int      // of the last answer
	unready    unready                // pods that the producer is to choose last
	canaries   canaries
	running    map[types.UID]RunningJob // of the last answer
	before     Jobs                     // the last answer of the session before
	failures   Failures                 // of the last answer, or of the session before
	jobsDue    time.Time                // when the last request of jobsChanged is due
	ended      []types.UID              // ended pods not yet reported
	attended   time.Time                // when the Producer was last reconciled
	err        error                    // why no answer came since, for a person
	expiry     *time.Timer              // has the Producer reconciled when the last answer is too old
}

func newLink(pools clock.PassiveClock, changed, jobsChanged func(pause time.Duration)) *link {
	return &link{
		clock: pools, changed: changed, jobsChanged: jobsChanged, made: time.Now(), heard: time.Now(), poolsHeard: pools.Now(), err: errNoActivePod,
		expiry: time.AfterFunc(control.StaleAfter, func() {
			changed(0)
			jobsChanged(0)
		}),
	}
}

// connection is a stream from one pod.
type connection struct {
	pod      types.UID
	address  string
	client   Control
	answered bool
	cancel   context.CancelFunc
}

// follow listens to a pod until ctx ends, and to no other. The pod is nil while none is
// active: the address of the last one may belong to another pod by now.
func (l *link) follow(ctx context.Context, pod *corev1.Pod, dial Dialer) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if pod == nil {
		l.hangUp(errNoActivePod)
		return nil
	}
	port := podstate.ControlPort(pod)
	if port == 0 {
		l.hangUp(errServiceOff)
		return nil
	}
	address := net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(port))
	if c := l.connection; c != nil && c.pod == pod.UID && c.address == address {
		return nil
	}
	l.hangUp(errNoAnswer)
	client, err := dial(address)
	if err != nil {
		return fmt.Errorf("connect to pod %s: %w", pod.Name, err)
	}
	ctx, cancel := context.WithCancel(ctx)
	l.connection = &connection{pod: pod.UID, address: address, client: client, cancel: cancel}
	go func() {
		defer client.Close()
		client.Watch(ctx, func(v control.View) { l.hear(client, v) })
	}()
	return nil
}

// hangUp ends the connection. What was heard stays until it is too old.
func (l *link) hangUp(why error) {
	l.err = why
	if l.connection != nil {
		l.connection.cancel()
		l.connection = nil
	}
}

// hear takes what a client knows, unless the link has another one by now.
func (l *link) hear(from Control, v control.View) {
	l.mu.Lock()
	if l.connection == nil || l.connection.client != from {
		l.mu.Unlock()
		return
	}
	if l.err = v.Err; l.err == nil {
		l.err = errNoAnswer
	}
	if c := l.connection; !c.answered && v.Snapshot != nil {
		c.answered = true
		l.announceJobs(time.Now())
	}
	changed := false
	pause := time.Until(l.reported.Add(reportInterval))
	if v.Snapshot != nil && v.Heard.After(l.heard) {
		starved := l.demands.starved()
		recounted := !reflect.DeepEqual(jobsOf(l.snapshot), jobsOf(v.Snapshot)) || time.Since(l.heard) >= control.StaleAfter
		l.note(v)
		if l.noteFailures() || recounted {
			l.announceJobs(time.Now())
		}
		l.expiry.Reset(control.StaleAfter)
		changed = l.differs(v.Heard) || len(l.ended) > 0 || l.unready.differs(l.holdings) || l.canaries.due()
		if l.scales || len(l.retired) > 0 {
			changed, pause = true, time.Until(l.attended.Add(decisionInterval))
		}
		if l.demands.starved() > starved {
			pause = 0
		}
	}
	l.mu.Unlock()
	if changed {
		l.changed(max(pause, 0))
	}
}

// note takes an answer.
func (l *link) note(v control.View) {
	s := v.Snapshot
	same := !l.since.IsZero() && s.Session == l.session
	if !same || v.Heard.Sub(l.heard) >= control.StaleAfter {
		l.steady = v.Heard
	}
	if !same {
		l.session, l.since, l.before = s.Session, v.Heard, jobsOf(l.snapshot)
	}
	l.demands = l.demands.advance(s, v.Heard, v.Heard.Sub(l.made))
	pods := holdings(s, v.Heard)
	if same {
		keepPauses(l.holdings, pods)
		l.canaries.note(l.snapshot, s, l.holdings, pods)
	} else {
		l.canaries.restart()
	}
	l.holdings, l.retired, l.done = pods, map[types.UID]bool{}, make(map[types.UID]uint64, len(l.done))
	l.pauses = map[types.UID]int{}
	for uid, h := range l.holdings {
		l.done[uid] = h.done
		if h.pauses > 0 {
			l.pauses[uid] = h.pauses
		}
		if h.retired {
			l.retired[uid] = true
		}
	}
	l.running = runningJobs(s)
	l.snapshot, l.pods, l.heard, l.poolsHeard = s, activities(l.holdings), v.Heard, l.clock.Now()
}

// attend notes that the Producer is reconciled. It returns whether that takes a decision, because of
// its pools or of a retired pod that the producer knows.
func (l *link) attend(scales bool) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.scales, l.attended = scales, time.Now()
	return scales || len(l.retired) > 0 && time.Since(l.heard) < control.StaleAfter
}

// knowledge returns what decisions are made from.
func (l *link) knowledge() knowledge {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := knowledge{snapshot: l.snapshot, pods: l.holdings, heard: l.heard, since: l.steady, demands: l.demands}
	if l.connection != nil {
		n.client = l.connection.client
	}
	return n
}

// differs reports whether an answer of this time changes what pools go by.
func (l *link) differs(heard time.Time) bool {
	known := l.published
	return known.Silent || known.Complete != l.complete(heard) || known.Pods == nil || !maps.Equal(known.Pods, l.pods) ||
		!maps.Equal(known.Pauses, l.pauses)
}

func (l *link) complete(now time.Time) bool {
	return !l.since.IsZero() && now.Sub(l.since) >= control.StaleAfter
}

// report returns what pools go by. It changes only with publish, so that they are told of each
// change. What it says of jobs changes too often for that, and is always from the last answer.
func (l *link) report(pool string) Report {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := l.published
	if r.Pods != nil {
		r.Done, r.Running, r.Tallies = l.done, l.running, l.canaries.tallies
		d := l.demands.of(pool)
		r.JobTime, r.JobsArrive = ptr.Deref(d.snapshot.JobTime, 0), time.Since(d.arrival) < ArrivalsWithin
		r.Elsewhere = elsewhere(l.snapshot, d.snapshot)
	}
	return r
}

// publish has pools go by what is known now. It returns the reports before and after, and why
// nothing newer is known.
func (l *link) publish(now time.Time) (before, after Report, trouble error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	before, after = l.published, Report{Pods: l.pods, Retired: l.retired, Pauses: l.pauses, Done: l.done, Running: l.running, Complete: l.complete(now)}
	if now.Sub(l.heard) >= control.StaleAfter {
		after.Silent, after.Heard, after.Cause = true, l.poolsHeard, causeOf(l.err)
	}
	if l.scales && before.Silent == after.Silent && now.Sub(l.reported) < reportInterval {
		return before, before, l.err // the next answer brings the Producer back
	}
	l.published, l.reported = after, now
	return before, after, l.err
}

func (l *link) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.expiry.Stop()
	l.hangUp(errNoActivePod)
}
