package workerpool

import (
	"slices"
	"strconv"
	"strings"

	apiequality "k8s.io/apimachinery/pkg/api/equality"

	"github.com/workpull/operator/api/v1alpha1"
)

// A user may leave a release because of a harm that fails no job. So no verdict brings back a release that a user has left.

// undo puts an earlier template in the place of spec.template, in memory only, while the annotation asks for that.
func (s *state) undo() {
	earlier, number, _ := strings.Cut(s.pool.Annotations[v1alpha1.AnnotationUndo], "/")
	content, readable := s.blueprints[earlier]
	if !readable || number != strconv.FormatInt(newestRevision(s.stored), 10) {
		return
	}
	newest := slices.MaxFunc(s.stored, byNumber).Labels[v1alpha1.LabelRevision]
	undone, spec := s.blueprints[newest], blueprintOf(s.pool)
	if s.emptyGrace != nil { // the default follows the Producer's jobTimeout, whose change is no new release
		spec.Settings.DrainTimeout = undone.Settings.DrainTimeout
	}
	if newest != earlier && apiequality.Semantic.DeepEqual(spec, undone) {
		s.pool.Spec, s.undone = content.applyTo(s.pool).Spec, newest
	}
}

// chosen reports whether a user's command has chosen the template, whatever its jobs show.
func (s *state) chosen() bool {
	return s.undone != "" || s.pool.Annotations[v1alpha1.AnnotationAccept] == s.specRevision
}

// rollsBackTo returns the earlier revision that spec.template brings back, or "" if it is a new release, which has the given way back.
// The result is spec.template's own revision, or one with the same code, with which it can still be compared.
func (s *state) rollsBackTo(way wayBack, rejected []string) string {
	if s.undone != "" {
		return s.specRevision
	}
	latest := func(matches func(name string) bool) string {
		for i, r := range slices.Backward(slices.SortedFunc(slices.Values(s.stored), byNumber)) {
			// The newest may have been stored for this very change, by an operator that ended before it wrote the status.
			name := r.Labels[v1alpha1.LabelRevision]
			if isNew := name == s.specRevision && i == len(s.stored)-1 && !slices.Contains(way.all(), name); !isNew && matches(name) {
				return name
			}
		}
		return ""
	}
	earlier := latest(func(name string) bool { return name == s.specRevision })
	for _, same := range []func(a, b blueprint) bool{samePods, sameImage} {
		matches := func(name string) bool {
			content, readable := s.blueprints[name]
			return readable && same(content, s.specContent)
		}
		if earlier != "" || matches(way.lastGood) {
			break
		}
		earlier = latest(matches)
	}
	if slices.Contains(rejected, earlier) {
		return ""
	}
	return earlier
}

// samePods ignores the settings, and the labels and annotations, which a restart or the version of a chart changes.
func samePods(a, b blueprint) bool {
	return apiequality.Semantic.DeepEqual(a.Template.Spec, b.Template.Spec) && apiequality.Semantic.DeepEqual(a.Handler, b.Handler)
}

func sameImage(a, b blueprint) bool { return a.workerImage() == b.workerImage() }

func (b *blueprint) workerImage() string {
	for _, c := range b.Template.Spec.Containers {
		if c.Name == v1alpha1.WorkerContainer {
			return c.Image
		}
	}
	return ""
}
