package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/dev"
)

func TestAnOutageIsShownAndOutlastedInLocalMode(t *testing.T) {
	if testing.Short() {
		t.Skip("failing jobs are reported only after 10 s")
	}
	t.Parallel()
	const reason = "The commonest reason is: no mail server"
	p := startMailers(t, "delivery: {}", "autoscaling: {maxReplicas: 1}")
	var file strings.Builder
	for n := range 30 {
		fmt.Fprintf(&file, `{"n":%d,"retry":"no mail server"}`+"\n", n)
	}
	p.write("mails.jsonl", file.String())
	p.do("submit jobs -f mails.jsonl --id n --id-prefix m")
	require.Contains(t, p.awaitPart("overview?", reason), "The circuit breaker is open")
	require.Contains(t, p.do("top"), reason)
	require.Contains(t, p.do("explain jobs"), reason)
	require.Regexp(t, `The operator chose an idle timeout of \d+[sm], `, p.do("explain pool/mailers"))
	require.Contains(t, p.do("jobs jobs --state delayed"), "no mail server")

	p.write("repaired", "")
	p.awaitJobs(dev.Jobs{Done: 30})
	require.NotContains(t, p.do("top"), reason)
}
