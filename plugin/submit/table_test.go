package submit

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/jobfile"
)

// tableOf returns the table of an input whose jobs have ended in reverse order. A job without a given result returns its number.
func tableOf(t *testing.T, path, input string, o jobfile.Options, results ...job.Result) *Table {
	t.Helper()
	table, err := NewTable(path)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, table.Close()) })
	o.CopyRow = table.Add
	if o.Format == "" && !strings.HasPrefix(input, "{") {
		o.HeaderLine = max(1, o.HeaderLine)
	}
	r, err := jobfile.NewReader(strings.NewReader(input), o)
	require.NoError(t, err)
	s, err := NewSpool(r.Next, Naming{})
	require.NoError(t, err)
	defer s.Close()
	require.NoError(t, table.Complete(r.Shape()))
	jobs, err := s.First(s.Jobs)
	require.NoError(t, err)
	journal, err := OpenResults(JournalOf(path), s, nil)
	require.NoError(t, err)
	for i, j := range slices.Backward(jobs) {
		result := job.Result{Body: fmt.Append(nil, "r", i+1)}
		if i < len(results) {
			result = results[i]
		}
		require.NoError(t, journal.add(End{Row: i + 1, ID: j.ID, State: "ok"}, inputOf(j), result))
	}
	require.NoError(t, journal.Close())
	return table
}

func content(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(text)
}

func textOfTable(t *testing.T, table *Table) string {
	t.Helper()
	_, err := table.Write(t.Context())
	require.NoError(t, err)
	return content(t, table.path)
}

func TestATableHasTheRowsOfItsInput(t *testing.T) {
	const added = ",state,result,reason\n"
	for name, c := range map[string]struct {
		input string
		o     jobfile.Options
		want  string
	}{
		"an empty row": {"name,city\nann,Rome\n,\nbob,Oslo\ncy,Lima\n,\n", jobfile.Options{},
			"name,city" + added + "ann,Rome,ok,r1,\n,,,,\nbob,Oslo,ok,r2,\ncy,Lima,ok,r3,\n,,,,\n"},
		"an empty row as a job": {"a,b\n,\nx,y\n", jobfile.Options{KeepEmptyRows: true}, "a,b" + added + ",,ok,r1,\nx,y,ok,r2,\n"},
		"blank lines": {"a,b\n\n\"x\n\ny\",\"z\n\"\n\n  \nv,w\n\n", jobfile.Options{},
			"a,b" + added + "\n\"x\n\ny\",\"z\n\",ok,r1,\n\n\nv,w,ok,r2,\n"},
		"text as it is":         {" a ,b\n 007 ,NA\n\"x\"\"y\",\"1\r2\"\n", jobfile.Options{Trim: true}, " a ,b" + added + " 007 ,NA,ok,r1,\n\"x\"\"y\",\"1\r2\",ok,r2,\n"},
		"a title and margins":   {"Orders,,,\n,,,\na,b,,\nx,y\nv,w,,\n", jobfile.Options{HeaderLine: 3}, "a,b,," + added + "x,y,,,ok,r1,\nv,w,,,ok,r2,\n"},
		"rows end with a comma": {"a,b\nx,y,\n", jobfile.Options{}, "a,b" + added + "x,y,ok,r1,\n"},
		"the row names of R":    {"\"a\" \"b\"\n\"1\" \"x\" 2\n", jobfile.Options{}, ",a,b" + added + "1,x,2,ok,r1,\n"},
		"German Excel":          {"\ufeffa;b\r\nZoë;-1,5\r\n", jobfile.Options{}, "\ufeffa;b;state;result;reason\r\nZoë;\"-1,5\";ok;r1;\r\n"},
		"another encoding":      {"a\tb\nZo\xeb\t27\"\n", jobfile.Options{Encoding: "windows-1252"}, "\ufeffa,b" + added + "Zoë,\"27\"\"\",ok,r1,\n"},
		"taken names":           {"State,job_state,result\nTX,x,y\n", jobfile.Options{}, "State,job_state,result,job_job_state,job_result,reason\nTX,x,y,ok,r1,\n"},
		"a formula as a name":   {"=a,b\n@x,y\n", jobfile.Options{}, "'=a,b" + added + "'@x,y,ok,r1,\n"},
		"JSON": {`{"b":1.50,"a":"x\u0000"} {"c":{"d":[1]},"a":null} 7`, jobfile.Options{},
			"b,a,c,payload" + added + "1.50,x\ufffd,,,ok,r1,\n,,\"{\"\"d\"\":[1]}\",,ok,r2,\n,,,7,ok,r3,\n"},
		"batch lines": {`{"id":"k","json":2}`, jobfile.Options{}, "id,json" + added + "k,2,ok,r1,\n"},
		"lines":       {"a cat\n\n-rf\n", jobfile.Options{Format: "lines"}, "payload" + added + "a cat,ok,r1,\n\n'-rf,ok,r2,\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			require.Equal(t, c.want, textOfTable(t, tableOf(t, filepath.Join(t.TempDir(), "out.csv"), c.input, c.o)))
		})
	}
}

func TestAResultIsOneCellOfText(t *testing.T) {
	var results []job.Result
	input, want := "a;b\n", "a\tb\tstate\tresult\treason\n"
	for _, c := range []struct{ kind, body, want string }{
		{"application/json", `{"n": 12345678901234567890}`, `"{""n"":12345678901234567890}"`},
		{"application/json", `"=1+1"`, "'=1+1"},
		{"application/json", "null", ""},
		{"", "", ""},
		{"image/png; x=y", "\x89PNG", `"data:image/png;base64,iVBORw=="`},
		{"", "-5", "-5"}, {"", "+4915112345", "+4915112345"}, {"", "-1.5e-3", "-1.5e-3"}, {"", "-.5%", "-.5%"},
		{"", "-2+3", "'-2+3"}, {"", "+A1", "'+A1"}, {"", "@SUM(A1)", "'@SUM(A1)"}, {"", " =1", "' =1"}, {"", "＝1", "'＝1"},
		{"", "\tx", "\"'\tx\""}, {"", "\rx", "\"'\rx\""}, {"", "\n=1", "\"'\n=1\""}, {"", "-1\n=1", "\"'-1\n=1\""},
		{"", "a;=1", `"a;=1"`}, {"", "a=1", "a=1"},
	} {
		results = append(results, job.Result{ContentType: c.kind, Body: []byte(c.body)})
		input, want = input+"x;y\n", want+"x\ty\tok\t"+c.want+"\t\n"
	}
	require.Equal(t, want, textOfTable(t, tableOf(t, filepath.Join(t.TempDir(), "out.TSV"), input, jobfile.Options{}, results...)))
}

func TestATableReplacesOnlyItself(t *testing.T) {
	path := filepath.Join(t.TempDir(), "out.csv")
	table := tableOf(t, path, "a,b\nx,y\n", jobfile.Options{})
	refused := func(text, want string) {
		t.Helper()
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		_, err := NewTable(path)
		require.ErrorContains(t, err, want)
		_, err = table.Write(t.Context())
		require.ErrorContains(t, err, want)
		require.Equal(t, text, content(t, path))
	}
	refused("a,b,state,result,reason\n", "not known as a table of this command")

	require.NoError(t, os.Truncate(path, 0))
	require.NoError(t, os.WriteFile(hiddenBeside(path, "draft"), []byte("of a killed run"), 0o600))
	whole := textOfTable(t, table)
	require.Equal(t, whole, textOfTable(t, table))
	info, err := os.Stat(path)
	require.NoError(t, err)
	require.EqualValues(t, 0o600, info.Mode().Perm())

	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = table.Write(interrupted)
	require.ErrorIs(t, err, context.Canceled)
	require.Equal(t, whole, content(t, path))

	refused(whole+"a note\n", "has changed since")
	require.NoFileExists(t, hiddenBeside(path, "draft"))
}

func TestJSONWithTooManyFieldsMakesNoTable(t *testing.T) {
	var input strings.Builder
	for i := range 20 {
		fmt.Fprintf(&input, `{"%d%s":1}`+"\n", i, strings.Repeat("x", 64<<10))
	}
	r, err := jobfile.NewReader(strings.NewReader(input.String()), jobfile.Options{CopyRow: func(jobfile.Row) {}})
	require.NoError(t, err)
	_, err = NewSpool(r.Next, Naming{})
	require.ErrorContains(t, err, "line 16: the objects have more than")
}

func TestAFileOfResultsNeverHasTwoLinesForARow(t *testing.T) {
	s, jobs := spoolOf(t, "id,to\n1,ann\n2,bob\n3,cy\n", jobfile.Options{ID: "id"}, Naming{})
	path := filepath.Join(t.TempDir(), "out")
	line := func(row int, state job.State) string {
		return fmt.Sprintf(`{"row":%d,"id":"%[1]d","state":%q,"input":%q}`+"\n", row, state, inputOf(jobs[row-1]))
	}
	edited := strings.ReplaceAll(line(2, job.Confirmed), ",", ", ")
	before := line(1, job.Dead) + edited + line(1, job.Dead)
	require.NoError(t, os.WriteFile(path, []byte(before), 0o600))
	r, err := OpenResults(path, s, func(End) {})
	require.NoError(t, err)
	for _, row := range []int{1, 3} {
		require.NoError(t, r.add(End{Row: row, ID: fmt.Sprint(row), State: job.Confirmed}, inputOf(jobs[row-1]), job.Result{}))
	}
	require.Equal(t, before+line(3, job.Confirmed), content(t, path), "as a killed run leaves it")
	require.NoError(t, r.Close())
	require.Equal(t, edited+line(3, job.Confirmed)+line(1, job.Confirmed), content(t, path))
}
