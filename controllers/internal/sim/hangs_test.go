package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestReleaseThatHangsNeverEndsItsRollout(t *testing.T) {
	eachShape(t, func(w *world) {
		w.setLoad(trickle)
		w.run(time.Minute)
		w.deploy(mail, hangsInJobs)
		w.failsRollout(4 * time.Minute)
		require.Contains(w.t, readyCondition(w.pool(mail)).Message, "do not finish jobs")
		w.until(6*time.Minute, "the jobs that hung are done", func() bool { return w.unfinished() == 0 })
	})
}

func TestReleaseThatHangsInOneKindGoesBack(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil, func(spec *v1alpha1.WorkerPoolSpec) { spec.Worker.Concurrency = 8 })
		w.setLoad(brisk)
		w.submitEach(time.Minute, cleanup)
		w.run(90 * time.Second)
		w.deploy(mail, hangsInKind)
		w.goesBack(6 * time.Minute)
		w.until(6*time.Minute, "the jobs that hung are done", func() bool { return w.unfinished() == 0 })
	})
}

// Only the end of its pod lets the last good template try the job, and the pool cannot know that the job is not an honest one.
func TestOneJobThatHangsIsEnoughOnceItsPodIsDeleted(t *testing.T) {
	eachShape(t, func(w *world) {
		w.setLoad(leisurely)
		w.submitLike(1, cleanup)
		w.run(20 * time.Second)
		good := w.revision()
		w.deploy(mail, hangsInKind)
		w.run(2 * time.Minute)
		w.submitLike(1, cleanup)
		w.run(13 * time.Minute)
		require.False(w.t, w.isReady())
		require.Equal(w.t, good, w.pool(mail).Status.LastGoodRevision)
		w.deletePod(w.workers(mail, func(p *pod) bool { return slices.ContainsFunc(p.jobs, p.hangsIn) })[0])
		w.goesBack(2 * time.Minute)
	})
}

func TestAKindThatHangsSendsAPoolWithOnePlaceBack(t *testing.T) {
	play(t, 10, func(w *world) {
		w.setBudget(gpus, 1)
		w.producer.addPool(mail, func(spec *v1alpha1.WorkerPoolSpec) { spec.Worker.Concurrency = 8 })
		w.setLoad(leisurely)
		w.submitLike(1, cleanup)
		w.run(time.Minute)
		w.deploy(mail, hangsInKind)
		w.run(2 * time.Minute)
		w.submitLike(1, cleanup)
		w.run(5 * time.Minute)
		require.Less(w.t, w.unfinished(), 3, "the other kinds go on")
		w.submitLike(2, cleanup)
		w.goesBack(3 * time.Minute)
	})
}

func TestAnHonestLongJobSendsNoReleaseBack(t *testing.T) {
	export := job{length: 2 * time.Second, kind: "export"}
	scenario := func(earlier int) func(*world) {
		return func(w *world) {
			w.setLoad(leisurely)
			w.submitLike(1, export)
			w.run(20 * time.Second)
			w.deploy(mail, healthy)
			w.run(time.Minute)
			w.submitLike(earlier, export)
			w.run(10 * time.Second)
			w.submitLike(1, job{length: 8 * time.Minute, kind: export.kind})
			w.submitEach(90*time.Second, export)
			w.stays(9 * time.Minute)
			require.Zero(w.t, w.repeats)
		}
	}
	t.Run("after a quick one", func(t *testing.T) { eachShape(t, scenario(1)) })
	t.Run("as the first of its kind", func(t *testing.T) {
		play(t, 10, func(w *world) {
			w.addPool(mail, nil, fourWorkers)
			w.useTemplate()
			scenario(0)(w)
		})
	})
}

func TestVerdictIsLiftedIfASlowFirstJobEnds(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addPool(mail, nil, fourWorkers)
		w.setLoad(leisurely)
		w.run(3 * time.Minute)
		w.firstJob = 100 * time.Second
		w.deploy(mail, healthy)
		w.run(2 * time.Minute)
		w.stays(5 * time.Minute)
		require.Zero(w.t, w.repeats)
	})
}

func TestCheckWaitsForTheLongJobOfTheWorkerWhosePlaceItNeeds(t *testing.T) {
	play(t, 10, func(w *world) {
		w.setBudget(gpus, 1)
		w.producer.addPool(mail, func(spec *v1alpha1.WorkerPoolSpec) { spec.Worker.Concurrency = 2 })
		w.useTemplate()
		w.deploy(mail, failsKind)
		w.submitLike(1, job{length: 15 * time.Minute, kind: "film"})
		w.submit(1, time.Second)
		w.run(time.Minute)
		w.submitLike(1, cleanup)
		w.goesBack(17 * time.Minute)
		require.Zero(w.t, w.repeats)
	})
}
