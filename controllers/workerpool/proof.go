package workerpool

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/internal/canary"
)

// A template is judged by its jobs (docs/decisions/042-bad-releases.md). Its pods are canaries, and the producer says what
// their jobs show. The pool holds its rollout while there is a doubt, has the last good template check a suspicion, and
// goes back after a verdict.

const (
	// provenAfter is the time from the end of a rollout until the pool no longer goes back.
	provenAfter = time.Hour
	// shortJob is the longest mean time of a job for whose end a rollout waits. longestWait bounds the wait for one job, so that
	// it stays within the default progress deadline.
	shortJob, longestWait = 5 * time.Minute, 8 * time.Minute
	// outlivesRestart is how long a doubt stays if a restart has lost its evidence. The next failure renews it.
	outlivesRestart = 2 * time.Minute
	// doubtsHoldFor bounds the wait of a template that has confirmed jobs. Among many kinds, one may be in doubt at any time.
	doubtsHoldFor = 5 * time.Minute
	// trialLasts is how long one pod goes on trying a template that has failed before it confirmed any job.
	trialLasts = 5 * time.Minute
)

// proof is what the jobs have shown of spec.template.
type proof struct {
	revision string
	wayBack
	// rejected has the stored revisions that have failed, or that a rollback has replaced. To apply one again is no rollback.
	rejected []string
	check    check
	tally    canary.Tally

	worked bool // a canary has confirmed a job
	// When a canary was first available, when an older worker was last seen, and when the rollout ended.
	availableAt, olderAt, rolledOutAt time.Time
	doubtAt                           time.Time // when there last was a doubt

	failure  string    // why the template has failed, or ""
	hangs    bool      // that failure is one of jobs that do not end
	trialEnd time.Time // zero without a trial

	// holds: available workers of older templates stay. pending: the rollout is not over, even if none is left.
	holds, pending bool
	// awaitsPod: jobs are about to reach the template, but none of its pods has been available yet.
	awaitsPod bool
}

func (p *proof) checks() bool { return !p.check.began.IsZero() }

// needsWorker reports whether the pool must not scale to zero now. Otherwise it would be Ready between two jobs, and
// each retry would meet a cold pod.
func (p *proof) needsWorker() bool {
	return p.awaitsPod || p.pending || p.checks() || p.compares() && p.failure == "" && p.tally.Doubts()
}

// compares reports whether spec.template has yet to prove itself against another.
func (p *proof) compares() bool { return p.lastGood != "" && p.lastGood != p.revision }

// retries reports whether a pod may try a template that has failed jobs.
func (p *proof) retries(s *state) bool { return p.failure != "" && s.before(p.trialEnd) }

// advance follows the producer's tally. The argument last is the template's state before this reconcile.
func (p proof) advance(s *state, last v1alpha1.TemplateStatus) proof {
	if p.revision == "" {
		p.restore(s, last)
	}
	if p.revision != s.specRevision {
		p = p.successor(s, last)
	}
	if p.verify(s); s.chosen() {
		p.wayBack = wayBack{lastGood: p.revision}
	}
	tally, heard := s.report.Tallies[s.setName(p.revision)]
	if heard {
		p.tally, p.worked = tally, p.worked || tally.Confirmed > 0
	}
	p.holds, p.pending, p.awaitsPod = false, false, false
	if !p.compares() {
		p.check, p.failure = check{}, ""
		return p
	}
	p.observe(s)
	switch spec := &s.pool.Spec; {
	case spec.Paused || spec.Suspend:
		p.check.began = time.Time{}
	case p.failure != "":
		if p.retries(s) && p.worked && p.tally.Stage == canary.Clear { // its pods were slow to warm up, or the first had a bad node
			p.failure = ""
		}
	case s.producerAnswers() && heard:
		p.judge(s)
	}
	if p.failure == "" && p.compares() && !s.pool.Spec.Paused {
		p.hold(s, last.Revision != p.revision || last.State == v1alpha1.TemplateTrying)
	}
	if p.needsWorker() { // these also depend on the ages of jobs, which cause no event
		s.lookAgain(time.Second)
	}
	return p
}

// successor returns the proof of spec.template, which has just replaced the template of p.
func (p *proof) successor(s *state, last v1alpha1.TemplateStatus) proof {
	next, failed := proof{revision: s.specRevision}, last.State == v1alpha1.TemplateFailed
	if !failed || p.compares() { // otherwise a rollback or an accepted template has not started, and verify finds the way back
		next.wayBack = p.after(p.revision, p.standing(s, last))
	}
	earlier := s.rollsBackTo(next.wayBack, p.rejected)
	if earlier != "" {
		next.wayBack = wayBack{lastGood: earlier}
	}
	next.rejected = slices.DeleteFunc(slices.Clone(p.rejected), func(r string) bool { return r == next.revision || !s.isStored(r) })
	if (failed || earlier != "") && earlier != p.revision {
		next.rejected = append(next.rejected, p.revision)
	}
	return next
}

// restore takes over from an earlier operator.
func (p *proof) restore(s *state, last v1alpha1.TemplateStatus) {
	status := &s.pool.Status
	p.revision, p.wayBack = cmp.Or(last.Revision, s.specRevision), wayBack{lastGood: status.LastGoodRevision, older: status.OlderRevisions}
	if p.rejected = status.RejectedRevisions; last.RolledOutAt != nil {
		p.rolledOutAt = last.RolledOutAt.Time
	}
	if last.Reason == v1alpha1.ReasonJobsFail {
		p.failure, p.hangs = last.Message, strings.Contains(last.Message, doNotFinish)
	}
	switch c := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionProgressing); {
	case c == nil:
	case strings.HasPrefix(c.Message, whyChecking):
		p.check, p.doubtAt = check{began: s.now, returned: true}, s.now
	case strings.HasPrefix(c.Message, whyDoubted):
		p.doubtAt = s.now
	}
}

// standing returns what is known of the template when another one replaces it.
func (p *proof) standing(s *state, last v1alpha1.TemplateStatus) standing {
	switch {
	case last.State == v1alpha1.TemplateFailed, (p.checks() || p.tally.Stage > canary.Doubted) && !p.tally.Excused:
		return unfit
	case p.worked: // a young doubt may be one bad job
		return works
	case last.State == v1alpha1.TemplateTrying, p.tally.Doubts(), p.tally.Unexplained:
		return unfit
	case s.pool.Status.CurrentRevision != p.revision && len(s.takingJobs(s.pool.Status.CurrentRevision)) > 0:
		return unfit
	}
	return untested
}

// observe notes the times of what is new.
func (p *proof) observe(s *state) {
	if slices.ContainsFunc(s.withRevision(p.revision), s.available) {
		p.availableAt = cmp.Or(p.availableAt, s.now)
	}
	if slices.ContainsFunc(s.workers, func(w worker) bool { return w.outdated && w.present() && !s.retired(w) }) {
		p.olderAt = s.now
	}
	if s.pool.Status.CurrentRevision == p.revision {
		p.rolledOutAt = cmp.Or(p.rolledOutAt, s.now.Truncate(time.Second))
	}
	if p.tally.Doubts() {
		p.doubtAt = s.now
	}
}

// judge acts on the producer's finding about a template that has neither failed nor been proven.
func (p *proof) judge(s *state) {
	t := &p.tally
	switch {
	case t.Stage == canary.Bad:
		if t.Kind == p.triedFor { // the templates that were passed have not failed any other kind
			p.takeTried()
		}
		p.tried = 0
		p.failure, p.hangs, p.check.began = s.verdict(t.Finding, p.lastGood), t.Hangs, time.Time{}
		if !p.worked && !t.Kills {
			p.trialEnd = s.now.Add(trialLasts)
		}
	case t.Stage == canary.BothFail && p.provisional():
		p.tryNext()
		p.check.begin(s, p.candidate())
	case p.checks() && p.check.givesUp(s, p):
		p.giveUp(s)
	case p.check.gaveUp && p.worked:
		p.wayBack = wayBack{lastGood: p.revision}
	case t.Stage == canary.Suspect:
		p.check.begin(s, p.candidate())
	case p.checks():
		p.check.end(s)
		p.tried = 0
	case p.worked && !t.Doubts() && !p.rolledOutAt.IsZero() && !s.within(p.rolledOutAt, provenAfter):
		p.wayBack = wayBack{lastGood: p.revision}
	}
}

// tryNext has the next older template tried at once. The finding about the one before is void.
func (p *proof) tryNext() {
	p.tried, p.triedFor = p.tried+1, p.tally.Kind
	p.check, p.tally.Stage = check{returned: true}, canary.Doubted
}

// giveUp ends a check whose pod cannot start. Its image or its ConfigMap may have been deleted.
func (p *proof) giveUp(s *state) {
	if p.provisional() {
		p.tryNext()
		return
	}
	p.check.end(s)
	p.tried, p.check.gaveUp = 0, true
}

// passUnstartable takes the next older template if the last good template cannot start either.
func (p *proof) passUnstartable(s *state) {
	if s.templateFails() && p.provisional() && p.check.givesUp(s, p) {
		p.tryNext()
		p.takeTried()
	}
}

// hold decides whether the rollout waits for the outcomes of jobs. Without a failure, it waits only for those that will come soon.
func (p *proof) hold(s *state, trying bool) {
	if p.check.gaveUp && !p.checks() {
		return
	}
	hasOlder := p.olderAt.Equal(s.now)
	doubted := p.tally.Doubts() || p.tally.Failed == 0 && p.tally.Confirmed == 0 && s.within(p.doubtAt, outlivesRestart)
	switch {
	case doubted:
		p.holds = !p.worked || (trying || hasOlder) && s.within(p.availableAt, doubtsHoldFor)
	case p.worked:
	case p.tally.Unexplained:
		p.holds = hasOlder && !s.runsLongerThan(p.revision, elastic.ArrivalsWithin+2*p.tally.LongestFailure)
	case trying && p.tally.Failed == 0:
		p.awaitFirstJob(s)
	}
	p.pending = p.holds
	p.holds = p.holds && len(s.takingJobs(p.revision)) > 0 // after a check, an old worker may have the only place
}

// awaitFirstJob holds the rollout while short jobs arrive, or one is running at a canary. If it hangs, the producer says so
// before this wait is over. A long job only gets the time in which most faults show.
func (p *proof) awaitFirstJob(s *state) {
	took, busy := s.report.JobTime, slices.ContainsFunc(s.withRevision(p.revision), s.busy)
	if took == 0 || took >= shortJob {
		p.holds = took > 0 && busy && !s.runsLongerThan(p.revision, canary.WarmUp)
		return
	}
	p.awaitsPod = s.report.JobsArrive && p.availableAt.IsZero() && !p.olderAt.IsZero()
	p.holds = s.report.JobsArrive && s.within(p.availableAt, min(elastic.ArrivalsWithin+2*took, longestWait)) ||
		busy && !s.runsLongerThan(p.revision, min(2*canary.WarmUp+20*took, longestWait))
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

// runsLongerThan reports whether a worker of a revision has been running a job for longer than some time.
func (s *state) runsLongerThan(revision string, d time.Duration) bool {
	return slices.ContainsFunc(s.withRevision(revision), func(w worker) bool { return s.report.Running[w.pod.UID].Age > d })
}
