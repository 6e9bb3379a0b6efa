package sim

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/workpull/operator/api/v1alpha1"
)

var rare = load{"rare", 1, time.Second, 100 * time.Second}

func noSurge(spec *v1alpha1.WorkerPoolSpec) {
	spec.Strategy.RollingUpdate.MaxSurge = new(intstr.FromInt(0))
}

// shape adds the pool mail to a world.
type shape struct {
	name string
	add  func(*world)
}

var shapes = []shape{
	{"four workers", func(w *world) { w.addPool(mail, nil, fourWorkers) }},
	{"one worker", func(w *world) { w.addPool(mail, nil) }},
	{"one worker without a surge", func(w *world) { w.addPool(mail, nil, noSurge) }},
	{"from zero", func(w *world) { w.addPool(mail, between(0, 4)) }},
	{"from zero with tryTemplate", func(w *world) {
		w.addPool(mail, between(0, 4), func(spec *v1alpha1.WorkerPoolSpec) { spec.Strategy.TryTemplate = true })
	}},
	{"the only place of a budget", func(w *world) { w.setBudget(gpus, 1); w.producer.addPool(mail) }},
	{"a full budget", func(w *world) { w.setBudget(gpus, 2); w.producer.addPool(mail, atLeast(2)) }},
	{"a full quota", func(w *world) { w.quota = 2; w.addPool(mail, between(1, 4)) }},
}

// eachShape runs a scenario for pools whose first template has done a job. With -short, each scenario gets a quarter of the shapes.
func eachShape(t *testing.T, test func(*world)) {
	quarter := int(crc32.ChecksumIEEE([]byte(t.Name())) % 4)
	for i, s := range shapes {
		if testing.Short() && i%4 != quarter {
			continue
		}
		t.Run(s.name, func(t *testing.T) {
			play(t, 10, func(w *world) {
				s.add(w)
				w.useTemplate()
				test(w)
			})
		})
	}
}

func (w *world) templateState() v1alpha1.TemplateState { return w.pool(mail).Status.Template.State }

func (w *world) isReady() bool { return readyCondition(w.pool(mail)).Status == metav1.ConditionTrue }

// goesBack requires that the pool reports a bad release in time, and that its last good template does the jobs.
func (w *world) goesBack(within time.Duration) {
	w.t.Helper()
	w.until(within, "the template has failed", func() bool { return w.templateState() == v1alpha1.TemplateFailed })
	w.requireReady("False JobsFail")
	w.run(30 * time.Second)
	trials := w.workers(mail, func(p *pod) bool { return faultOf(&p.Spec) != healthy && !p.retired })
	require.LessOrEqual(w.t, len(trials), 1, "only a trial may get jobs")
	status := w.pool(mail).Status
	require.Equal(w.t, status.LastGoodRevision, status.CurrentRevision)
	require.NotEqual(w.t, status.Template.Revision, status.CurrentRevision)
}

// endsRollout requires that all workers get spec.template in time.
func (w *world) endsRollout(within time.Duration) {
	w.t.Helper()
	w.run(time.Second + w.lag)
	w.until(within, "the rollout has ended", func() bool {
		image := imageOf(w.pool(mail))
		return w.isReady() && len(w.workers(mail, func(p *pod) bool { return p.Spec.Containers[0].Image != image && !p.retired })) == 0
	})
}

func TestBadReleaseUnderLoadIsNeverReady(t *testing.T) {
	eachShape(t, func(w *world) {
		w.setLoad(load{"light", 1, 2 * time.Second, 5 * time.Second})
		w.run(20 * time.Second)
		w.deploy(mail, failsJobs)
		w.until(2*time.Minute, "the template has failed", func() bool {
			w.run(time.Second / 2)
			require.False(w.t, w.isReady())
			return w.templateState() == v1alpha1.TemplateFailed
		})
		w.goesBack(0)
		require.Contains(w.t, readyCondition(w.pool(mail)).Message, "kubectl workpull top jobs")
		require.NotContains(w.t, readyCondition(w.pool(mail)).Message, "wrong password", "a reason may hold a secret")
		w.run(time.Minute)
		w.restartOperator()
		w.run(time.Second)
		w.goesBack(0)
		require.Less(w.t, w.unfinished(), 3)

		w.deploy(mail, healthy)
		w.endsRollout(time.Minute)
	})
}

func TestIdlePoolEndsItsRolloutsAndKeepsTheWayBack(t *testing.T) {
	eachShape(t, func(w *world) {
		w.change(mail, func(spec *v1alpha1.WorkerPoolSpec) { spec.RevisionHistoryLimit = new(int32(0)) })
		for range 2 {
			w.deploy(mail, failsJobs)
			w.endsRollout(20 * time.Second)
		}
		w.restartOperator()
		w.run(90 * time.Second)
		calls := w.calls
		w.run(30 * time.Second)
		require.Equal(w.t, calls, w.calls, "nothing is asked at rest")
		w.submit(1, time.Second)
		w.goesBack(4 * time.Minute) // the first release gets its try too
		require.EqualValues(w.t, 2, w.done)
	})
}

func TestRolloutDoesNotWaitForJobsOfHours(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil)
		w.submit(5, time.Hour)
		w.run(20 * time.Second)
		good := w.pool(mail).Status.CurrentRevision
		w.deploy(mail, healthy)
		w.endsRollout(5 * time.Second)
		require.Equal(w.t, good, w.pool(mail).Status.LastGoodRevision)
	})
}

// The first template's worker holds the surge for an hour.
func TestLongJobBlocksNeitherTheWayBackNorAFix(t *testing.T) {
	for name, then := range map[string]func(*world){
		"the way back": func(w *world) { w.goesBack(2 * time.Minute) },
		"a fix in an outage": func(w *world) {
			w.outage = true
			w.reportFailingJobs()
			w.deploy(mail, healthy)
			w.until(time.Second, "the fix has a pod", func() bool { return len(w.created) == 3 })
			w.outage = false
		},
		"a fix": func(w *world) { w.deploy(mail, healthy); w.endsRollout(time.Minute) },
	} {
		t.Run(name, func(t *testing.T) {
			play(t, 10, func(w *world) {
				w.addPool(mail, nil)
				w.useTemplate()
				w.submit(1, time.Hour)
				w.run(time.Minute)
				w.deploy(mail, failsJobs)
				w.endsRollout(20 * time.Second)
				w.submit(5, time.Second)
				w.run(3 * time.Second)
				then(w)
				w.run(10 * time.Second)
				require.EqualValues(w.t, 6, w.done)
			})
		})
	}
}

func TestFailedJobsAreRetriedOnceForEachNewTemplate(t *testing.T) {
	eachShape(t, func(w *world) {
		w.run(10 * time.Minute)
		require.Zero(w.t, w.retries, "the first template changes nothing")
		for release := range 2 {
			w.deploy(mail, healthy)
			w.run(10 * time.Minute)
			require.Equal(w.t, release+1, w.retries)
		}
	})
}

func TestReleaseDuringAnOutageIsRolledOutAndJudgedAfterIt(t *testing.T) {
	for _, f := range []fault{healthy, failsJobs} {
		t.Run(string(f), func(t *testing.T) {
			eachShape(t, func(w *world) {
				w.outage = true
				w.submit(10, time.Second)
				w.run(10 * time.Second)
				w.deploy(mail, f)
				w.endsRollout(3 * time.Minute)
				w.every(10*time.Second, func() bool { w.submit(1, time.Millisecond); return true })
				if w.outage = false; f == failsJobs {
					w.goesBack(4 * time.Minute)
				} else {
					w.run(time.Minute)
					w.endsRollout(0)
				}
				require.Greater(w.t, w.done, uint64(11))
			})
		})
	}
}

func TestReleaseThatFailsOneKindGoesBack(t *testing.T) {
	eachShape(t, func(w *world) {
		w.setLoad(trickle)
		w.every(3*time.Second, func() bool { w.submitLike(1, job{length: trickle.length, kind: "odd", odd: true}); return true })
		w.run(10 * time.Second)
		w.deploy(mail, failsKind)
		w.goesBack(2 * time.Minute)
	})
}

func TestBadReleaseGoesBackBesideAnotherPool(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil, preferred)
		w.addPool("other", nil)
		w.useTemplate()
		w.deploy(mail, failsJobs)
		w.endsRollout(20 * time.Second)
		w.setLoad(trickle)
		w.goesBack(2 * time.Minute)
	})
}

func TestTemplateThatGetsItsFirstJobsWhileItIsReplacedIsTheWayBack(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil)
		w.useTemplate()
		w.deploy(mail, healthy)
		w.endsRollout(20 * time.Second)
		second := w.pool(mail).Status.CurrentRevision
		w.deploy(mail, failsJobs)
		w.setLoad(trickle)
		w.goesBack(2 * time.Minute)
		require.Equal(w.t, second, w.pool(mail).Status.CurrentRevision)
	})
}

func TestUnavailableReleaseGoesBackAfterTheStartupDeadline(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil, func(spec *v1alpha1.WorkerPoolSpec) { spec.StartupDeadlineSeconds = new(int32(120)) })
		w.useTemplate()
		w.refuses = true
		w.deploy(mail, failsJobs)
		w.endsRollout(20 * time.Second)
		w.submit(5, time.Second)
		w.run(110 * time.Second)
		require.Len(w.t, w.created, 2, "it may be loading a model")
		w.goesBack(time.Minute)
	})
}

func TestUnavailableReleaseReplacesNoWorker(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil, func(spec *v1alpha1.WorkerPoolSpec) { spec.StartupDeadlineSeconds = new(int32(120)) })
		w.setLoad(trickle)
		w.run(20 * time.Second)
		w.refuses = true
		w.deploy(mail, failsJobs)
		w.until(3*time.Minute, "the template has failed", func() bool {
			w.run(time.Second / 2)
			require.False(w.t, w.isReady())
			require.Less(w.t, len(w.waiting), 3)
			return w.templateState() == v1alpha1.TemplateFailed
		})
		w.goesBack(0)
	})
}

func TestRestartDuringACheckDoesNotMakeThePoolReady(t *testing.T) {
	for _, restart := range []func(*world){(*world).restartOperator, (*world).restartProducer} {
		play(t, 10, func(w *world) {
			w.startTime = 30 * time.Second
			w.addPool(mail, nil)
			w.useTemplate()
			w.deploy(mail, failsJobs)
			w.endsRollout(time.Minute)
			w.run(20 * time.Second)
			w.setLoad(trickle)
			w.run(15 * time.Second)
			restart(w)
			w.until(2*time.Minute, "the template has failed", func() bool {
				require.False(w.t, w.isReady())
				return w.templateState() == v1alpha1.TemplateFailed
			})
		})
	}
}

// The new operator has the trial pod leave before it has reached the producer, and then sees the next template.
func TestTrialPodKeepsItsPlaceUntilANewOperatorHasRetiredIt(t *testing.T) {
	play(t, 10, func(w *world) {
		w.startTime = 0
		w.addPool(mail, nil)
		w.useTemplate()
		w.setLoad(batches)
		w.deploy(mail, failsJobs)
		w.run(92 * time.Second)
		require.Equal(w.t, v1alpha1.TemplateFailed, w.templateState())
		require.Len(w.t, w.readyWorkers(), 2, "one has the last good template, and one is the trial")
		w.restartOperator()
		w.deploy(mail, healthy)
		w.endsRollout(30 * time.Second)
	})
}

// The old image or ConfigMap was deleted after the rollout, and then one bad job arrives.
func TestLastGoodTemplateThatCannotStartIsGivenUp(t *testing.T) {
	for _, f := range []fault{forbidden, noImage, noNetwork, crashes, tooLarge, hangs} {
		t.Run(string(f), func(t *testing.T) {
			play(t, 10, func(w *world) {
				w.addPool(mail, nil, noSurge)
				w.useTemplate()
				w.deploy(mail, failsKind)
				w.endsRollout(20 * time.Second)
				w.spoiled, w.banned["healthy:0"] = map[string]fault{"healthy:0": f}, f == forbidden
				w.submitLike(1, job{length: time.Second, odd: true})
				w.run(80 * time.Second)
				w.setLoad(trickle)
				w.until(time.Minute, "the new template does jobs again", func() bool { return w.done > 1 })
				created := len(w.created)
				w.run(3 * time.Minute)
				require.Len(w.t, w.created, created)
				w.endsRollout(0)
				require.Equal(w.t, w.pool(mail).Status.Template.Revision, w.pool(mail).Status.LastGoodRevision)
			})
		})
	}
}

// The release starts sooner than the last good template, because it loads no model.
func TestCheckWaitsForALastGoodTemplateThatStartsSlowly(t *testing.T) {
	play(t, 10, func(w *world) {
		w.startTime = 3 * time.Minute
		w.addPool(mail, nil, noSurge)
		w.run(w.startTime)
		w.useTemplate()
		w.startTime = time.Second
		w.deploy(mail, failsKind)
		w.endsRollout(20 * time.Second)
		w.startTime = 3 * time.Minute
		w.setLoad(trickle)
		w.every(5*time.Second, func() bool { w.submitLike(1, job{length: trickle.length, kind: "odd", odd: true}); return true })
		w.until(2*time.Minute, "the producer knows that old code has returned", func() bool { return w.compared[0].Returned })
		w.goesBack(10 * time.Minute)
	})
}

// TestSeedsOfReleases plays good and bad releases in a row, with outages and restarts between them.
func TestSeedsOfReleases(t *testing.T) { eachSeed(t, 4, playReleases) }

// In this seed, a worker takes a job before its first probe, and then its producer and its template are replaced.
func TestAStartingPodKeepsTheJobOfAnEarlierProducer(t *testing.T) { playReleases(t, 100308) }

// In these seeds, templates are replaced in the middle of their rollouts, so that a third template's pods take jobs too.
func TestOnlyTheLastGoodTemplatesPodsSpeakForIt(t *testing.T) {
	for _, seed := range []uint64{100032, 100079, 100109, 100337} {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { playReleases(t, seed) })
	}
}

func playReleases(t *testing.T, seed uint64) (log []string) {
	d := dice{rand.New(rand.NewPCG(seed, 8))}
	play(t, pick(d, 2, 10), func(w *world) {
		w.startTime, w.lag = pick(d, 0, 2*time.Second, 30*time.Second), pick(d, w.lag, w.lag, 2*time.Second)
		s := pick(d, shapes...)
		w.logf("%s; start time %s, lag %s", s.name, w.startTime, w.lag)
		s.add(w)
		w.useTemplate()
		w.setLoad(pick(d, trickle, rare, batches))
		var last fault
		for range 1 + d.IntN(3) {
			last, w.outage = pick(d, healthy, failsJobs), d.IntN(4) == 0
			w.logf("outage: %t", w.outage)
			w.deploy(mail, last)
			w.run(time.Duration(d.IntN(pick(d, 10_000, 100_000))) * time.Millisecond)
			pick(d, w.restartOperator, w.restartProducer, func() {}, func() {})()
		}
		w.logf("outage: false")
		w.outage = false
		w.run(8 * time.Minute)
		if last == healthy {
			w.endsRollout(time.Minute)
		} else {
			w.requireReady("False JobsFail")
		}
		w.until(time.Minute, "no job waits", func() bool { return len(w.waiting)+len(w.delayed) == 0 })
		require.Zero(w.t, w.dead)
		log = w.log
	})
	return log
}
