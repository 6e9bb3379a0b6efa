package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestEachRunOnRequestHasAnIDOfItsOwn(t *testing.T) {
	for name, at := range map[string]time.Duration{
		"between due times":      1500 * time.Millisecond,
		"just before a due time": 10*time.Second - time.Millisecond,
		"at a due time":          10 * time.Second,
	} {
		t.Run(name, func(t *testing.T) {
			p, err := NewProducer(ProducerConfig{Name: "jobs", Actor: self, RetryInterval: time.Second})
			require.NoError(t, err)
			p.SetClock(0, time.Unix(0, 0))
			p.Start(0, 1, nil)
			require.NoError(t, p.PutEntry(0, &Entry{Name: "sync", Schedule: job.Schedule{Every: job.Duration(10 * time.Second)}}))
			p.Tick(at, p.Generation())
			ids := []string{job.RunID("sync", time.Unix(10, 0))}
			for range 3 {
				id, err := p.RunEntry(at, "sync")
				require.NoError(t, err)
				require.NotContains(t, ids, id, "a queue would take this run for a repetition")
				entry, _ := p.Entry(at, "sync")
				require.Equal(t, id, entry.Waiting)
				ids = append(ids, id)
			}
		})
	}
}

// entriesAt returns a controller without a queue whose clock shows a time.
func entriesAt(t *testing.T, wall time.Time, manifest ...*Entry) *Producer {
	t.Helper()
	p, err := NewProducer(ProducerConfig{Name: "jobs", Actor: self, RetryInterval: time.Second, Periodic: manifest})
	require.NoError(t, err)
	p.SetClock(0, wall)
	p.Start(0, 1, nil)
	return p
}

var noon = time.Date(2027, 1, 9, 12, 0, 0, 0, time.UTC)

func TestAnEntryThatACorrectedClockHoldsBackHasAFault(t *testing.T) {
	p := entriesAt(t, noon.Add(2*time.Hour))
	for name, cron := range map[string]string{"often": "* * * * *", "nightly": "@daily"} {
		require.NoError(t, p.PutEntry(0, &Entry{Name: name, Schedule: job.Schedule{Cron: cron}}))
	}
	p.Tick(time.Minute, p.Generation())
	p.SetClock(time.Minute, noon)
	p.Tick(time.Minute, p.Generation())
	held, _ := p.Entry(time.Hour, "often")
	require.Contains(t, held.Fault, "the clock was set back, and the entry repeats no due time up to 2027-01-09T14:01:00Z")
	require.Equal(t, noon, held.FailingSince)
	s := p.Snapshot(time.Hour)
	require.Equal(t, []any{2, 1, "often: " + held.Fault}, []any{s.Periodic, s.FailingPeriodic, s.Lanes[0].PeriodicFault}, "the nightly one misses nothing")

	held, _ = p.Entry(2*time.Hour+2*time.Minute, "often")
	require.Zero(t, held.Fault)
	require.Zero(t, held.FailingSince)
}

func TestAStoredEntryThatWouldBeRefusedKeepsItsTimes(t *testing.T) {
	p := entriesAt(t, noon)
	stored := func(name string, s job.Schedule) StoredEntry {
		return StoredEntry{&Entry{Name: name, Schedule: s}, EntryState{Last: noon}}
	}
	p.loadEntries(0, []StoredEntry{stored("step", job.Schedule{Cron: "0 0 */90 * *"}), stored("zone", job.Schedule{Cron: "@daily", TimeZone: "posixrules"})})
	entries := p.Entries(0, "", "", 10)
	require.Equal(t, time.Date(2027, 2, 1, 0, 0, 0, 0, time.UTC), entries[0].Next)
	require.Contains(t, entries[0].Fault, "step of 90")
	require.Zero(t, entries[1].Next)
	require.Contains(t, entries[1].Fault, "posixrules")

	const later = 23 * 24 * time.Hour
	p.Tick(later, p.Generation())
	e, _ := p.Entry(later, "step")
	require.Equal(t, "step@2027-02-01T00:00:00Z", e.Waiting)
	require.NoError(t, p.PutEntry(later, &Entry{Name: "step", Schedule: job.Schedule{Cron: "@monthly"}}))
	e, _ = p.Entry(later, "step")
	require.Zero(t, e.Fault)
}

func TestInvalidEntriesAreOnTheirPagesAndWakeNoWorker(t *testing.T) {
	p := entriesAt(t, noon, &Entry{Name: "d", Manifest: true, Fault: "bad"}, &Entry{Name: "a", Manifest: true, Fault: "bad"})
	require.Equal(t, job.MaxAhead, p.Snapshot(0).NextDue)
	for _, name := range []string{"b", "c", "e"} {
		require.NoError(t, p.PutEntry(0, &Entry{Name: name, Schedule: job.Schedule{Cron: "@hourly"}}))
	}
	require.Equal(t, time.Hour, p.Snapshot(0).NextDue)
	page := func(prefix, after string) (names string) {
		for _, e := range p.Entries(0, prefix, after, 2) {
			names += e.Name
		}
		return names
	}
	require.Equal(t, []string{"ab", "cd", "e", "d"}, []string{page("", ""), page("", "b"), page("", "d"), page("d", "")})
}
