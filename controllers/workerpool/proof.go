package workerpool

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/room"
)

// A template is proven by its jobs (docs/decisions/042-bad-releases.md). Until then its pods are canaries, and the pool
// keeps the last good template. If canaries fail jobs, that template gets a pod and checks whether it can finish them.

const (
	// provenAfter is the least time from a template's first confirmation to its proof. After provenByFewAfter, one job is enough.
	provenAfter, provenByFewAfter = time.Minute, 10 * time.Minute
	// shortJob is the longest mean time of a job for which a rollout waits.
	shortJob = time.Minute
	// holdsAfterFailure is how long old workers stay after a failure of a template that has confirmed nothing.
	holdsAfterFailure = time.Minute
	// checksAfter is how long a template must be suspect until old code is started. It covers a hiccup.
	checksAfter = 5 * time.Second
	// checkLasts is how long a pod of the last good template waits for the failed jobs. The producer ends their backoff for it.
	checkLasts = 90 * time.Second
	// givesUpAfter is how long a pod of the last good template may be unable to start while the check costs the pool workers.
	givesUpAfter = 30 * time.Second
	// refutedWithin is how long a template without a confirmation has for its first one, once a job was rescued from it.
	refutedWithin = 30 * time.Second
	// retrials is how many more pods try a template that has confirmed nothing. The cause may be one node, or may pass.
	retrials = 3
	// The waits before a retrial, and before another check, double between these.
	firstWait, lastWait = time.Minute, 10 * time.Minute
)

// proof is what the jobs have shown of spec.template.
type proof struct {
	revision, lastGood string
	round              round
	confirmed          uint64 // in earlier rounds
	// When a canary was first available, when one first confirmed a job, and when an older worker was last seen.
	availableAt, confirmedAt, olderAt time.Time
	// checkingAt is when a check was last under way. If a restart has lost its evidence, the next one follows soon.
	checkingAt time.Time
	wait       backoff

	outage   bool   // jobs failed before the template came, or the last good template has failed them too
	failure  string // why the template has failed, or ""
	retrials int    // that are left
	// noWayBack: the last good template could not start for a check. Its image or its ConfigMap may have been deleted.
	noWayBack bool

	// holds: available workers of older templates stay. pending: the rollout is not over, even if none is left.
	holds, pending bool
	// awaitsPod: jobs are about to reach the template, but none of its pods has been available yet.
	awaitsPod bool
}

// round is one comparison with the last good template. A new one begins when the evidence is void or has been acted on.
type round struct {
	number int
	evidence
	failedAt, refusedAt, rescuedAt, suspectAt time.Time
	// checkedAt is when the check began, or zero without one. preparedAt is when it last waited for its pod, or its pod's first job.
	checkedAt, preparedAt time.Time
	// blockedAt is when the check's pod first seemed unable to start.
	blockedAt time.Time
	madeRoom  bool
}

func (p *proof) checks() bool { return !p.round.checkedAt.IsZero() }

// needsWorker reports whether the pool must not scale to zero now. Otherwise it would be Ready between two jobs, and
// jobs that wait for a retry ask for no worker.
func (p *proof) needsWorker() bool { return p.awaitsPod || p.holds || p.checks() }

// compares reports whether spec.template has yet to prove itself against another.
func (p *proof) compares() bool { return p.lastGood != "" && p.lastGood != p.revision }

// retries reports whether a pod may try a template that has failed jobs.
func (p *proof) retries(s *state) bool { return p.retrials > 0 && !s.before(p.wait.until) }

// advance follows the producer's tally. The argument last is the template's state before this reconcile.
func (p proof) advance(s *state, last v1alpha1.TemplateStatus) proof {
	p.follow(s, last)
	wasPending := p.pending
	p.holds, p.pending, p.awaitsPod = false, false, false
	if !p.compares() {
		return proof{revision: p.revision, lastGood: p.lastGood, round: round{number: p.round.number}}
	}
	p.read(s)
	switch spec := &s.pool.Spec; {
	case spec.Paused || spec.Suspend:
		p.round.checkedAt, p.round.suspectAt = time.Time{}, time.Time{}
	case p.failure != "":
		p.judgeRetrial(s)
	case s.producerAnswers():
		p.judge(s)
	}
	if p.failure == "" && p.compares() && !s.pool.Spec.Paused && !s.before(p.wait.until) {
		p.hold(s, last.Revision != p.revision || last.State == v1alpha1.TemplateTrying)
		p.pending = p.pending || wasPending && !p.round.suspectAt.IsZero() // a check is about to begin
		p.pending = p.pending || p.round.RescuedStuck+p.round.Cleared+p.round.Recovered == 0 && s.within(p.checkingAt, elastic.ArrivalsWithin)
	}
	if p.checks() {
		p.checkingAt = s.now
	}
	if p.pending || p.needsWorker() { // these also depend on the ages of jobs, which cause no event
		s.lookAgain(time.Second)
	}
	return p
}

// follow starts the proof of a new template, and takes over from an earlier operator.
func (p *proof) follow(s *state, last v1alpha1.TemplateStatus) {
	status := &s.pool.Status
	if p.revision != s.specRevision {
		if p.failure == "" && p.round.works() {
			p.lastGood = p.revision
		}
		*p = proof{revision: s.specRevision, lastGood: p.lastGood, round: round{number: p.round.number + 1}}
		p.outage = meta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionJobsFailing)
		if c := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionProgressing); c != nil && last.Revision == p.revision && strings.HasPrefix(c.Message, whyChecking) {
			p.checkingAt = s.now
		}
		if last.Revision == p.revision && last.Reason == v1alpha1.ReasonJobsFail {
			p.failure = last.Message
		}
	}
	if p.lastGood = cmp.Or(p.lastGood, status.LastGoodRevision); !s.isStored(p.lastGood) {
		p.lastGood = status.CurrentRevision
	}
	// The template before may get its first jobs only now.
	if before := evidence(s.report.Tallies[s.setName(status.CurrentRevision)]); p.compares() && p.failure == "" && status.CurrentRevision != p.revision && before.works() {
		p.lastGood = status.CurrentRevision
	}
	if !s.isStored(p.lastGood) { // there is no way back
		p.lastGood = ""
	}
}

// read takes the round's tally, and notes the times of what is new in it.
func (p *proof) read(s *state) {
	r := &p.round
	if tally, known := s.report.Tallies[p.name(s)]; known {
		if tally.Failed > r.Failed || tally.Refused > r.Refused {
			r.failedAt = s.now
		}
		r.evidence = evidence(tally)
		r.Confirmed += p.confirmed
	}
	if r.Refused > 0 && r.Confirmed == 0 { // a handler may be unavailable for as long as a pod may take to start
		if r.refusedAt = cmp.Or(r.refusedAt, s.now); !s.within(r.refusedAt, seconds(*s.pool.Spec.StartupDeadlineSeconds)) {
			r.countRefusals()
		}
	}
	if r.Confirmed > 0 {
		p.confirmedAt = cmp.Or(p.confirmedAt, s.now)
	}
	if r.rescuedAt = cmp.Or(r.rescuedAt, s.now); r.Rescued == 0 {
		r.rescuedAt = time.Time{}
	}
	if slices.ContainsFunc(s.withRevision(p.revision), s.available) {
		p.availableAt = cmp.Or(p.availableAt, s.now)
	}
	if slices.ContainsFunc(s.workers, func(w worker) bool { return w.outdated && w.present() && !s.retired(w) }) {
		p.olderAt = s.now
	}
}

// judge decides about a template that has neither failed nor been proven.
func (p *proof) judge(s *state) {
	r, canaries := &p.round, s.withRevision(p.revision)
	promising := r.Confirmed == 0 && p.outlastsFailures(s)
	unrefuted := r.onlyFails() && r.Rescued > 0 && !s.within(r.rescuedAt, refutedWithin) && !slices.ContainsFunc(canaries, s.busy)
	switch {
	case r.lastGoodFails(slices.ContainsFunc(s.takingJobs(p.lastGood), s.busy)):
		p.outage = true
		p.nextRound(s)
	case unrefuted && p.outage && r.Relapses == 0: // the outage may have ended just before the rescue
		p.nextRound(s)
		p.outage, p.wait = false, backoff{}
	case r.bad() && !promising, unrefuted:
		if p.failure, p.wait = r.message(s.pool), (backoff{}); r.Confirmed == 0 && r.Died == 0 {
			p.retrials = retrials
		}
		p.nextRound(s)
	case r.good() && !s.within(p.confirmedAt, provenAfter), r.Confirmed > 0 && p.noWayBack,
		r.Confirmed > 0 && !r.suspect() && r.RescuedStuck <= r.Recovered && !s.within(p.confirmedAt, provenByFewAfter) && !p.olderAt.Equal(s.now):
		p.lastGood, r.checkedAt = p.revision, time.Time{}
	case !r.suspect() || r.good() || promising: // jobs can get stuck again only once the old pod has left
		r.checkedAt, r.suspectAt, r.madeRoom = time.Time{}, time.Time{}, false
	case p.checks():
		p.limitCheck(s)
	default:
		r.suspectAt = cmp.Or(r.suspectAt, s.now)
		if !s.within(r.suspectAt, checksAfter) && !s.before(p.wait.until) {
			r.checkedAt, r.preparedAt, r.blockedAt = s.now, s.now, time.Time{}
		}
	}
}

// outlastsFailures reports whether a canary has run a job far longer than any failure took. With jobs of hours, that
// has to stand in for a confirmation.
func (p *proof) outlastsFailures(s *state) bool {
	return slices.ContainsFunc(s.withRevision(p.revision), func(w worker) bool {
		return s.report.Running[w.pod.UID].Age > elastic.ArrivalsWithin+2*p.round.LongestFailure
	})
}

// limitCheck ends a check that brings no result.
func (p *proof) limitCheck(s *state) {
	r, pods := &p.round, s.takingJobs(p.lastGood)
	if p.noWayBack = p.givesUp(s, pods); p.noWayBack {
		p.nextRound(s)
		return
	}
	starts := !s.lastGoodForbidden() && s.within(r.checkedAt, seconds(*s.pool.Spec.StartupDeadlineSeconds)) &&
		!slices.ContainsFunc(pods, func(w worker) bool { return w.serving() || w.blocked || w.broken() })
	if starts || r.GoodConfirmed+r.GoodFailed == 0 && slices.ContainsFunc(pods, s.busy) {
		r.preparedAt = s.now
	}
	if !s.within(r.preparedAt, checkLasts) && !s.within(r.rescuedAt, refutedWithin) {
		p.nextRound(s)
	}
}

// givesUp reports whether the pods of the last good template have been unable to start for too long. One that runs and is
// not ready may be loading a model. It is given up only if it has taken a worker's place for a few jobs, and others arrive.
func (p *proof) givesUp(s *state, pods []worker) bool {
	r, limit := &p.round, givesUpAfter
	runs := func(w worker) bool { return w.pod.Status.Phase == corev1.PodRunning }
	switch {
	case slices.ContainsFunc(pods, worker.serving), !r.madeRoom && r.Confirmed == 0:
		return false
	case s.lastGoodForbidden(), slices.ContainsFunc(pods, cannotStart):
	case r.madeRoom && max(r.Stuck, r.Died) < jobsToCompare && s.report.JobsArrive && s.starts.mean > 0 && slices.ContainsFunc(pods, runs):
		limit += 2 * s.starts.mean
	default:
		return false
	}
	r.blockedAt = cmp.Or(r.blockedAt, s.now)
	return !s.within(r.blockedAt, limit)
}

// cannotStart reports whether a pod has a fault that no other pod's end would cure.
func cannotStart(w worker) bool {
	return w.blocked || w.broken() ||
		w.class == unscheduled && podstate.Unschedulable(w.pod) && w.lack == room.None
}

// judgeRetrial decides about the pod that tries a failed template again.
func (p *proof) judgeRetrial(s *state) {
	switch {
	case p.retrials == 0 || s.before(p.wait.until):
	case p.round.Confirmed > 0:
		p.failure, p.retrials = "", 0
	case p.round.Failed > 0:
		p.retrials--
		p.nextRound(s)
	}
}

// nextRound discards the evidence, except the confirmations. The next check or retrial waits.
func (p *proof) nextRound(s *state) {
	p.confirmed = p.round.Confirmed
	p.round = round{number: p.round.number + 1, evidence: evidence{Confirmed: p.confirmed}}
	if !s.now.Before(p.wait.until) {
		p.wait = p.wait.fail(s.now, firstWait, lastWait)
	}
	s.before(p.wait.until)
}

// hold decides whether the rollout waits for the outcomes of jobs. It waits only for those that will come soon.
func (p *proof) hold(s *state, trying bool) {
	r, took := &p.round, s.report.JobTime
	expected := took > 0 && took < shortJob && (s.report.JobsArrive || slices.ContainsFunc(s.withRevision(p.revision), s.busy))
	switch {
	case !trying && !s.within(p.olderAt, elastic.ArrivalsWithin):
	case r.onlyFails():
		p.holds = s.within(r.failedAt, holdsAfterFailure) && !p.outlastsFailures(s)
	case r.Confirmed == 0 && r.Refused > 0: // such a pod is ready for a moment after each pause
		p.holds = s.within(r.failedAt, holdsAfterFailure) || !slices.ContainsFunc(s.withRevision(p.revision), func(w worker) bool {
			return w.class == ready && !s.within(readySince(w.pod), holdsAfterFailure)
		})
	case r.Confirmed == 0:
		p.holds = trying && expected && s.within(p.availableAt, elastic.ArrivalsWithin+2*took)
		p.awaitsPod = trying && expected && p.availableAt.IsZero() && !p.olderAt.IsZero()
	default: // retries go to the old workers, so jobs can get stuck only once those are gone
		p.pending = r.failsOften() && r.GoodFailed == 0 && !r.good() && s.within(p.olderAt, elastic.ArrivalsWithin)
	}
	p.pending = p.pending || p.holds
}

func (p *proof) name(s *state) string {
	return fmt.Sprintf("%s/%d", s.setName(p.revision), p.round.number)
}

// withRevision returns the present workers of a revision.
func (s *state) withRevision(revision string) []worker {
	return podsThat(s.workers, func(w worker) bool { return w.present() && w.pod.Labels[v1alpha1.LabelRevision] == revision })
}

// takingJobs returns those of them that the producer has not retired.
func (s *state) takingJobs(revision string) []worker {
	return podsThat(s.withRevision(revision), func(w worker) bool { return !s.report.Retired[w.pod.UID] })
}

func (s *state) busy(w worker) bool { return s.report.Pods[w.pod.UID] == elastic.Busy }
