package page

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/runtime/producer"
)

// jobsOnTile and mostMarks bound what a tile shows of a pod with many slots.
const jobsOnTile, mostMarks = 3, 16

// tile is one pod: what the site knows of it, and what it does for the producer.
type tile struct {
	site.Pod
	// Label names the state. Tone is its class in the style sheet.
	Label, Tone string
	// Jobs are the slots whose jobs have run longest. More counts the other running jobs.
	Jobs        []producer.WorkerStatus
	More        int
	Busy, Slots int
}

// The tones of a tile.
const (
	toneBusy        = "busy"
	toneIdle        = "idle"
	toneUnknown     = "unknown"
	toneStarting    = "starting"
	toneRetiring    = "retiring"
	toneUnavailable = "unavailable"
	toneSick        = "sick"
)

// podCutOff is the state of a pod that is not ready while its producer is away.
const podCutOff site.PodState = "cut off"

// slotsByPod groups the slots by the UID of their pod, which begins each identity. Names are used again.
func slotsByPod(s *producer.Status) map[string][]producer.WorkerStatus {
	byPod := map[string][]producer.WorkerStatus{}
	if s != nil {
		for _, w := range s.Workers {
			uid, _, _ := strings.Cut(w.Identity, "/")
			byPod[uid] = append(byPod[uid], w)
		}
	}
	return byPod
}

func hasJob(w producer.WorkerStatus) bool { return w.InFlight > 0 }

// tilesOf returns a tile for each pod that the site or the producer knows, in the order of their names.
func tilesOf(name string, pods []site.Pod, status *producer.Status) []tile {
	var tiles []tile
	slots := slotsByPod(status)
	for _, pod := range pods {
		if pod.Producer == name {
			tiles = append(tiles, tileOf(pod, slots[pod.UID]))
			delete(slots, pod.UID)
		}
	}
	for uid, its := range slots {
		tiles = append(tiles, tileOf(site.Pod{Name: cmp.Or(its[0].Pod, uid), UID: uid, State: site.PodReady}, its))
	}
	slices.SortFunc(tiles, func(a, b tile) int { return cmp.Or(display.ComparePods(a.Name, b.Name), cmp.Compare(a.UID, b.UID)) })
	return tiles
}

func tileOf(pod site.Pod, slots []producer.WorkerStatus) tile {
	t := tile{Pod: pod, Slots: len(slots)}
	var some producer.WorkerStatus // has each flag that a slot has
	for _, w := range slots {
		some.Suspended, some.Draining = some.Suspended || w.Suspended, some.Draining || w.Draining
		some.Retired, some.Paused = some.Retired || w.Retired, some.Paused || w.Paused
		some.Unavailable = some.Unavailable || w.Unavailable
		if w.Running != "" {
			t.Jobs = append(t.Jobs, w)
		}
		if hasJob(w) {
			t.Busy++
		}
	}
	slices.SortStableFunc(t.Jobs, func(a, b producer.WorkerStatus) int { return a.Started.Compare(b.Started) })
	t.More = max(0, len(t.Jobs)-jobsOnTile)
	t.Jobs = t.Jobs[:len(t.Jobs)-t.More]

	switch {
	case pod.State == site.PodFailing:
		t.Label, t.Tone = string(pod.State), toneSick
		return t
	case some.Suspended:
		t.Label, t.Tone = "not answering", toneSick
	case pod.State == site.PodStopping:
		t.Label, t.Tone = "retiring", toneRetiring
		return t
	case some.Retired:
		t.Label, t.Tone = "retiring", toneRetiring
	case some.Paused:
		t.Label, t.Tone, t.Cause = "paused", toneSick, "it fails jobs that other pods finish"
	case some.Unavailable:
		t.Label, t.Tone, t.Cause = "unavailable", toneUnavailable, "its handler is unavailable, so it takes no jobs"
	case some.Draining:
		t.Label, t.Tone, t.Cause = "draining", toneRetiring, "it shuts down, or its handler is unavailable"
	case t.Busy > 0:
		t.Label, t.Tone = "busy", toneBusy
	case len(slots) > 0:
		t.Label, t.Tone = "idle", toneIdle
	case pod.State == site.PodReady:
		t.Label, t.Tone, t.Cause = "unknown", toneUnknown, "it is ready, but there is no report of its jobs"
	case pod.State == podCutOff:
		t.Label, t.Tone, t.Cause = "waits", toneUnknown, "it is not ready without its producer"
		return t
	case pod.State == site.PodNotReady:
		t.Label, t.Tone = string(pod.State), toneSick
		return t
	default:
		t.Label, t.Tone = string(pod.State), toneStarting
		return t
	}
	t.Since = time.Time{} // the pod's time is not that of this state
	return t
}

// Marks has an element for each slot, which is true if that has a job. Many slots share the elements.
func (t tile) Marks() []bool {
	marks := make([]bool, min(t.Slots, mostMarks))
	for i := range marks {
		marks[i] = i*t.Slots < t.Busy*len(marks)
	}
	return marks
}
