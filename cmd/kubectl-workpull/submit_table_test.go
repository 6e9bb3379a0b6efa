package main

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/dev"
	"github.com/workpull/operator/plugin/jobfile"
)

func TestATableOutlivesAKillAndGetsRedrivenRows(t *testing.T) {
	t.Parallel()
	p := startMailers(t, keepResults, "replicas: 1, suspend: true")
	const input = "id,q,error\nann,Rome,\n,,\nbob,=1+1,no mail\ncy,Lima,\n"
	const submit = "kubectl workpull submit jobs -f in.csv --id id --header model=! --url $URL --results "
	file := func(name string) string { return strings.Join(p.lines(name), "") }
	p.write("in.csv", input)
	p.write("mine.csv", input)
	for name, want := range map[string]string{"./in.csv": "which is the input", "mine.csv": "is not known as a table", "out.xlsx": "such as out.csv"} {
		_, report := p.paste(1, submit+name)
		require.Contains(t, report, want)
	}
	require.Equal(t, input+input, file("in.csv")+file("mine.csv"))

	killed := p.shell(submit + "out.csv")
	require.NoError(t, killed.Start())
	p.awaitJobs(dev.Jobs{Waiting: 3})
	p.await("the notes of the jobs", func() error { return p.shell("test -s .out.csv.jsonl.ledger").Run() })
	require.NoError(t, killed.Process.Signal(syscall.SIGKILL))
	require.Error(t, killed.Wait())
	require.Empty(t, file("out.csv"))
	p.do("resume jobs")
	const above, below = "id,q,error,state,result,reason\nann,Rome,,confirmed,Rome!,\n,,,,,\n", "cy,Lima,,confirmed,Lima!,\n"
	for _, name := range []string{"out.csv", "out.jsonl", "out.csv"} {
		out, _ := p.paste(1, submit+name)
		require.Regexp(t, `2 done in \w+, 1 dead\n$`, out)
	}
	require.Equal(t, above+"bob,'=1+1,no mail,dead,,no mail\n"+below, file("out.csv"))

	// Days later, the producer has restarted, and the notes that show the jobs' headers are gone.
	p.restartProducer()
	require.NoError(t, os.RemoveAll(filepath.Join(p.command.Dir, ".workpull", "jobs", "kubectl-workpull")))
	p.write("repaired", "")
	p.do("redrive jobs --state dead")
	for _, name := range []string{"out.csv", "out.jsonl", "out.jsonl"} {
		out, _ := p.paste(0, submit+name)
		require.Regexp(t, `^3 done in \w+\n$`, out)
	}
	require.Equal(t, above+"bob,'=1+1,no mail,confirmed,'=1+1!,\n"+below, file("out.csv"))
	require.Len(t, p.lines("out.jsonl"), 3)
	require.Contains(t, file("out.jsonl"), `{"row":2,"id":"bob","inputRow":3,"state":"confirmed","result":"=1+1!",`)
	require.Equal(t, map[string]int{"ann": 1, "bob": 2, "cy": 1}, p.runs())
}

func TestADeadRowNeverGetsTheResultOfOtherWork(t *testing.T) {
	t.Parallel()
	p := startWithQueue(t, "memory", keepResults, "replicas: 1")
	const submit = "kubectl workpull submit jobs -f in.csv --id id --results out.jsonl --url $URL"
	p.write("in.csv", "id,q,error\nann,Rome,no mail\nbob,Oslo,no mail\n")
	p.paste(1, submit)
	dead := p.lines("out.jsonl")
	p.restartProducer()
	p.do(`submit jobs --id ann -d '{"q":"Paris"}'`)
	out, report := p.paste(1, submit)
	require.Regexp(t, `^0 done in \w+, 2 dead\n$`, out)
	require.Regexp(t, "(?s)line 3  bob: .*no longer knows the job, which may have run.*ann: .*another body.*stays dead.*new --id-prefix", report)
	require.NotRegexp(t, "After you redrive|Collect", report)
	require.Equal(t, dead, p.lines("out.jsonl"))
	require.Equal(t, 1, p.runs()["bob"])
}

func TestATableKeepsItsResultsAndGetsCorrectedRows(t *testing.T) {
	t.Parallel()
	p := startMailers(t, keepResults, "replicas: 1")
	const submit = "kubectl workpull submit jobs -f in.csv --header-line 1 --url $URL --results "
	file := func(name string) string { return strings.Join(p.lines(name), "") }
	check := func(status int, line, want string) string {
		t.Helper()
		_, report := p.paste(status, line)
		require.Regexp(t, "(?s)"+want, report, line)
		return report
	}
	for _, flags := range []string{"numbered.csv", "out.csv --id id"} {
		p.write("in.csv", "id,q,error\nann,=Rome,\nbob,Oslo,bad\ncy,Lima,worse\n")
		check(1, submit+flags, `in the columns "q", "result".*After you redrive.*correct it in the input`)
		p.write("in.csv", "id,q,error\nann,=Rome,\ncy,Lima,worse\nbob,Oslo,bad\n")
		check(1, submit+flags, "row 2 of the input was row 3 before")
		p.write("in.csv", "id,q,error\nbob,Oslo,\nann,=Rome,\ncy,Lima,worse\n")
		check(1, submit+flags, "the journal from which.*row 1, but that row has been changed or moved")
		p.write("in.csv", "id,q,error\nann,=Rome,\nbob,Oslo,still bad\ncy,Lima,worse\n")
		check(1, submit+flags, "Submitting 1 row again")
		p.write("in.csv", "id,q,error\nann,=Rome,\nbob,Oslo,\ncy,Lima,worse\n")
		check(1, submit+flags, "Submitting 1 row again")
	}
	const same = submit + "out.csv --id id"
	const table = "id,q,error,state,result,reason\nann,'=Rome,,confirmed,'=Rome,\nbob,Oslo,,confirmed,Oslo,\ncy,Lima,worse,dead,,worse\n"
	require.Equal(t, table+table, file("numbered.csv")+file("out.csv"))
	require.Len(t, p.lines("out.csv.jsonl"), 3)

	p.do("cancel jobs cy")
	require.NotContains(t, check(1, same, "cy: the job was canceled.*new --id-prefix"), "After you redrive")
	check(1, same+" --group red", "a run without --group or --group-by")
	check(1, same+" --group-by q", "a run without --group or --group-by")
	check(1, same+" --header model=b", "--header is different now")
	check(1, "chmod a-w out.csv; "+same, "out.csv is read-only: rename or delete it")
	p.paste(0, "chmod u+w out.csv; mv out.csv.jsonl kept")
	const missing = "nothing was submitted: out.csv has results that are missing.*rename or delete it"
	check(1, same, missing)
	check(1, "grep -v Oslo kept >out.csv.jsonl; "+same, missing)
	require.Equal(t, table, file("out.csv"))
	check(1, "cp kept out.csv.jsonl; "+same, "has 3 of these rows already")
	require.Len(t, p.runs(), 10)
	for id, runs := range p.runs() {
		require.Equal(t, 1, runs, id)
	}

	t.Log("the advice for a refused row, a canceled one and a result that is too large")
	p.write("in.csv", "id,q\nann,Paris\n")
	check(1, submit+"refused.csv --id id", "new --id-prefix")
	check(0, submit+"refused.csv --id id --id-prefix b-", "Submitting 1 row again")
	require.Equal(t, "id,q,state,result,reason\nann,Paris,confirmed,Paris,\n", file("refused.csv"))
	p.write("repaired", "")
	p.write("in.csv", "id,q,error\ncy,Lima,worse\ndan,"+strings.Repeat("x", 101)+",\n")
	check(1, submit+"again.csv --id id --id-prefix again-", "new --id-prefix")
	require.Contains(t, file("again.csv"), "cy,Lima,worse,confirmed,Lima,\n")
	check(1, submit+"o.ods --id id --id-prefix third-", "Warning: o.ods gets JSON lines")
	require.Equal(t, 1, p.runs()["third-dan"])
	check(1, submit+"o.ods --id id --id-prefix third- --group red", "a run without --group or --group-by")

	p.do("pause jobs")
	p.workers(0, "")
	p.write("in.csv", "id,q\nann,Paris\neve,Bern\n")
	var report strings.Builder
	cut := p.shell(submit + "refused.csv --id id --id-prefix b-")
	cut.Stderr = &report
	require.NoError(t, cut.Start())
	p.await("the new row", func() error { return p.shell("test -s .refused.csv.jsonl.ledger").Run() })
	require.NoError(t, cut.Process.Signal(os.Interrupt))
	require.Error(t, cut.Wait())
	require.Contains(t, report.String(), "has 1 of 2 rows, and the table is out of date")
}

func TestARowThatNoProducerAcceptsStopsNoOther(t *testing.T) {
	t.Parallel()
	p := startMailers(t, keepResults, "replicas: 1")
	large := strings.Repeat("x", jobfile.MaxPayloadBytes)
	p.write("in.csv", "id,q\nann,Rome\nbob,"+large+"\ncy,Lima\n")
	const submit, problem = "kubectl workpull submit jobs -f in.csv --id id --url $URL ", "the payload has more than 15 MiB"
	_, report := p.paste(1, submit+"--dry-run")
	require.Contains(t, report, "line 3: "+problem)
	out, _ := p.paste(1, submit)
	require.Regexp(t, "line 3  bob  413  "+problem+".*\n2 accepted, 1 refused\n$", out)
	p.paste(1, submit+"--results out.csv")
	lines := p.lines("out.csv")
	require.True(t, strings.HasPrefix(lines[2], "bob,"+large+`,refused,,"`+problem))
	require.Equal(t, "cy,Lima,confirmed,Lima,\n", lines[3])
}
