package workerpool

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/internal/display"
)

// mostOlder bounds the revisions behind the last good one. Each may cost a check some minutes.
const mostOlder = 3

// wayBack has the revisions to which a pool can go back.
type wayBack struct {
	// lastGood is the latest that has not failed. It is spec.template's own once that is proven.
	lastGood string
	// older has the ones before it, the latest first, if it was replaced before its proof. It may share a fault with spec.template.
	older []string
	// tried counts those that have just failed the same jobs as spec.template, or could not start. triedFor is the kind of these jobs.
	tried    int
	triedFor string
}

// standing is what is known of a template that is replaced.
type standing int

const (
	unfit    standing = iota // it has failed or is suspected of it, or it has finished neither a job nor its rollout
	untested                 // it has had no job
	works
)

func (w *wayBack) all() []string { return append([]string{w.lastGood}, w.older...) }

// candidate returns the revision with which spec.template is compared.
func (w *wayBack) candidate() string { return w.all()[w.tried] }

// provisional reports whether there is another revision behind the candidate.
func (w *wayBack) provisional() bool { return w.tried < len(w.older) }

// takeTried makes the candidate the last good revision.
func (w *wayBack) takeTried() { *w = wayBackOf(w.all()[w.tried:]) }

func wayBackOf(revisions []string) wayBack {
	if len(revisions) == 1 {
		return wayBack{lastGood: revisions[0]}
	}
	return wayBack{lastGood: revisions[0], older: revisions[1:]}
}

// after returns the way back of a new template, which has replaced a revision.
func (w wayBack) after(replaced string, was standing) wayBack {
	all := w.all()
	switch {
	case was == unfit, w.lastGood == replaced:
		return wayBackOf(all)
	case w.lastGood == "":
		return wayBack{lastGood: replaced}
	case len(all) > mostOlder && was == works:
		all = all[:mostOlder]
	case len(all) > mostOlder: // the oldest may be the only one that has had a job
		all = slices.Delete(all, mostOlder-1, mostOlder)
	}
	return wayBackOf(append([]string{replaced}, all...))
}

// verify gives a new pool its first way back, and ends one of which a user has deleted a revision.
func (w *wayBack) verify(s *state) {
	if slices.ContainsFunc(w.all(), func(revision string) bool { return !s.isStored(revision) }) {
		*w = wayBack{}
		if current := s.pool.Status.CurrentRevision; s.isStored(current) {
			w.lastGood = current
		}
	}
}

// describeRevision names an earlier revision, and says how old it is.
func (s *state) describeRevision(name string) string {
	applied, now := s.appliedAt(name), cmp.Or(s.appliedAt(s.specRevision), s.now)
	text := "revision " + name + ", which was applied on " + applied.UTC().Format("2006-01-02 15:04 MST")
	if age := now.Sub(applied); age >= time.Second {
		text += ", " + display.Span(age) + " before spec.template"
	}
	return text
}

// appliedAt returns when a revision was stored, or the zero time.
func (s *state) appliedAt(name string) time.Time {
	for _, r := range s.stored {
		if r.Labels[v1alpha1.LabelRevision] == name {
			return r.CreationTimestamp.Time
		}
	}
	return time.Time{}
}

const doNotFinish = "do not finish"

// verdict is the message of a template that has failed.
func (s *state) verdict(f canary.Finding, lastGood string) string {
	what, then := "fail", "to see the last error"
	switch {
	case f.Hangs:
		what, then = doNotFinish, "the pods that hang are deleted within minutes, and their jobs run again; to watch that"
	case f.Kills:
		then = "jobs have died, and need a redrive; " + then
	}
	return fmt.Sprintf("the workers of spec.template %s %s that the last good template finishes; "+display.WentBack+": %s; %s, run: %s; %s",
		what, jobsOfKind(f.Kind), s.describeRevision(lastGood), then, display.TopCommand(s.pool.Namespace, s.pool.Spec.ProducerRef.Name), s.choices())
}

// choices is the end of a message about a template that fails jobs.
func (s *state) choices() string {
	return fmt.Sprintf("to use spec.template anyway, run: kubectl workpull rollout accept %[1]s; to give it up, run: kubectl workpull rollout undo %[1]s",
		"pool/"+s.pool.Name+" -n "+s.pool.Namespace)
}

// aboutFinding is the end of a message about a doubt.
func (s *state) aboutFinding() string {
	what := "fail"
	switch t := &s.proof.tally; {
	case t.Stage == canary.Clear:
		return ""
	case t.Hangs:
		what = doNotFinish
	}
	return fmt.Sprintf("; they %s %s", what, jobsOfKind(s.proof.tally.Kind))
}

// lateFailure is the message about a kind that has only failed under a template which the pool can no longer leave, or "".
func (s *state) lateFailure() string {
	if p := &s.proof; p.compares() || p.tally.Stage != canary.Suspect || s.chosen() {
		return ""
	}
	return fmt.Sprintf("%s have only failed under spec.template, although they succeeded before its rollout; the pool no longer goes back by itself; "+
		"to see the error, run: %s; %s",
		jobsOfKind(s.proof.tally.Kind), display.TopCommand(s.pool.Namespace, s.pool.Spec.ProducerRef.Name), s.choices())
}

func jobsOfKind(kind string) string {
	if kind == "" {
		return "jobs"
	}
	return fmt.Sprintf("jobs of the kind %q", display.Plain(kind, 100))
}
