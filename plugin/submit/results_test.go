package submit

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/jobfile"
)

func spoolOf(t testing.TB, file string, o jobfile.Options, naming Naming) (*Spool, []jobfile.Job) {
	t.Helper()
	r, err := jobfile.NewReader(strings.NewReader(file), o)
	require.NoError(t, err)
	s, err := NewSpool(r.Next, naming)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, s.Close()) })
	jobs, err := s.First(s.Jobs)
	require.NoError(t, err)
	return s, jobs
}

func TestStableIDsOutliveAnEdit(t *testing.T) {
	ids := func(rows string, naming Naming) (all []string) {
		_, jobs := spoolOf(t, "id,to\n"+rows, jobfile.Options{}, naming)
		for _, j := range jobs {
			all = append(all, j.ID)
		}
		return all
	}
	before := ids("1,ann\n2,bob\n2,bob\n", Naming{Stable: true})
	require.NotEqual(t, before[1], before[2])
	require.Equal(t, before[1:], ids("2,bob\n2,bob\n", Naming{Stable: true}))
	require.Equal(t, []string{"1-09583ad73add"}, ids("1,ann\n", Naming{}), "as in earlier releases")
}

// reopen gives a file this content, opens it, and returns its rows and its content afterwards.
func reopen(t *testing.T, s *Spool, path, content string) (rows int, after string, _ error) {
	t.Helper()
	require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
	r, failure := OpenResults(path, s, func(End) { rows++ })
	if failure == nil {
		require.NoError(t, r.file.Close())
	}
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return rows, string(text), failure
}

// written returns the line for a result of the first job.
func written(t *testing.T, s *Spool, j jobfile.Job, result job.Result) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "out")
	r, err := OpenResults(path, s, nil)
	require.NoError(t, err)
	require.NoError(t, r.add(End{Row: 1, ID: j.ID, State: job.Confirmed}, inputOf(j), result))
	require.NoError(t, r.file.Close())
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	rows, _, err := reopen(t, s, path, string(text))
	require.NoError(t, err)
	require.Equal(t, 1, rows)
	return string(text)
}

func TestEachResultIsOneLineOfJSON(t *testing.T) {
	s, jobs := spoolOf(t, "id,to\n7,ann\n", jobfile.Options{ID: "id"}, Naming{})
	deep := strings.Repeat("[", 10_000) + strings.Repeat("]", 10_000)
	for _, c := range []struct{ kind, body, want string }{
		{"application/json", "{\n\"n\": 12345678901234567890}\n", `"result":{"n":12345678901234567890},`},
		{"application/ld+json; charset=utf-8", "null", `"result":null,`},
		{"application/octet-stream", "[1]\n", `"result":[1],`},
		{"application/octet-stream", "42\n", `"result":"42\n",`},
		{"text/plain", "[1]", `"result":"[1]",`},
		{"application/json", "{cut", `"result":"{cut",`},
		{"application/json", deep, `"result":"` + deep + `",`},
		{"application/json", "\"é<\u0085\u2028\u202e\"", `"result":"é<\u0085\u2028\u202e",`},
		{"application/json", "\"\xff\"", `"base64":"Iv8i",`},
	} {
		want := fmt.Sprintf(`{"row":1,"id":"7","state":"confirmed",%s"contentType":%q,"input":%q}`+"\n", c.want, c.kind, inputOf(jobs[0]))
		require.Equal(t, want, written(t, s, jobs[0], job.Result{ContentType: c.kind, Body: []byte(c.body)}))
	}
}

func TestOnlyTheResultsOfTheSameInputAreContinued(t *testing.T) {
	s, jobs := spoolOf(t, "id,to\n7,ann\n", jobfile.Options{ID: "id"}, Naming{})
	line, path := written(t, s, jobs[0], job.Result{Body: []byte("é")}), filepath.Join(t.TempDir(), "out")
	for cut := range len(line) - 1 {
		rows, after, err := reopen(t, s, path, line[:cut])
		require.NoError(t, err, line[:cut])
		require.Zero(t, rows)
		require.Empty(t, after)
	}
	for _, content := range []string{strings.TrimSpace(line), line + `{"row":12`} {
		rows, after, err := reopen(t, s, path, content)
		require.NoError(t, err)
		require.Equal(t, 1, rows)
		require.Equal(t, line, after)
	}
	other, otherJobs := spoolOf(t, "id,to\n7,bob\n", jobfile.Options{ID: "id"}, Naming{})
	for _, content := range []string{
		"id,to\n7,ann\n", "notes", `{"row":1}`, `{"row":1,"x`, `{"row":1,"id":"7","state":"confirmed"}`, line + "notes", "{\"row\":1\n" + line,
		strings.Replace(line, `"row":1`, `"row":2`, 1), written(t, other, otherJobs[0], job.Result{}) + `{"row"`,
	} {
		_, after, err := reopen(t, s, path, content)
		require.ErrorContains(t, err, "another name after --results", content)
		require.Equal(t, content, after)
	}
}

func FuzzResultsLoseAtMostATornLine(f *testing.F) {
	s, jobs := spoolOf(f, "id,to\n7,ann\n", jobfile.Options{ID: "id"}, Naming{})
	f.Add(`{"row":1,"id":"7","state":"dead","input":"` + inputOf(jobs[0]) + "\"}\n{\"row\":")
	f.Fuzz(func(t *testing.T, content string) {
		_, after, err := reopen(t, s, filepath.Join(t.TempDir(), "out"), content)
		require.True(t, after == content || err == nil && strings.HasPrefix(after, content[:strings.LastIndexByte(content, '\n')+1]))
	})
}

func TestThePaceFitsWhatTheProducerKeeps(t *testing.T) {
	fits := func(p *pace, size int) {
		t.Helper()
		require.Positive(t, p.window())
		require.LessOrEqual(t, 2*p.window()*(size+resultOverhead)+spareBytes, memoryBytes)
		require.LessOrEqual(t, p.fetches()*size, fetchBytes)
	}
	for _, size := range []int{1, usualBytes, 1 << 20, job.MaxResultBytes} {
		p := newPace(Keeping{InMemory: true, MaxBytes: job.MaxResultBytes})
		fits(&p, job.MaxResultBytes)
		for range 20 {
			p.noteResult(1, 0)
		}
		require.Greater(t, p.window(), 100, "small results")
		require.Equal(t, mostFetches, p.fetches())
		p.noteResult(size, 0)
		fits(&p, size)
	}

	p := newPace(Keeping{Retention: time.Minute})
	for range 1000 {
		p.noteResult(1, 100*time.Millisecond)
	}
	require.Less(t, time.Duration(p.window())*100*time.Millisecond, time.Minute/2, "a slow link")

	now := time.Now()
	slow := p.watch(watch{left: now.Add(-time.Hour)}, &job.Info{State: job.Running}, now)
	require.False(t, p.due(slow, false, mostOpen, now.Add(time.Second)))
	require.True(t, p.due(slow, true, mostOpen, now.Add(time.Minute/2)), "before its result can expire")
	p.noteResult(spareBytes, 0)
	require.True(t, p.due(slow, false, mostOpen, now), "before other results can evict its own")
}
