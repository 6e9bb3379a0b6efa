package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/dev"
)

func TestARowNeverGetsTheAnswerToOtherWork(t *testing.T) {
	t.Parallel()
	p := startMailers(t, keepResults, "replicas: 1, suspend: true")
	p.write("monday.csv", "id,q\nk1,monday\n")
	p.write("tuesday.csv", "id,q\nk1,tuesday\n")
	const submit, monday, tuesday = "kubectl workpull submit jobs --url $URL ", "-f monday.csv --id id ", "-f tuesday.csv --id id "
	const modelA, modelB = monday + "--id-prefix m- --header model=-a ", monday + "--id-prefix m- --header model=-b "
	const compared = monday + "--id-prefix c- --kind a --group red " // by the producer
	changeMachine := func() {
		require.NoError(t, os.RemoveAll(filepath.Join(p.command.Dir, ".workpull", "jobs", "kubectl-workpull")))
	}
	files := 0
	check := func(flags string, status int, want string) string {
		t.Helper()
		files++
		file := fmt.Sprint(files, ".jsonl")
		out, report := p.paste(status, submit+strings.Replace(flags, "--results", "--results "+file, 1))
		all := out + report + strings.Join(p.lines(file), "")
		require.Regexp(t, "(?s)"+want, all, flags)
		return all
	}

	const interrupted = submit + monday + "--id-prefix cut- --header model=-a --group red --results cut.jsonl"
	cut := p.shell(interrupted)
	require.NoError(t, cut.Start())
	p.awaitJobs(dev.Jobs{Waiting: 1})
	require.NoError(t, cut.Process.Signal(os.Interrupt))
	require.ErrorContains(t, cut.Wait(), "exit status 130")
	changeMachine()
	check(monday+"--id-prefix cut- --group blue --wait", 1, "of another group")
	p.do("resume jobs")
	for _, flags := range []string{monday, modelA, compared, "-f monday.csv --header-line 1 --group red "} {
		check(flags+"--results", 0, `"result":"monday`)
	}
	p.restartProducer()

	p.paste(0, interrupted)
	require.NoFileExists(t, filepath.Join(p.command.Dir, ".cut.jsonl.ledger"))
	_, report := p.paste(1, interrupted+" --group blue")
	require.Contains(t, report, `is a result for the group "red"`)
	check(modelA+"--results", 0, `"result":"monday-a"`)
	check(modelB, 1, "line 2  m-k1  409  .*another header")
	check(modelB+"--wait", 1, "another header")
	check(modelB+"--results --refuse-changed", 1, `"state":"refused"`)
	require.Len(t, p.runs(), 5)
	check(modelB+"--results", 0, `"id":"m-k1","job":"m-k1~\w{16}","state":"confirmed","result":"monday-b"`)
	check(monday+"--id-prefix m- --results", 0, `"result":"monday"`)
	check("-f monday.csv --header-line 1 --group blue --results", 0, `"job":"1-\w+~`)

	changeMachine()
	check(modelB+"--results -o json", 0, `"notCompared":1,"renamed":1.*"result":"monday-b"`)
	check(compared+"--results", 0, `"id":"c-k1","state":"confirmed","result":"monday"`)
	for _, flags := range []string{tuesday, tuesday + "--results", tuesday + "--wait", tuesday + "--refuse-changed", "-d tuesday --id k1", "-d tuesday --id k1 --wait", monday + "--header kind=b"} {
		require.NotRegexp(t, `Result:|"result"`, check(flags, 1, "k1 .*another body or kind.*--id-prefix"), flags)
	}
	p.write("export.csv", "id,q\nk1,tuesday\nk2,tuesday\n")
	check("-f export.csv --id id --wait", 1, `^  line 2  k1  409 .*\n1 accepted, 1 refused\n1 done`)
	require.Len(t, p.runs(), 9)
}
