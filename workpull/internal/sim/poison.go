package sim

import (
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

const spacedRestarts = "an outage causes no loop of restarts"

// poisonBooks are what the world knows of the poisoning of its pods, and of their restarts.
type poisonBooks struct {
	at, curedAt time.Duration // of the poisoning, and of the first restart
	last        map[string]restartedPod
}

// restartedPod is the latest restart in a pool.
type restartedPod struct {
	at      time.Duration
	session uint64
}

// mayPoison breaks all pods once, when some jobs are done.
func (w *World) mayPoison() {
	if w.opt.Poisons && w.poison.at == 0 && w.core.Totals().Confirmed >= 5 {
		w.poison = poisonBooks{at: w.now, last: map[string]restartedPod{}}
		for _, v := range w.processes {
			w.podOf(v.identity).brokenUntil = w.opt.Faulty
		}
	}
}

// restartPod judges the controller's wish for a restart, and lets the process drain and start again.
func (w *World) restartPod(e *core.Effect) {
	v := w.byIncarnation(e.Registration.Incarnation)
	name, pool, succeededAt := w.identities[v.identity].name, w.withPool(*e.Registration).Pool, time.Duration(0)
	if w.Seen[PodRestarts]++; w.tracing {
		w.say("%s is asked to restart", name)
	}
	for _, o := range w.pods {
		succeededAt = max(succeededAt, o.finishedAt)
	}
	if failed := len(w.podOf(v.identity).failed); failed < 2 {
		w.fail(spacedRestarts, "%s is restarted after it has run %d jobs", name, failed)
	}
	last, again := w.poison.last[pool]
	if again && last.session == w.session && !w.opt.LanesChange && succeededAt < last.at-lease && w.now-last.at < core.FirstRestartPause {
		w.fail(spacedRestarts, "%s is restarted %s after the last restart, and no job has succeeded since", name, w.now-last.at)
	}
	if w.poison.at == 0 {
		return
	}
	if w.poison.last[pool] = (restartedPod{at: w.now, session: w.session}); w.poison.curedAt == 0 {
		w.poison.curedAt = w.now
	}
	if w.opt.Seed%4 != 0 { // otherwise it is an outage
		w.podOf(v.identity).brokenUntil = 0
	}
	if v.alive {
		w.at(time.Millisecond, drainForRestart, v.index, 0, nil)
	}
}

// drainForRestart ends a worker when its job has ended, and starts it again under its identity.
func (w *World) drainForRestart(v *process) {
	w.leave(v)
	w.at(2*time.Second+w.opt.Work, restart, nobody, uint64(v.index)<<2|atItsAddress, nil)
}
