package main

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/dev"
)

// The producer forgets each finished id at its restart, so only the plug-in's record keeps those jobs from running twice.
func TestACutSubmitContinuesWithoutAJobTwice(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "intake: {maxPending: 1200, maxJobBytes: 100}, delivery: {deduplicationWindow: 0s}", "replicas: 1, suspend: true")
	p.write("same.csv", "to,text\n"+strings.Repeat("ann,hello\n", 1499)+"ann,"+strings.Repeat("x", 100)+"\n")
	const line = "kubectl workpull submit jobs -f same.csv --url $URL"

	var out bytes.Buffer
	cut := p.shell(line)
	cut.Stdout = &out
	report, err := cut.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, cut.Start())
	for notes := bufio.NewScanner(report); notes.Text() != "Waiting for room in the backlog of jobs."; {
		require.True(t, notes.Scan())
	}
	require.NoError(t, cut.Process.Signal(os.Interrupt))
	rest, err := io.ReadAll(report)
	require.NoError(t, err)
	require.ErrorContains(t, cut.Wait(), "exit status 130")
	require.Contains(t, string(rest), "run the same command to continue")
	require.Regexp(t, "^  line 1501  1500-\\w+  413  .*\n1200 accepted, 1 refused, 299 left\n$", out.String())

	p.do("resume jobs")
	p.awaitJobs(dev.Jobs{Done: 1200})
	p.restartProducer()
	records := filepath.Join(p.command.Dir, ".workpull", "jobs", "kubectl-workpull", "*")
	_, notes := p.paste(1, "touch -t 202601010000 "+records+"; "+line)
	require.Contains(t, notes, "after 1200 of 1500: add --continue")
	text, notes := p.paste(1, line+" --continue --wait")
	require.Regexp(t, `^  line 1501  1500-\w+  413  .*\n1499 accepted, 1 refused\n1499 done in \w+\n$`, text)
	require.Contains(t, notes, "1200 of them were accepted in an earlier run")
	runs := p.runs()
	require.Len(t, runs, 1499)
	for id, n := range runs {
		require.Equal(t, 1, n, id)
	}
	left, err := filepath.Glob(records)
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestOneJobKeepsItsBytes(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 0")
	p.write("image", "\xff\x00\r\n")
	require.Equal(t, `{"id":"a"}`+"\n"+`{"jobs":1,"accepted":1,"refused":0}`+"\n", p.do("submit jobs -d @image --id a -o json"))
	require.Equal(t, "a is known already, so there is no new job\n", p.do("submit jobs -d @- --id a <image"))
	p.do("explain jobs a --body >copy")
	p.paste(0, "cmp image copy")
	require.NotEqual(t, p.do("submit jobs -d hello"), p.do("submit jobs -d hello"))

	for payload, want := range map[string]string{` {"a":1}`: "application/json", "17": "text/plain; charset=utf-8", "{a": "text/plain; charset=utf-8", "\xff": "application/octet-stream"} {
		require.Equal(t, want, mediaTypeOf([]byte(payload)), payload)
	}
}

// BenchmarkSubmit submits a CSV file to an embedded queue without workers, and reports the plug-in's peak resident memory.
func BenchmarkSubmit(b *testing.B) {
	for _, rows := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint(rows, " rows"), func(b *testing.B) {
			p := startMailers(b, "intake: {maxPending: 1000000}", "replicas: 0")
			// Another process writes the file, because the peak memory of a child begins at that of its parent.
			p.paste(0, fmt.Sprintf(`{ echo order,to,subject; seq %d | sed 's/.*/&,user&@example.com,Your order & is on its way/'; } >mails.csv`, rows))
			for n := 0; b.Loop(); n++ {
				require.Zero(b, n, "the backlog has room for one run: use -benchtime 1x")
				command := p.shell("kubectl workpull submit jobs -f mails.csv --id order --url $URL")
				out, err := command.Output()
				require.NoError(b, err)
				require.Equal(b, fmt.Sprint(rows, " accepted\n"), string(out))
				peak := float64(command.ProcessState.SysUsage().(*syscall.Rusage).Maxrss) / 1024
				if runtime.GOOS == "darwin" { // it counts bytes
					peak /= 1024
				}
				b.ReportMetric(peak, "MiB")
			}
		})
	}
}
