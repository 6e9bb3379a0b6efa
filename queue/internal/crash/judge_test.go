package crash_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/queue/internal/crash"
)

// TestJudge: the judge finds each thing that must not happen, and nothing else.
func TestJudge(t *testing.T) {
	const whole = "1 stored a\n1 run a\n2 run a\n2 ran a\n2 confirmed a\n2 fenced x\n"
	for name, c := range map[string]struct{ log, breach string }{
		"all is well":                   {whole, ""},
		"a job that nobody was told of": {whole + "2 offered b\n", ""},
		"a repeated notice":             {whole + "3 confirmed a\n", ""},
		"a lost job":                    {whole + "2 stored b\n", "b was acknowledged, and never done"},
		"a job that never ended":        {whole + "2 stored b\n2 run b\n", "b was acknowledged, and never done"},
		"a run without a kill":          {"1 stored a\n1 run a\n1 run a\n1 ran a\n", "a runs twice in life 1"},
		"a run after its confirmation":  {whole + "3 run a\n", "a runs again in life 3, and was confirmed before"},
		"a confirmation of nothing":     {"1 stored a\n1 confirmed a\n1 run a\n1 ran a\n", "a is confirmed, and no worker did it"},
		"a fenced write that was done":  {whole + "2 unfenced y\n", "y was written by a writer that another had fenced"},
		"a fenced write that is there":  {whole + "3 run x\n3 ran x\n", "x runs, and its writer was fenced"},
		"a canceled job":                {whole + "2 stored b\n2 canceling b\n2 canceled b\n2 run b\n", ""},
		"a cancellation without answer": {whole + "2 stored b\n2 canceling b\n3 run b\n", ""},
		"a canceled job that is back":   {whole + "2 stored b\n2 canceling b\n2 canceled b\n3 run b\n", "b runs in life 3, and was canceled before"},
		"a failure":                     {whole + "3 failed it is on fire\n", "life 3 failed: it is on fire"},
	} {
		t.Run(name, func(t *testing.T) {
			lines, err := crash.ReadLog(strings.NewReader(c.log))
			if err != nil {
				t.Fatal(err)
			}
			breaches := crash.Judge(lines).Breaches
			if c.breach == "" && len(breaches) > 0 || c.breach != "" && (len(breaches) == 0 || !strings.Contains(breaches[0], c.breach)) {
				t.Errorf("%q, wanted %q", breaches, c.breach)
			}
		})
	}
	for _, bad := range []string{"x stored a\n", "1 stored\n", "\n", "1 run a\t7 3\n", "1 run a\tx 3 w\n", "1 run a\t7 x w\n"} {
		if _, err := crash.ReadLog(strings.NewReader(bad)); err == nil {
			t.Errorf("%q is read", bad)
		}
	}
}

// TestJudgeRestarts: a job runs again only where its worker was not back within the
// settling time, which is a second.
func TestJudgeRestarts(t *testing.T) {
	const (
		first = "1 begins -\t1000 0 \n1 loaded 0\t2000 1 \n1 back w\t3000 0 \n1 stored a\t4000 0 \n0 run a\t5000 1 w\n"
		done  = first + "0 ran a\t6000 1 w\n1 gone killed\t7000 0 \n"
		next  = done + "2 begins -\t10000 0 \n2 loaded 1\t11000 2 \n"
		again = "0 run a\t1300000 2 v\n0 ran a\t1300001 2 v\n"
	)
	for name, c := range map[string]struct {
		log, breach string
		want        crash.Restarts
	}{
		"one run":                          {next, "", crash.Restarts{Acknowledged: 1, Runs: 1}},
		"a run that ends without producer": {first + "1 gone killed\t5500 0 \n0 ran a\t6000 1 w\n", "", crash.Restarts{Acknowledged: 1, Runs: 1, Orphaned: 1}},
		"its worker is not back":           {next + again, "", crash.Restarts{Acknowledged: 1, Runs: 2, Repeated: 1, Late: 1}},
		"its worker is back too late":      {next + "2 back w\t1010000 0 \n" + again, "", crash.Restarts{Acknowledged: 1, Runs: 2, Repeated: 1, Late: 1}},
		"its worker is back in time": {
			next + "2 back w\t1009999 0 \n" + again, "runs again at v, given out in life 2, and w, which had it, was back",
			crash.Restarts{Acknowledged: 1, Runs: 2, Repeated: 1},
		},
		"nobody waits for its worker": {
			next + "0 run a\t1009999 2 v\n", "runs again at v, given out in life 2 before the settling time was over",
			crash.Restarts{Acknowledged: 1, Runs: 2, Repeated: 1},
		},
		"a run after its confirmation": {
			done + "1 confirmed a\t6500 0 \n2 begins -\t10000 0 \n2 loaded 1\t11000 2 \n" + again,
			"runs again at v, given out in life 2, and was confirmed in life 1", crash.Restarts{Acknowledged: 1, Runs: 2, Repeated: 1},
		},
		"two runs under one producer": {
			done + "0 run a\t1300000 1 v\n", "runs again at v, given out twice by one producer",
			crash.Restarts{Acknowledged: 1, Runs: 2, Repeated: 1},
		},
		"a job that never ended": {first, "was acknowledged, and never done", crash.Restarts{Acknowledged: 1, Runs: 1}},
		"a failure":              {next + "2 failed a\t12000 0 \n", "was reported as a failure", crash.Restarts{Acknowledged: 1, Runs: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			lines, err := crash.ReadLog(strings.NewReader(c.log))
			require.NoError(t, err)
			if c.breach != "" {
				c.want.Breaches = []crash.Breach{{Job: "a", What: c.breach}}
			}
			require.Equal(t, c.want, crash.JudgeRestarts(lines))
		})
	}
}

// TestStory: it has what happened to the job and, while there was a job, to its
// producers.
func TestStory(t *testing.T) {
	lines, err := crash.ReadLog(strings.NewReader(
		"1 begins -\t1 0 \n1 stored a\t2 0 \n1 stored b\t3 0 \n1 gone killed\t4 0 \n0 run a\t5 1 w\n2 begins -\t6 0 \n"))
	require.NoError(t, err)
	var told []string
	for line := range strings.Lines(crash.Story(lines, "a")) {
		_, event, _ := strings.Cut(line, "  ")
		told = append(told, strings.TrimSpace(event))
	}
	require.Equal(t, []string{"life 1  stored a", "life 1  gone killed", "life 0  run a  epoch 1 w"}, told)
}

// A kill can end a write at any byte. The part must not join the next line, where it would name a job of its own.
func TestALineThatAKillCutShortIsLeftOut(t *testing.T) {
	written := func(life int, event crash.Event) string {
		name := filepath.Join(t.TempDir(), "log")
		book, err := crash.OpenLog(name, life)
		require.NoError(t, err)
		book.Write(event, "job-85-25")
		require.NoError(t, book.Close())
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		return string(text)
	}
	cut, whole := written(85, crash.Offered), written(0, crash.Run)
	for n := range len(cut) {
		lines, err := crash.ReadLog(strings.NewReader(cut[:n] + whole + cut[:n]))
		require.NoError(t, err)
		require.Len(t, lines, 1)
		require.Equal(t, crash.Line{Event: crash.Run, Job: "job-85-25", At: lines[0].At}, lines[0])
	}
}
