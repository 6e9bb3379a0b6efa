package workpull

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/workpull/internal/core"
)

// Whatever the reasons are, a load leaves out nothing but failures.
func FuzzPagedLoad(f *testing.F) {
	for _, text := range []string{"", `]`, `"failures":[{"attempt":`, `\"}],"fate":"dropped"}`, `{"attempt":1,"failures":[{"attempt":1}]}`} {
		for _, failures := range []uint8{0, 1, 5} {
			f.Add(text, failures, true)
			f.Add(text, failures, false)
		}
	}
	f.Fuzz(func(t *testing.T, text string, failures uint8, dead bool) {
		loader := &progressLoader{dead: map[string]*messageDetails{}}
		_, _ = loader.decode("a", []byte(text)) // damaged data must cause no panic
		stored := progressValues{Attempt: 9, Interruptions: 2, Deaths: 1, RunAt: time.Unix(5, 0).UTC()}
		want := stored
		for n := range int(failures) {
			stored.Failures = append(stored.Failures, FailedAttempt{Attempt: n, Worker: "pod", Reason: text})
			if want.paged = true; !dead && n >= int(failures)-loadedPodFailures {
				want.Failures = append(want.Failures, FailedAttempt{Attempt: n, Worker: "pod"})
			}
		}
		if dead {
			stored.Fate, want.Fate = FateDead, FateDead
		}
		data, err := JobProgress{"a", stored}.MarshalJSON()
		require.NoError(t, err)
		got, err := loader.decode("a", data)
		require.NoError(t, err)
		require.Equal(t, want, *got.progress)
	})
}

// Whatever the texts are, a summary agrees with the decoded progress.
func FuzzProgressSummary(f *testing.F) {
	for _, text := range []string{"", `\`, `"}]`, `x,`, `,"time":"`, `","reason":"`, `"}],"fate":"dead"}`, "<\x00\b\n\u2028é\xff😀", `{"attempt":1,"time":"}]`} {
		f.Add(text, text, true)
		f.Add(text, "", false)
		f.Add("", text, false)
	}
	f.Fuzz(func(t *testing.T, worker, reason string, dead bool) {
		if s, ok := progressRow(reason).summary(); ok { // damaged data must cause no panic
			s.appendReason(nil)
		}
		stored := progressValues{Attempt: 19, Deaths: 1, RunAt: time.Unix(5, 0).UTC(), Failures: []FailedAttempt{
			{Attempt: 1, Worker: reason, Reason: worker}, {Attempt: 2, Worker: worker, Time: time.Unix(7, 8).UTC(), Reason: reason},
		}}
		if dead {
			stored.Fate = FateDead
		}
		data, err := JobProgress{"a", stored}.MarshalJSON()
		require.NoError(t, err)
		decoded, err := progressRow(data).decode()
		require.NoError(t, err)
		s, ok := progressRow(data).summary()
		require.True(t, ok)
		require.Equal(t, rowSummary{attempt: 19, dead: dead, failed: decoded.Failures[1].Time, reason: s.reason}, s)
		plain, ok := s.appendReason(nil)
		require.True(t, ok)
		require.Equal(t, decoded.Failures[1].Reason, string(plain))
	})
}

func TestARepeatedSaveAddsNoFailureTwice(t *testing.T) {
	c := clock{time.Now()}
	first, second := core.Failure{Attempt: 1, Worker: "a", At: 1, Reason: "gone"}, core.Failure{Attempt: 2, Worker: "b", At: 2, Reason: "no"}
	held := []core.Failure{{Attempt: 1, At: 1, Reason: "out of memory"}, {Attempt: 1, At: 0, Reason: "a crash without a charge"}, second}
	stored := c.joinFailures(nil, []core.Failure{first, {Attempt: 2, Worker: "a", Reason: "not charged"}})
	first.Reason = "out of memory"
	for range 2 {
		stored = c.joinFailures(stored, held)
		require.Equal(t, core.DescribeFailures(c.origin, []core.Failure{first, second}), stored)
	}
}
