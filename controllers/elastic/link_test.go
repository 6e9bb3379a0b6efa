package elastic

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/runtime/control"
)

// listening is a link to a producer that a test speaks for. It counts how often the Producer is
// to be reconciled.
type listening struct {
	link
	changes int
	done    uint64 // jobs of each pod
}

func newListening(start time.Time) *listening {
	l := &listening{}
	l.clock = clock.RealClock{}
	l.heard, l.connection, l.expiry = start, &connection{}, time.NewTimer(0)
	l.changed = func(time.Duration) { l.changes++ }
	l.jobsChanged = func(time.Duration) {}
	return l
}

// says has the producer say which pods have a job; all others are idle.
func (l *listening) says(at time.Time, busy ...string) {
	s := &control.Snapshot{}
	for _, pod := range []string{"a", "b"} {
		held := 0
		for _, name := range busy {
			if name == pod {
				held = 1
			}
		}
		s.Workers = append(s.Workers, control.Worker{Identity: pod + "/boot/0", InFlight: held, Done: l.done})
	}
	l.hear(nil, control.View{Snapshot: s, Heard: at})
}

func podsNamed(names ...string) []*corev1.Pod {
	var pods []*corev1.Pod
	for _, name := range names {
		pods = append(pods, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: types.UID(name)}})
	}
	return pods
}

func TestPoolsGoByWhatTheyWereToldOf(t *testing.T) {
	start := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	l := newListening(start)
	require.Zero(t, l.report(""))

	l.says(start.Add(time.Second), "a")
	require.Equal(t, 1, l.changes)
	require.Zero(t, l.report(""), "no pool was told")
	before, after, _ := l.publish(start.Add(2 * time.Second))
	require.Equal(t, after, l.report(""))
	require.Equal(t, map[types.UID]Activity{"a": Busy, "b": Idle}, after.Pods)
	require.True(t, after.differs(before, podsNamed("a")))

	l.says(start.Add(3*time.Second), "a")
	require.Equal(t, 1, l.changes, "nothing is new")
	l.says(start.Add(3*time.Second+1), "b")
	require.Equal(t, 2, l.changes)
	require.Equal(t, after, l.report(""))
	before, after, _ = l.publish(start.Add(4 * time.Second))
	require.True(t, after.differs(before, podsNamed("a", "b")), "as many are busy, but others")
	require.False(t, after.differs(before, podsNamed("c")), "another pool's")
}

func TestSilentProducerIsHeardAgain(t *testing.T) {
	start := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	l := newListening(start)
	l.says(start.Add(time.Second))
	_, known, _ := l.publish(start.Add(time.Second))
	require.False(t, known.Silent)

	late := start.Add(time.Second + control.StaleAfter)
	before, silent, trouble := l.publish(late)
	require.True(t, silent.Silent)
	require.ErrorIs(t, trouble, errNoAnswer)
	require.True(t, silent.differs(before, podsNamed("a")))

	l.says(late.Add(-1)) // it was on its way
	require.Equal(t, 2, l.changes, "the same answer is news after silence")
	before, known, _ = l.publish(late)
	require.False(t, known.Silent)
	require.True(t, known.differs(before, podsNamed("a")))
}

// Workers register with a new controller one after the other, whether it is in another pod or not.
func TestReportsAreCompleteOnceWorkersHadTimeToRegister(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	l := newListening(now)
	publish := func() bool {
		_, report, _ := l.publish(now)
		return report.Complete
	}
	answer := func(session uint64, pass time.Duration) {
		now = now.Add(pass)
		s := &control.Snapshot{Producer: report.Producer{Session: session}}
		l.hear(nil, control.View{Snapshot: s, Heard: now})
	}
	require.False(t, publish())
	for _, session := range []uint64{1, 2} {
		answer(session, time.Second)
		require.False(t, publish())
		before := l.changes
		answer(session, control.StaleAfter-1)
		require.Equal(t, before, l.changes)
		require.False(t, publish())
		answer(session, 1)
		require.Equal(t, before+1, l.changes, "pools are told")
		require.True(t, publish())
	}
}

// Short jobs change the number each second. Pools see it when they look, and are not woken for it.
func TestReportHasTheJobsOfTheLastAnswer(t *testing.T) {
	start := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	l := newListening(start)
	l.says(start.Add(time.Second), "a")
	_, _, _ = l.publish(start.Add(time.Second))
	l.done = 5
	l.says(start.Add(2*time.Second), "a")
	require.Equal(t, 1, l.changes)
	require.Equal(t, uint64(5), l.report("").Done["a"])
}

func TestOnlyTheFirstJobAtZeroWorkersSkipsThePause(t *testing.T) {
	at := time.Now()
	l := newListening(at)
	l.scales, l.attended = true, at.Add(time.Hour) // so that the pause has not passed on a slow machine
	var atOnce []bool
	l.changed = func(pause time.Duration) { atOnce = append(atOnce, pause == 0) }
	for _, waiting := range []int{0, 1, 2, 0, 1} {
		at = at.Add(time.Millisecond)
		l.hear(nil, control.View{Snapshot: &control.Snapshot{Producer: report.Producer{Waiting: waiting}}, Heard: at})
	}
	require.Equal(t, []bool{false, true, false, false, true}, atOnce)
}
