package sources

import (
	"cmp"
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/controllers/internal/podevents"
)

// Memory has what is kept of the relays between reconciles. The zero value is ready for use.
type Memory struct {
	// Reports must be started, or no relay is asked.
	Reports Reports

	mu    sync.Mutex
	notes map[client.ObjectKey]map[string]*podevents.Notes // by Producer, then by source
}

// recall gives each relay its last answer and the fault in its pod's Events, which are the only sign of a missing Secret.
// It forgets the Producer's relays that are not in the list.
func (m *Memory) recall(ctx context.Context, live client.Reader, producer client.ObjectKey, relays []relay, now time.Time) {
	notes, running := m.keepNotes(producer, relays), map[string]*corev1.Pod{}
	for i := range relays {
		r := &relays[i]
		if r.pod != nil {
			setup := notes[r.source].About(ctx, live, producer, []*corev1.Pod{r.pod}, now)
			r.setup, r.again = setup.Text, setup.Again
		}
		if r.runs() {
			running[r.source] = r.pod
		}
	}
	answers := m.Reports.follow(producer, running)
	for i := range relays {
		relays[i].answer = answers[relays[i].source]
	}
}

// keepNotes returns the notes of these relays by source, and drops the Producer's others.
func (m *Memory) keepNotes(producer client.ObjectKey, relays []relay) map[string]*podevents.Notes {
	m.mu.Lock()
	defer m.mu.Unlock()
	notes := map[string]*podevents.Notes{}
	for i := range relays {
		notes[relays[i].source] = cmp.Or(m.notes[producer][relays[i].source], &podevents.Notes{})
	}
	if m.notes == nil {
		m.notes = map[client.ObjectKey]map[string]*podevents.Notes{}
	}
	m.notes[producer] = notes
	return notes
}

// Forget stops asking the relays of a Producer, and drops what is known of them.
func (m *Memory) Forget(producer client.ObjectKey) {
	m.Reports.follow(producer, nil)
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.notes, producer)
}
