package main

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/plugin/dev"
)

const usingLocalMode = "Using local mode"

// deadCluster is a kubeconfig whose API server does not answer.
const deadCluster = `{apiVersion: v1, kind: Config, current-context: a, contexts: [{name: a, context: {cluster: a}}],
clusters: [{name: a, cluster: {server: "http://127.0.0.1:1"}}]}`

func TestLocalModeIsUsedOnlyIfNoClusterCanBeMeant(t *testing.T) {
	t.Parallel()
	p := start(t, project(t, "replicas: 0"))
	p.submit("a")
	p.write("dead", deadCluster)
	require.NoError(t, os.Mkdir(p.command.Dir+"/sub", 0o700))
	const cluster = `export KUBECONFIG="$HOME/dead"; `
	for line, local := range map[string]bool{
		"kubectl workpull top":                            true,
		"cd /; kubectl workpull jobs jobs":                true,
		"cd " + t.TempDir() + "; kubectl workpull jobs":   false,
		cluster + "kubectl workpull jobs":                 true,
		cluster + "cd sub; kubectl workpull explain a":    true,
		cluster + "kubectl workpull explain mails":        false,
		cluster + "kubectl workpull submit jobs -d x":     false,
		cluster + "kubectl workpull top":                  true,
		cluster + "cd /; kubectl workpull submit -d x":    false,
		cluster + "kubectl workpull submit -d x -n shop":  false,
		"KUBECONFIG=missing kubectl workpull jobs jobs":   false,
		"kubectl workpull cancel jobs a --context=a":      false,
		"kubectl workpull top --all-namespaces":           false,
		"kubectl workpull jobs --url http://127.0.0.1:1/": false,
	} {
		_, report := p.paste(map[bool]int{true: 0, false: 1}[local], line)
		require.Equal(t, local, strings.Contains(report, usingLocalMode), "%s: %s", line, report)
	}
	p.awaitJobs(dev.Jobs{Waiting: 1})
	out, report := p.paste(1, cluster+"kubectl workpull cancel mistyped")
	require.Contains(t, report, usingLocalMode, out)
	_, report = p.paste(1, cluster+"kubectl workpull submit jobs -d x")
	require.Regexp(t, `the cluster may have it too: want --url \d+ for local mode, or --context a for`, report)

	require.NoError(t, p.command.Process.Kill())
	p.exitCode()
	_, report = p.paste(1, "kubectl workpull top")
	require.Contains(t, report, "there is no kubeconfig")
	_, report = p.paste(1, "kubectl workpull submit -d x")
	require.Contains(t, report, "kubectl workpull dev does not run in this folder")
}

func TestLocalModeOfTheCurrentFolderIsUsed(t *testing.T) {
	t.Parallel()
	outer := start(t, project(t, "replicas: 0"))
	home := outer.command.Dir
	require.NoError(t, os.Mkdir(home+"/inner", 0o700))
	inner := startIn(t, home+"/inner", home, "-f", "..")
	outer.awaitProducer(0)
	inner.awaitProducer(0)
	outer.paste(0, "cd inner; kubectl workpull submit -d x")
	inner.awaitJobs(dev.Jobs{Waiting: 1})
	outer.paste(0, "seq 2 | kubectl workpull submit -f - --format lines")
	outer.awaitJobs(dev.Jobs{Waiting: 2})
	_, report := outer.paste(1, "cd /; kubectl workpull submit -d x")
	require.Regexp(t, `not clear which local mode is meant: want --url \d+ for the one in /.*, or --url \d+ for`, report)
}

func TestANameThatLocalModeAndTheClusterHaveNeedsAFlag(t *testing.T) {
	t.Parallel()
	c, p := startCluster(t), start(t, project(t, "replicas: 0"))
	p.awaitProducer(0)
	command := "KUBECONFIG=" + c.kubeconfig + " kubectl workpull "
	check := func(status int, arguments, want string) {
		t.Helper()
		_, report := p.paste(status, command+arguments)
		require.Regexp(t, want, report, arguments)
	}
	check(0, "submit jobs -d x", usingLocalMode)
	check(1, "submit mails -d x", `^error: there is no Producer "mails" in namespace default`)
	check(1, "logs jobs", `^error: there is no Producer "jobs" in namespace default`)

	c.put(v1alpha1.GroupVersion.String(), "Producer", "jobs", "spec: {queue: {memory: {}}}")
	const both = `^error: both local mode and the cluster have \S+: want --url \d+ for local mode, or --context \S+ for the cluster\n$`
	for _, arguments := range []string{"submit jobs -d x", "cancel producer/jobs --state waiting --yes", "explain jobs", "top jobs", "restart jobs"} {
		check(1, arguments, both)
	}
	check(0, "submit -d x", usingLocalMode)
	check(0, "explain pool/mailers", usingLocalMode)
	c.put(v1alpha1.GroupVersion.String(), "WorkerPool", "mailers", "spec: {producerRef: {name: jobs}, template: {spec: {containers: [{name: worker, image: x}]}}}")
	check(1, "pause pool/mailers", both)
	p.awaitJobs(dev.Jobs{Waiting: 2})

	definition := new(unstructured.Unstructured)
	definition.SetAPIVersion("apiextensions.k8s.io/v1")
	definition.SetKind("CustomResourceDefinition")
	require.NoError(t, c.api.DeleteAllOf(t.Context(), definition))
	await.True(t, "the end of the CRDs", func() bool { return p.shell(command+"jobs jobs").Run() == nil })
}
