package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/plugin/site"
)

const outbox = `postgres: {urlSecretKeyRef: {name: db, key: url}}`

// checkSources shares the API server of the other commands' test, in which Bob may list Producers, and forward no port.
func (c cluster) checkSources() {
	const (
		ours  = "workpull.dev/v1alpha1"
		table = `

PRODUCER  SOURCE   STATE         WAITING  SET ASIDE  MESSAGE
mails     orders   Working       0        2          -
mails     news     ProducerFull  100000+  99999      -
mails     refunds  Failing       ?        ?          no table "�[2J" 100%s here
mails     added    NoStatus      ?        ?          the operator has not seen the latest spec yet
`
	)
	require.NotContains(c, c.do(0, "top -A --as bob -o json"), `"sources"`)
	require.NotContains(c, c.do(0, "top -A --as bob"), "SOURCE")
	require.NoError(c, c.api.Create(c.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "post"}}))
	c.namespace = "post"
	c.put("v1", "Pod", "active", `metadata: {labels: {app.kubernetes.io/component: producer, workpull.dev/producer: mails}},
		spec: {nodeName: node, containers: [{name: producer, image: x}]}, status: {containerStatuses: [{name: producer, state: {running: {}}}]}`)
	c.put("v1", "Pod", "relay", `metadata: {labels: {app.kubernetes.io/component: relay, workpull.dev/producer: mails}},
		spec: {nodeName: node, containers: [{name: relay, image: x}, {name: proxy, image: x}]},
		status: {containerStatuses: [{name: relay, state: {running: {}}}, {name: proxy, state: {running: {}}}]}`)
	c.put(ours, "Producer", "mails", fmt.Sprintf(`spec: {queue: {%s}, sources: [{name: orders, %[1]s}, {name: news, %[1]s}, {name: refunds, %[1]s}, {name: added, %[1]s}]}`, outbox)+`,
		status: {activePod: active, jobs: {waiting: 0, buffered: 0, running: 0, delayed: 0, dead: 0}, sources: [
			{name: orders, state: Working, waiting: 0, setAside: 2}, {name: news, state: ProducerFull, waiting: 100000, setAside: 99999},
			{name: refunds, state: Failing, message: "no table \"\e[2J\"\t100%s\nhere"}]}`)

	for _, command := range []string{"top", "top mails", "explain mails"} {
		out := c.do(0, command+" -n post --as bob")
		require.True(c, strings.HasSuffix(out, table), "%s prints:\n%s", command, out)
	}
	require.Regexp(c, "\n\nNAMESPACE +PRODUCER +SOURCE .*\npost +mails +orders +Working", c.do(0, "top -A --as bob"))
	require.Contains(c, c.do(0, "top -n post --as bob -o json"), `"sources":[{"name":"orders","state":"Working","waiting":0,"setAside":2},`)
	c.checkThatTopFollowsASource()
	c.put(ours, "Producer", "mails", "status: {sources: null, "+conditions(1, "Ready False InvalidSpec")+"}")
	require.Regexp(c, `orders +NoStatus +\? +\? +the cause\n`, c.do(0, "top -n post --as bob"))
	c.put(ours, "Producer", "mails", "status: {"+conditions(1, "Ready True Ready")+"}")
	require.Regexp(c, `orders +NoStatus .* see the operator's log\n`, c.do(0, "top -n post --as bob"))

	c.put(ours, "Producer", "mails", "status: {"+conditions(1, "Ready False SourceFailing", "Available True Ready", "Degraded True SourceFailing")+"}")
	require.Contains(c, c.do(0, "rollout status mails -n post --watch=false"), "the cause (the producer itself is available)")
	require.Contains(c, c.do(1, "submit mails -d hello -n post --as bob"), "pods/portforward", "it gets as far as the active pod")

	require.Equal(c, "[pod/active/producer] line 0, tail=\n[pod/relay/relay] line 0, tail=\n", c.do(0, "logs mails -n post"))
	require.Equal(c, "[pod/relay/relay] line 0, tail=\n", c.do(0, "logs mails -n post -c relay"))

	backup := filepath.Join(c.TempDir(), "mails.tar")
	require.NoError(c, os.WriteFile(backup, []byte("jobs"), 0o600))
	require.Contains(c, c.do(1, "restore mails -n post --as bob "+backup), "Warning: mails has sources")
	require.NotContains(c, c.do(1, "restore mails -n post --as bob --verify "+backup), "Warning")
}

func (c cluster) checkThatTopFollowsASource() {
	ctx, interrupt := context.WithCancel(await.Context(c))
	defer interrupt()
	output, input := io.Pipe()
	go func() {
		defer input.Close()
		run(ctx, []string{"top", "mails", "--watch", "-o=json", "-n=post", "--as=bob", "--kubeconfig", c.kubeconfig}, nil, input, io.Discard)
	}()
	followed := false
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if strings.Contains(lines.Text(), `{"name":"refunds","state":"Working"}`) {
			followed = true
			interrupt()
		}
		c.put("workpull.dev/v1alpha1", "Producer", "mails", "status: {sources: [{name: refunds, state: Working}]}")
	}
	require.True(c, followed)
}

func TestExplainShowsTheSourcesInWhichAnUnknownJobMayBe(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, "suspend: true"))
	p.submit("known")
	jobs := &site.Producer{
		Client: httpapi.Client{URL: p.status.Load().Producers[0].URL, Transport: httpapi.NewTransport(nil)},
		Name:   "jobs", Sources: []v1alpha1.SourceStatus{{Name: "orders", State: v1alpha1.SourceFailing}},
	}
	var report strings.Builder
	f := new(explainFlags)
	f.printer = newPrinter(io.Discard, &report, true)
	require.NoError(t, f.explainJob(t.Context(), jobs, "known"))
	require.Empty(t, report.String())
	require.Error(t, f.explainJob(t.Context(), jobs, "other"))
	require.Regexp(t, "^The job may still be in a source.*\nPRODUCER .*\njobs +orders +Failing", report.String())
}

func TestLocalModeNamesTheCommandOfEachRelay(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "all.yaml"), fmt.Appendf(nil, `{apiVersion: workpull.dev/v1alpha1, kind: Producer, metadata: {name: jobs}, spec: {queue: {%s},
  sources: [{name: orders, %[1]s, template: {spec: {serviceAccountName: shop}}}, {name: news, postgres: {urlSecretKeyRef: {name: db, key: url}, table: '"New$"'}},
    {name: mails, rabbitmq: {urlSecretKeyRef: {name: mq, key: url}, queue: new mails}}, {name: uploads, sqs: {queueURL: "https://sqs.example/1/production"}}]}}`, outbox), 0o600))
	p := start(t, dir)
	p.awaitLog("workpull-relay sqs")
	await.True(t, "the status", func() bool { return p.status.Load() != nil })
	producer := " --producer " + p.status.Load().Producers[0].URL
	command := `workpull-relay postgres --database-url "$DATABASE_URL"` + producer
	require.Contains(t, p.log(), command+" --name orders\n")
	require.Contains(t, p.log(), command+` --table '"New$"'`+" --name news\n")
	require.Contains(t, p.log(), `workpull-relay rabbitmq --broker-url "$BROKER_URL"`+producer+" --queue 'new mails' --name mails\n")
	require.Contains(t, p.log(), `workpull-relay sqs --queue-url "$QUEUE_URL"`+producer+" --name uploads\n")
	require.Equal(t, 1, strings.Count(p.log(), "Local mode runs no relays."))
}
