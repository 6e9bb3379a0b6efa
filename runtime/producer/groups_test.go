package producer

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer/internal/intake"
	"github.com/workpull/operator/workpull"
)

const groupHeader = "Workpull-Group"

// groupLines returns the lines of the jobs <group>-<from> to <group>-<to>.
func groupLines(group string, from, to int) string {
	return strings.ReplaceAll(jobLines(from, to), `"id":"job`, fmt.Sprintf(`"group":%q,"id":"%[1]s`, group))
}

// loneLines returns a line for each of the groups from one number to another.
func loneLines(from, to int) string { return strings.ReplaceAll(jobLines(from, to), `"id"`, `"group"`) }

func acceptedThenFull(accepted, refused int) []int {
	return append(slices.Repeat([]int{202}, accepted), slices.Repeat([]int{429}, refused)...)
}

func TestGroupNames(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	_, r := ready(t, set)
	for _, bad := range []string{"", strings.Repeat("x", 129), strings.Repeat("ü", 65), "a\tb", "a\u009bb", "a\u202eb", "m\xfcller"} {
		a := r.call(t, "POST", "/v1/jobs", "x", groupHeader, bad)
		require.Equal(t, 400, a.code, bad)
		require.Contains(t, a.problem(t).Wanted, "1 to 128 bytes")
	}
	require.Equal(t, 400, r.call(t, "POST", "/v1/jobs", "x", groupHeader, "a", groupHeader, "a").code)
	for _, bad := range []string{`""`, `" "`, `"a\u001bb"`, `"\ud800"`, "\"m\xfcller\"", `true`, `{"a":1}`, `["a"]`, `"a","group":"a"`} {
		require.Equal(t, []int{400}, r.batch(t, `{"text":"x","group":`+bad+"}").statuses(), bad)
	}

	longest := strings.Repeat("<", 128) // JSON has six bytes for each
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=longest", "x", groupHeader, longest, "Workpull-Timeout", "167h59m59.999999999s",
		"Workpull-Run-At", "1h", "Workpull-Deadline", "2h", "Workpull-Max-Attempts", "1000", "Workpull-Priority", "normal").code)
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=header", "x", groupHeader, "müller").code)
	require.Equal(t, 200, r.batch(t, `{"id":"line","text":"x","group":" m\u00fcller "}
		{"id":"number","text":"x","group":12345678901234567890}
		{"id":"none","text":"x","group":null}`).code)
	require.NoError(t, r.stop())

	_, r = ready(t, set)
	for id, want := range map[string]any{"longest": longest, "header": "müller", "line": "müller", "number": "12345678901234567890", "none": nil} {
		require.Equal(t, want, r.answers(t, 200, "GET", "/v1/jobs/"+id, "").fields(t)["group"], id)
	}
	r.until(t, "the groups of waiting jobs are counted", func(s Status) bool { return s.Groups == 2 })
}

func TestABacklogThatOneGroupHasFilledTakesOtherGroups(t *testing.T) {
	t.Parallel()
	for _, set := range []map[string]string{{}, embedded(t)} {
		set[podenv.MaxPending] = "50"
		_, r := ready(t, set)
		require.Equal(t, acceptedThenFull(50, 2), r.batch(t, groupLines("a", 1, 52)).statuses())
		require.Equal(t, 429, r.call(t, "POST", "/v1/jobs", "x", groupHeader, "a").code)
		for _, want := range acceptedThenFull(5, 1) {
			require.Equal(t, want, r.call(t, "POST", "/v1/jobs", "x", groupHeader, "b").code)
		}
		require.Equal(t, 202, r.call(t, "POST", "/v1/jobs", "x").code)
		require.Equal(t, acceptedThenFull(4, 2), r.batch(t, jobLines(1, 6)).statuses())
		mixed := r.batch(t, groupLines("a", 51, 350)+groupLines("c", 1, 7)).statuses()
		require.Equal(t, acceptedThenFull(0, 300), mixed[:300])
		require.Equal(t, acceptedThenFull(5, 2), mixed[300:], "a refused line stops only its own group")
	}
}

func TestSmallGroupsStopAtMaxPending(t *testing.T) {
	t.Parallel()
	_, r := ready(t, map[string]string{podenv.MaxPending: "50"})
	require.Equal(t, acceptedThenFull(50, 10), r.batch(t, loneLines(1, 60)).statuses())
	require.Equal(t, 429, r.call(t, "POST", "/v1/jobs", "x").code)
}

func TestANewGroupBeyondTheLimitGets429(t *testing.T) {
	t.Parallel()
	_, r := ready(t, map[string]string{podenv.MaxPending: "200000"})
	for n := 0; n < workpull.MaxGroups; n += maxBatchLines {
		require.Equal(t, 200, r.batch(t, loneLines(n+1, n+maxBatchLines)).code)
	}
	r.until(t, "all groups are counted", func(s Status) bool { return s.Groups == workpull.MaxGroups })
	b := r.batch(t, groupLines("new", 1, 1)+loneLines(1, 1)+jobLines(1, 1))
	require.Equal(t, []int{429, 202, 202}, b.statuses())
	require.Contains(t, b.lines[0].Error, "100000 groups")
}

func TestABatchWaitsForTheRoomOfItsOwnGroup(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxPending: "20", podenv.Backoff: "1h", podenv.BackoffMax: "1h"})
	spawnHandler(t, p, &handler{reject: true})
	require.Equal(t, 200, r.batch(t, groupLines("a", 1, 20)).code)
	r.until(t, "a has filled the backlog", func(s Status) bool { return s.Delayed == 20 })
	file := groupLines("b", 1, 30)
	connection := r.beginBatch(t, len(file), file)
	for n := 1; n <= 30; n++ { // a line that overtook another would use up the room
		await.True(t, "the next job of b", func() bool { return r.call(t, "POST", fmt.Sprintf("/v1/jobs/b-%d/cancel", n), "").code < 300 })
	}
	require.Equal(t, intake.BatchTotals{Accepted: 30}, endBatch(t, connection, "").totals)
}

func TestBatchesThatWaitForRoomGiveWayToAnUrgentOne(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxPending: "20"})
	require.Equal(t, 200, r.batch(t, jobLines(1, 20)).code)
	slow := &slowInspection{Controller: p.endpoint} // so batches wait without a worker
	useController(p, slow)
	for n := 1; n <= maxBatches; n++ {
		file := jobLines(100*n, 100*n+9)
		defer r.beginBatch(t, len(file), file).Close()
	}
	await.True(t, "all wait for room", func() bool { return slow.calls.Load() >= maxBatches })
	file := groupLines("b", 1, 1) + `{"text":"x","priority":"high"}`
	connection := r.beginBatch(t, len(file), file)
	require.Equal(t, []int{202, 202}, endBatch(t, connection, "").statuses())
}
