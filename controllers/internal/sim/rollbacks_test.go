package sim

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// release is a template that the pool mail has had.
type release struct{ image, revision string }

func (w *world) release(f fault) release {
	w.deploy(mail, f)
	w.endsRollout(2 * time.Minute)
	return release{imageOf(w.pool(mail)), w.revision()}
}

// addsKind plays two releases. Only the second can do the kind cleanup, which arrives from then on.
func (w *world) addsKind() (first, second release) {
	w.setLoad(leisurely)
	first, second = w.release(failsKind), w.release(healthy)
	w.submitEach(20*time.Second, cleanup)
	w.run(30 * time.Second)
	return first, second
}

func (w *world) annotate(key, value string) {
	w.logf("the pool gets the annotation %s: %s", key, value)
	pool := w.pool(mail).DeepCopy()
	metav1.SetMetaDataAnnotation(&pool.ObjectMeta, key, value)
	w.troubled[mail] = time.Now()
	w.write(pool, true)
	w.run(time.Second + w.lag)
}

// accept first waits for the operator, as the plug-in does.
func (w *world) accept() {
	w.until(time.Minute, "the operator has seen the spec", func() bool { return w.pool(mail).Status.ObservedGeneration == w.pool(mail).Generation })
	w.annotate(v1alpha1.AnnotationAccept, w.revision())
}

func (w *world) undo(to release) {
	number := w.live["ControllerRevision"][mail+"-"+w.revision()].(*appsv1.ControllerRevision).Revision
	w.annotate(v1alpha1.AnnotationUndo, fmt.Sprintf("%s/%d", to.revision, number))
}

func (w *world) restartWorkers() {
	w.reconfigure(mail, func(spec *v1alpha1.WorkerPoolSpec) {
		spec.Template.Annotations = map[string]string{v1alpha1.AnnotationRestartedAt: time.Now().String()}
	})
}

// keeps requires that all workers get an image, and that no other one starts in the time of a verdict.
func (w *world) keeps(image string) {
	w.t.Helper()
	other := func(p *pod) bool { return p.Spec.Containers[0].Image != image && !p.retired }
	w.run(time.Second + w.lag)
	w.until(6*time.Minute, "all workers have "+image, func() bool { return w.isReady() && len(w.workers(mail, other)) == 0 })
	for range 20 {
		w.run(10 * time.Second)
		require.Empty(w.t, w.workers(mail, other))
		require.NotEqual(w.t, v1alpha1.TemplateFailed, w.templateState())
	}
}

// rollbacks are the ways from a second release back to the code of the first. Each returns the image that must stay.
var rollbacks = []struct {
	name string
	do   func(w *world, first release) string
}{
	{"the exact template", func(w *world, first release) string {
		w.setImage(mail, first.image)
		return first.image
	}},
	{"the template after a restart", func(w *world, first release) string {
		w.restartWorkers()
		w.endsRollout(6 * time.Minute)
		w.setImage(mail, first.image)
		return first.image
	}},
	{"the image with another variable", func(w *world, first release) string {
		w.reconfigure(mail, func(spec *v1alpha1.WorkerPoolSpec) {
			c := &spec.Template.Spec.Containers[0]
			c.Image, c.Env = first.image, []corev1.EnvVar{{Name: "RELEASE", Value: "3"}}
		})
		return first.image
	}},
	{"a new image without the kind", func(w *world, _ release) string {
		w.deploy(mail, lacksKind)
		return imageOf(w.pool(mail))
	}},
	{"a new image that is accepted", func(w *world, _ release) string {
		w.deploy(mail, failsKind)
		w.accept()
		return imageOf(w.pool(mail))
	}},
	{"undo", func(w *world, first release) string {
		w.undo(first)
		return first.image
	}},
}

func TestADeliberateRollbackStays(t *testing.T) {
	for _, rollback := range rollbacks {
		for _, proven := range []bool{false, true} {
			t.Run(fmt.Sprint(rollback.name, ", proven: ", proven), func(t *testing.T) {
				play(t, 10, func(w *world) {
					w.addPool(mail, nil)
					w.useTemplate()
					first, second := w.addsKind()
					if proven {
						w.accept()
						require.Equal(w.t, second.revision, w.pool(mail).Status.LastGoodRevision)
					}
					image := rollback.do(w, first)
					w.run(20 * time.Second)
					w.restartOperator()
					w.keeps(image)
				})
			})
		}
	}
}

func TestARollbackStaysAfterTheHourAndASecondTime(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil)
		w.useTemplate()
		first, second := w.release(failsKind), w.release(healthy)
		w.useTemplate()
		w.run(time.Hour)
		require.Equal(w.t, second.revision, w.pool(mail).Status.LastGoodRevision)
		w.submitEach(20*time.Second, cleanup)
		for range 2 {
			w.setImage(mail, first.image)
			w.keeps(first.image)
			w.setImage(mail, second.image)
			w.keeps(second.image)
		}
	})
}

func TestAReleaseThatHasFailedIsJudgedAgain(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil)
		w.setLoad(leisurely)
		w.run(time.Minute)
		w.deploy(mail, failsJobs)
		bad := imageOf(w.pool(mail))
		w.goesBack(3 * time.Minute)
		for _, between := range []string{"healthy:0", "healthy:fix"} {
			w.setImage(mail, between)
			w.endsRollout(time.Minute)
			w.restartOperator()
			w.setImage(mail, bad)
			w.failsRollout(3 * time.Minute)
		}
	})
}

func TestOldCodeWithANewFaultGoesBackToTheOldCode(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil)
		w.useTemplate()
		w.setLoad(leisurely)
		first, _ := w.release(healthy), w.release(healthy)
		w.mostSlots = 1
		w.reconfigure(mail, func(spec *v1alpha1.WorkerPoolSpec) {
			spec.Template.Spec.Containers[0].Image, spec.Worker.Concurrency = first.image, 2
		})
		w.until(2*time.Minute, "the template has failed", func() bool { return w.templateState() == v1alpha1.TemplateFailed })
		require.Equal(w.t, first.revision, w.pool(mail).Status.LastGoodRevision)
	})
}

func TestARollbackThatCannotStartIsNoWayBack(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil)
		w.useTemplate()
		second := w.release(healthy)
		w.spoiled = map[string]fault{"healthy:0": noImage}
		w.setImage(mail, "healthy:0")
		w.until(2*time.Minute, "the template has failed", func() bool { return w.templateState() == v1alpha1.TemplateFailed })
		w.deploy(mail, failsJobs)
		w.run(time.Second)
		w.setLoad(leisurely)
		w.until(3*time.Minute, "its jobs have failed", func() bool { return w.pool(mail).Status.Template.Reason == v1alpha1.ReasonJobsFail })
		require.Equal(w.t, second.revision, w.pool(mail).Status.LastGoodRevision)
	})
}

func TestAcceptOverrulesOneVerdict(t *testing.T) {
	eachShape(t, func(w *world) {
		w.addsKind()
		w.deploy(mail, failsKind)
		w.goesBack(6 * time.Minute)
		for _, command := range []string{"accept", "undo"} {
			require.Contains(w.t, readyCondition(w.pool(mail)).Message, "kubectl workpull rollout "+command+" pool/mail -n shop")
		}
		w.accept()
		accepted := w.revision()
		w.keeps(imageOf(w.pool(mail)))
		require.True(w.t, w.isReady(), "the kind that fails is not reported against it")

		w.deploy(mail, failsJobs)
		w.until(6*time.Minute, "the next template has failed", func() bool { return w.templateState() == v1alpha1.TemplateFailed })
		require.Equal(w.t, accepted, w.pool(mail).Status.LastGoodRevision)
	})
}

func TestUndoHoldsUntilTheTemplateChanges(t *testing.T) {
	for name, next := range map[string]func(*world, release){
		"a revert": func(w *world, first release) { w.setImage(mail, first.image) },
		"a fix":    func(w *world, _ release) { w.deploy(mail, healthy) },
	} {
		t.Run(name, func(t *testing.T) {
			play(t, 10, func(w *world) {
				w.addPool(mail, nil, func(spec *v1alpha1.WorkerPoolSpec) { spec.RevisionHistoryLimit = new(int32(0)) })
				w.useTemplate()
				first, second := w.addsKind()
				w.undo(first)
				w.setImage(mail, second.image) // the manifest is applied again
				producer := w.live[v1alpha1.ProducerKind][producerName].(*v1alpha1.Producer).DeepCopy()
				before := producer.DeepCopy()
				producer.Spec.Delivery.JobTimeout = &metav1.Duration{Duration: 5 * time.Hour}
				w.write(producer, true)
				w.keeps(first.image)
				w.write(before, true)
				require.Equal(w.t, second.revision, w.pool(mail).Status.UndoneRevision)
				require.Contains(w.t, readyCondition(w.pool(mail)).Message, "spec.template was undone")

				next(w, first)
				w.endsRollout(time.Minute)
				require.Empty(w.t, w.pool(mail).Status.UndoneRevision)
				require.Equal(w.t, first.revision, w.pool(mail).Status.LastGoodRevision)
				w.setImage(mail, second.image)
				w.endsRollout(time.Minute)
			})
		})
	}
}

// TestSeedsOfRollbacks plays a rollback of any kind in any pool, with a restart at any time.
func TestSeedsOfRollbacks(t *testing.T) { eachSeed(t, 4, playRollback) }

func playRollback(t *testing.T, seed uint64) (log []string) {
	d := dice{rand.New(rand.NewPCG(seed, 16))}
	play(t, 10, func(w *world) {
		w.startTime, w.lag = pick(d, 0, 2*time.Second, 10*time.Second), pick(d, w.lag, w.lag, 2*time.Second)
		s, rollback := pick(d, shapes...), pick(d, rollbacks...)
		w.logf("%s; %s; start time %s, lag %s", s.name, rollback.name, w.startTime, w.lag)
		s.add(w)
		w.useTemplate()
		first, _ := w.addsKind()
		pick(d, w.accept, func() {})()
		image := rollback.do(w, first)
		w.after(time.Duration(d.IntN(pick(d, 3000, 100_000)))*time.Millisecond, pick(d, w.restartOperator, w.restartProducer))
		w.keeps(image)
		log = w.log
	})
	return log
}
