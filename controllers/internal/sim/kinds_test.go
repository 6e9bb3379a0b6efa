package sim

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/display"
)

var (
	brisk     = load{"brisk", 1, 200 * time.Millisecond, time.Second}
	leisurely = load{"leisurely", 1, time.Second, 5 * time.Second}
	cleanup   = job{length: 200 * time.Millisecond, kind: "cleanup", odd: true}
)

// submitEach submits a job at each interval.
func (w *world) submitEach(interval time.Duration, j job) {
	w.every(interval, func() bool { w.submitLike(1, j); return true })
}

// stays requires that the pool never gives up its template in the given time, and then has only pods of it.
func (w *world) stays(d time.Duration) {
	w.t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); w.run(time.Second) {
		require.NotEqual(w.t, v1alpha1.TemplateFailed, w.templateState(), w.pool(mail).Status.Template.Message)
	}
	w.endsRollout(3 * time.Minute) // a check may be under way
}

// failsRollout requires that the pool goes back in time, and is not Ready before.
func (w *world) failsRollout(within time.Duration) {
	w.t.Helper()
	w.run(time.Second + w.lag)
	w.until(within, "the template has failed", func() bool {
		require.False(w.t, w.isReady())
		return w.templateState() == v1alpha1.TemplateFailed
	})
	w.goesBack(0)
}

func (w *world) revision() string { return w.pool(mail).Status.Template.Revision }

func TestReleaseThatFailsEveryJobNeverEndsItsRolloutWhateverTheBackoff(t *testing.T) {
	for _, backoff := range []time.Duration{3 * time.Minute, 24 * time.Hour} {
		t.Run(backoff.String(), func(t *testing.T) {
			eachShape(t, func(w *world) {
				w.retryAfter = backoff
				w.setLoad(brisk)
				w.run(20 * time.Second)
				w.deploy(mail, failsJobs)
				w.failsRollout(2 * time.Minute)
				require.Less(w.t, w.unfinished(), 3, "no job waits for its backoff")
			})
		})
	}
}

func TestReleaseThatFinishesNoJobOfMinutesNeverEndsItsRollout(t *testing.T) {
	for _, c := range []struct {
		fault  fault
		length time.Duration
	}{{failsJobs, 70 * time.Second}, {hangsInJobs, 70 * time.Second}, {failsJobs, 6 * time.Minute}} {
		t.Run(fmt.Sprint(c.fault, " ", c.length), func(t *testing.T) {
			play(t, 10, func(w *world) {
				w.addPool(mail, nil)
				w.submit(30, c.length)
				w.run(2*c.length - 5*time.Second)
				w.failAfter = 30 * time.Second
				w.deploy(mail, c.fault)
				w.failsRollout(10 * c.length)
			})
		})
	}
}

func TestRestartsDoNotEndTheRolloutOfAReleaseThatOnlyFails(t *testing.T) {
	for _, after := range []time.Duration{20 * time.Second, 68 * time.Second} {
		for name, restart := range map[string]func(*world){"operator": (*world).restartOperator, "producer": (*world).restartProducer} {
			t.Run(fmt.Sprint(name, " after ", after), func(t *testing.T) {
				eachShape(t, func(w *world) {
					w.retryAfter = 3 * time.Minute
					w.setLoad(brisk)
					w.run(20 * time.Second)
					w.deploy(mail, failsJobs)
					w.run(after)
					restart(w)
					w.failsRollout(3 * time.Minute)
				})
			})
		}
	}
}

// One job is enough, and it does not die.
func TestReleaseThatFailsARareKindGoesBackWithinAnHour(t *testing.T) {
	for _, c := range []struct {
		after, backoff, warmUp time.Duration
		attempts               int
	}{{after: 30 * time.Second, attempts: 2}, {after: 2 * time.Minute, backoff: time.Hour, warmUp: 10 * time.Second}, {after: 59 * time.Minute}} {
		t.Run(fmt.Sprint("after ", c.after), func(t *testing.T) {
			if testing.Short() && c.after > 10*time.Minute {
				t.Skip("another test shows when the hour ends")
			}
			eachShape(t, func(w *world) {
				w.setLoad(load{"slow", 1, time.Second, 10 * time.Second})
				w.deploy(mail, failsKind)
				w.endsRollout(time.Minute)
				w.run(c.after)
				w.retryAfter, w.maxAttempts, w.warmUp = c.backoff, c.attempts, c.warmUp
				w.submitEach(4*time.Minute, cleanup)
				w.submitLike(1, cleanup)
				w.goesBack(3*time.Minute + 30*c.warmUp) // without room for both, a cold pod of the old template leaves it open once
				require.Contains(w.t, readyCondition(w.pool(mail)).Message, `fail jobs of the kind "cleanup"`)
				require.Zero(w.t, w.dead)
			})
		})
	}
}

func TestReleaseThatFailsAFewJobsWithoutAKindGoesBack(t *testing.T) {
	for _, backoff := range []time.Duration{0, time.Hour} {
		t.Run(backoff.String(), func(t *testing.T) {
			eachShape(t, func(w *world) {
				w.retryAfter, w.maxAttempts = backoff, 6
				w.setLoad(brisk)
				w.deploy(mail, failsKind)
				w.run(2 * time.Minute)
				w.submitEach(40*time.Second, job{length: brisk.length, odd: true})
				w.goesBack(5 * time.Minute)
				require.Zero(w.t, w.dead)
			})
		})
	}
}

func TestRareKindWithOneAttemptSendsThePoolBack(t *testing.T) {
	play(t, 10, func(w *world) {
		w.maxAttempts = 1
		w.addPool(mail, nil)
		w.setLoad(brisk)
		w.submitLike(1, cleanup)
		w.run(20 * time.Second)
		w.deploy(mail, failsKind)
		w.submitEach(3*time.Minute, cleanup)
		w.goesBack(16 * time.Minute)
		require.Equal(w.t, 3, w.dead)
	})
}

func TestKindThatFailsAfterAnHourIsReportedAndThePoolStays(t *testing.T) {
	play(t, 10, func(w *world) {
		w.retryAfter = 10 * time.Minute
		w.addPool(mail, nil)
		w.setLoad(rare)
		w.submitLike(1, cleanup)
		w.run(20 * time.Second)
		first := w.revision()
		w.deploy(mail, failsKind)
		w.run(30 * time.Minute)
		w.restartOperator()
		w.run(29 * time.Minute)
		require.Equal(w.t, first, w.pool(mail).Status.LastGoodRevision)
		w.run(2 * time.Minute)
		require.Equal(w.t, w.revision(), w.pool(mail).Status.LastGoodRevision)
		w.restartOperator()

		w.submitLike(1, job{length: time.Second, kind: "new", bad: true})
		w.run(2 * time.Minute)
		w.requireReady("True Ready")
		w.submitLike(1, cleanup)
		w.run(2 * time.Minute)
		w.requireReady("False JobsFailSinceRollout")
		require.Contains(w.t, readyCondition(w.pool(mail)).Message, `"cleanup"`)
		require.Len(w.t, w.created, 2, "no old code starts")

		w.submitLike(1, job{length: time.Second, kind: cleanup.kind})
		w.run(5 * time.Second)
		w.requireReady("True Ready")
	})
}

func TestPodsThatWarmUpAreNoFailure(t *testing.T) {
	for _, warmUp := range []time.Duration{10 * time.Second, 55 * time.Second} {
		for _, l := range []load{brisk, rare} {
			t.Run(fmt.Sprint(warmUp, " ", l.name), func(t *testing.T) {
				eachShape(t, func(w *world) {
					w.warmUp, w.retryAfter = warmUp, 3*time.Minute
					w.deploy(mail, healthy)
					w.setLoad(l)
					w.submit(1, time.Second)
					w.stays(8 * time.Minute)
				})
			})
		}
	}
}

func TestColdPodsLetFewJobsWithOneAttemptDie(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil)
		w.setLoad(brisk)
		w.run(time.Minute)
		w.warmUp, w.maxAttempts = 40*time.Second, 1
		w.deploy(mail, healthy)
		w.stays(3 * time.Minute)
		require.Less(w.t, w.dead, 10)
	})
}

func TestVerdictIsLiftedIfThePodWarmsUpLater(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil)
		w.setLoad(brisk)
		w.run(3 * time.Minute)
		w.warmUp = 2 * time.Minute
		w.deploy(mail, healthy)
		w.goesBack(2 * time.Minute)
		w.endsRollout(3 * time.Minute)
	})
}

func TestTrialOfAFailedTemplateEnds(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil)
		w.setLoad(brisk)
		w.run(time.Minute)
		w.deploy(mail, failsJobs)
		w.run(7 * time.Minute)
		require.Len(w.t, w.workers(mail, anyPod), 1)
		w.goesBack(0)
	})
}

func TestBadJobsAndOutagesSendNoGoodReleaseBack(t *testing.T) {
	for name, trouble := range map[string]func(*world){
		"bad jobs":             func(w *world) { w.submitEach(20*time.Second, job{length: time.Second, bad: true}) },
		"a bad job of its own": func(w *world) { w.submitLike(1, job{length: time.Second, kind: "rare", bad: true}) },
		"a short outage":       func(w *world) { w.outage = true; w.after(66*time.Second, func() { w.outage = false }) },
		"a long outage":        func(w *world) { w.outage = true; w.after(100*time.Second, func() { w.outage = false }) },
	} {
		t.Run(name, func(t *testing.T) {
			eachShape(t, func(w *world) {
				w.maxAttempts = 8
				w.setLoad(trickle)
				w.deploy(mail, healthy)
				w.run(2 * time.Minute)
				trouble(w)
				w.stays(12 * time.Minute)
			})
		})
	}
}

func TestBadJobsOfManyKindsDoNotHoldARollout(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil, fourWorkers)
		w.setLoad(brisk)
		w.run(time.Minute)
		w.every(10*time.Second, func() bool {
			w.submitLike(1, job{length: time.Second, kind: fmt.Sprint(w.accepted), bad: true})
			return true
		})
		w.startTime = 20 * time.Second
		w.deploy(mail, healthy)
		w.endsRollout(9 * time.Minute)
	})
}

func TestPoolGoesBackToTheLatestTemplateThatHasNotFailed(t *testing.T) {
	for name, c := range map[string]struct {
		releases []fault
		want     int
	}{
		"after untried releases":         {[]fault{healthy, healthy, healthy, failsJobs}, 2},
		"past one that fails too":        {[]fault{healthy, healthy, failsJobs, failsJobs}, 1},
		"past one that cannot start":     {[]fault{healthy, noImage, failsJobs}, 0},
		"from one that cannot start":     {[]fault{healthy, healthy, noImage}, 1},
		"past another that cannot start": {[]fault{healthy, noImage, noImage}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, 10, func(w *world) {
				w.maxAttempts = 2
				w.addPool(mail, between(0, 4), func(spec *v1alpha1.WorkerPoolSpec) {
					spec.RevisionHistoryLimit, spec.Autoscaling.IdleTimeoutSeconds = new(int32(0)), new(int32(10))
				})
				w.useTemplate()
				var revisions []string
				for _, f := range c.releases {
					w.deploy(mail, f)
					w.run(time.Minute)
					revisions = append(revisions, w.revision())
				}
				w.restartOperator()
				w.submit(1, time.Second)
				w.until(5*time.Minute, "the job is done and the template has failed", func() bool { return w.done == 2 && w.templateState() == v1alpha1.TemplateFailed })
				status := w.pool(mail).Status
				require.Equal(w.t, revisions[c.want], status.LastGoodRevision)
				require.Contains(w.t, fmt.Sprint(status.Conditions), display.Span(time.Duration(len(revisions)-1-c.want)*time.Minute)+" before spec.template")
			})
		})
	}
}

// afterReleases gives the pool three good releases, each of which finishes the rare kind. It returns the last revision.
func (w *world) afterReleases() string {
	w.addPool(mail, nil)
	w.setLoad(leisurely)
	w.run(time.Minute)
	for range 3 {
		w.deploy(mail, healthy)
		w.run(30 * time.Second)
		w.submitLike(1, cleanup)
		w.run(30 * time.Second)
	}
	return w.revision()
}

func TestAKindThatFailsUnderEveryTemplateDoesNotChooseTheWayBack(t *testing.T) {
	for _, delay := range []time.Duration{150 * time.Second, 10 * time.Minute} {
		t.Run(delay.String(), func(t *testing.T) {
			play(t, 10, func(w *world) {
				good := w.afterReleases()
				w.deploy(mail, failsKind)
				w.run(2 * time.Minute)
				w.submitEach(10*time.Second, job{length: time.Second, kind: "hook", bad: true})
				w.run(delay)
				w.submitLike(1, cleanup)
				w.goesBack(12 * time.Minute)
				require.Equal(w.t, good, w.pool(mail).Status.LastGoodRevision)
			})
		})
	}
}

func TestOneBadJobDoesNotTakeATemplateOffTheWayBack(t *testing.T) {
	play(t, 10, func(w *world) {
		good := w.afterReleases()
		w.submitLike(1, job{length: time.Second, kind: "hook", bad: true})
		w.run(20 * time.Second)
		w.deploy(mail, failsJobs)
		w.goesBack(3 * time.Minute)
		require.Equal(w.t, good, w.pool(mail).Status.LastGoodRevision)
	})
}

func TestAnOutageDoesNotAcquitABrokenKind(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, between(0, 4))
		w.setLoad(leisurely)
		w.submitLike(1, cleanup)
		w.run(20 * time.Second)
		w.deploy(mail, failsKind)
		w.run(time.Minute)
		w.outage = true
		w.submitLike(2, cleanup)
		w.run(3 * time.Minute)
		w.outage = false
		w.goesBack(12 * time.Minute)
		require.Zero(w.t, w.dead)
	})
}

// Each release finishes the frequent kind, and is replaced before the rare one comes.
func TestPoolGoesBackPastReleasesThatFailTheSameKind(t *testing.T) {
	eachShape(t, func(w *world) {
		w.maxAttempts = 2
		w.setLoad(trickle)
		good := w.revision()
		for range 3 {
			w.deploy(mail, failsKind)
			w.endsRollout(time.Minute)
			w.run(10 * time.Second)
		}
		w.submitLike(1, cleanup)
		w.goesBack(6 * time.Minute)
		require.Equal(w.t, good, w.pool(mail).Status.LastGoodRevision)
		require.Zero(w.t, w.dead)
	})
}

func TestReleaseThatIsUnavailableForOneKindGetsNoStartupDeadline(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil)
		w.setLoad(brisk)
		w.run(20 * time.Second)
		w.refuses = true
		w.deploy(mail, failsKind)
		w.endsRollout(20 * time.Second)
		w.submitEach(6*time.Second, cleanup)
		w.goesBack(2 * time.Minute)
	})
}

// TestSeedsOfKinds plays one release of an application with rare kinds, any backoff, pods that warm up and runs that fail at random.
func TestSeedsOfKinds(t *testing.T) { eachSeed(t, 4, playKinds) }

func playKinds(t *testing.T, seed uint64) (log []string) {
	d := dice{rand.New(rand.NewPCG(seed, 12))}
	play(t, 10, func(w *world) {
		w.startTime = pick(d, 0, 2*time.Second, 30*time.Second)
		s, f, l := pick(d, shapes...), pick(d, healthy, healthy, failsKind, failsJobs), pick(d, brisk, trickle, rare, batches)
		s.add(w)
		w.useTemplate()
		w.warmUp, w.retryAfter = pick(d, 0, 0, 10*time.Second, 45*time.Second), pick(d, 0, 3*time.Minute, time.Hour)
		every := pick(d, 5*time.Second, time.Minute, 4*time.Minute)
		w.logf("%s; load %s, start time %s, warm-up %s, backoff %s, cleanup every %s", s.name, l.name, w.startTime, w.warmUp, w.retryAfter, every)
		w.setLoad(l)
		w.submitEach(every, cleanup)
		if percent := pick(d, 0, 0, 5, 30); percent > 0 {
			w.logf("%d%% of the runs fail", percent)
			w.unlucky = func() bool { return d.IntN(100) < percent }
		}
		w.run(time.Duration(60+d.IntN(60)) * time.Second)
		w.deploy(mail, f)
		w.after(time.Duration(d.IntN(200_000))*time.Millisecond, pick(d, w.restartOperator, w.restartProducer, func() {}, func() {}))
		if f == healthy {
			w.stays(12 * time.Minute)
		} else {
			w.goesBack(50 * time.Minute)
		}
		require.Zero(w.t, w.dead)
		log = w.log
	})
	return log
}

// In this seed, the last good template fails by chance in one check, and its pod is cold in the next.
func TestEachCheckLetsItsPodWarmUp(t *testing.T) { playKinds(t, 260) }
