package intake

import (
	"maps"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/workpull/operator/internal/joboption"
)

const (
	// backlogLifetime is how long a source's count lasts. A relay with waiting messages sends a batch at least every 10 s.
	backlogLifetime = 15 * time.Second
	// These bound the sources that are counted, the bytes of a name, and the messages of one source.
	maxBacklogs, maxBacklogName, maxBacklog = 256, 1024, 1_000_000
)

// SourceBacklogs has the latest count of waiting messages for each source, so two relays of one source count once.
// It is safe for concurrent use.
type SourceBacklogs struct {
	mu         sync.Mutex
	maxPending int
	bySource   map[string]sourceBacklog
}

type sourceBacklog struct {
	messages int
	expires  time.Time
}

// SetMaxPending sets the limit of the producer's own backlog.
func (b *SourceBacklogs) SetMaxPending(jobs int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.maxPending = jobs
}

// backlogOf returns the count in a batch's headers, and whether they have a valid one.
func backlogOf(h http.Header) (messages int, valid bool) {
	n, err := strconv.ParseUint(h.Get(joboption.BacklogHeader), 10, 64)
	return int(min(n, maxBacklog)), err == nil
}

// note records the count in a batch's headers, if they have one.
func (b *SourceBacklogs) note(h http.Header, now time.Time) {
	source := h.Get(joboption.SourceHeader)
	messages, valid := backlogOf(h)
	if !valid || len(source) > maxBacklogName {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if delete(b.bySource, source); messages > 0 && len(b.bySource) < maxBacklogs {
		b.bySource[source] = sourceBacklog{messages, now.Add(backlogLifetime)}
	}
}

// Behind returns how many messages wait in the sources behind so many waiting jobs, and forgets the expired counts.
//
// It returns 0 unless those jobs fill half of maxPending. Otherwise something else than a lack of workers keeps the
// messages out, such as dead jobs, delayed retries or a slow relay.
func (b *SourceBacklogs) Behind(waiting int, now time.Time) (messages int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	maps.DeleteFunc(b.bySource, func(_ string, s sourceBacklog) bool { return !now.Before(s.expires) })
	if 2*waiting < b.maxPending {
		return 0
	}
	for _, s := range b.bySource {
		messages += s.messages
	}
	return messages
}
