package workerpool

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/podstate"
)

const (
	// killIsNews is how long after its end a container is reported. A new operator repeats those of that time.
	killIsNews = 2 * time.Minute
	// killNoticed is how long the producer is asked for the jobs of a killed worker. It may notice the end only by the lease.
	killNoticed = 20 * time.Second
	// killPause is the time between two such questions, and killBatch bounds those of one reconcile.
	killPause, killBatch = 2 * time.Second, 20
)

// kill is the end of a worker's container that ran out of memory.
type kill struct {
	uid        types.UID
	pod, cause string
	at         time.Time // by the clock of the node
	seen, due  time.Time // due is zero when it is reported
}

// kills has the recent ones. They outlast their pods, which are replaced if they keep crashing.
type kills []kill

func (ks kills) advance(s *state) kills {
	ks = slices.DeleteFunc(ks, func(k kill) bool { return k.due.IsZero() && s.now.Sub(k.at) > killIsNews })
	for _, w := range s.workers {
		for _, container := range mainContainers(w.pod) {
			at, cause := podstate.OutOfMemory(w.pod, container)
			known := func(k kill) bool { return k.uid == w.pod.UID && k.at.Equal(at) }
			if cause != "" && s.now.Sub(at) <= killIsNews && !slices.ContainsFunc(ks, known) {
				ks = append(ks, kill{uid: w.pod.UID, pod: w.pod.Name, cause: cause, at: at, seen: s.now, due: s.now})
			}
		}
	}
	return ks
}

func (ks kills) pending() bool {
	return slices.ContainsFunc(ks, func(k kill) bool { return !k.due.IsZero() })
}

// reportKills tells the producer why its workers have ended, and records an Event with the jobs that they ran.
func (r *Reconciler) reportKills(ctx context.Context, s *state, ks kills) {
	calls, failed := 0, r.Producers == nil
	for i := range ks {
		k := &ks[i]
		if k.due.IsZero() || s.now.Before(k.due) || calls == killBatch {
			continue
		}
		var ids []string
		if calls++; !failed {
			var err error
			ids, err = r.Producers.ExplainCrash(ctx, s.producerKey(), k.uid, k.at, k.cause)
			failed = err != nil // the Event then names no job
		}
		if k.due = s.now.Add(killPause); len(ids) > 0 || s.now.Sub(k.seen) >= killNoticed {
			k.due = time.Time{}
			apply.Record(r.Recorder, s.pool, corev1.EventTypeWarning, v1alpha1.EventOutOfMemory, "Reconcile", "pod %s%s: %s", k.pod, whileItRan(ids), k.cause)
		}
	}
}

func whileItRan(ids []string) string {
	var shown []string
	for _, id := range ids[:min(len(ids), 3)] {
		shown = append(shown, fmt.Sprintf("%.100q", id))
	}
	switch text := strings.Join(shown, ", "); {
	case len(ids) == 0:
		return ""
	case len(ids) == 1:
		return ", which ran job " + text
	case len(ids) > len(shown):
		return fmt.Sprintf(", which ran jobs %s and %d more", text, len(ids)-len(shown))
	default:
		return ", which ran jobs " + text
	}
}
