package main

import (
	"bytes"
	"context"
	"encoding/json"
	"image"
	"image/png"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/examples/thumbnailer/thumbnail"
)

// The demonstration's verdict rests on this check.
func TestCheckOfAResult(t *testing.T) {
	pictures, err := findPictures(context.Background())
	require.NoError(t, err)
	jobs := makeJobs(pictures, 500)
	ids := map[string]bool{}
	for i := range jobs {
		j := &jobs[i]
		require.False(t, ids[j.id], "ids are unique")
		ids[j.id] = true
		if i < len(pictures) {
			small, _, err := thumbnail.Make(j.of.file, j.width)
			require.NoError(t, err)
			require.NoError(t, j.check(small), j.id)
			require.ErrorContains(t, j.check(small[:len(small)/2]), "does not decode", j.id)
		}
	}

	var wrong bytes.Buffer
	require.NoError(t, png.Encode(&wrong, image.NewGray(image.Rect(0, 0, 3, 3))))
	for i := range jobs {
		switch j := &jobs[i]; j.of.format {
		case "png":
			require.ErrorContains(t, j.check(wrong.Bytes()), "has (3,3) pixels, wanted")
		case "jpeg":
			require.ErrorContains(t, j.check(wrong.Bytes()), "is a png, wanted a jpeg")
		}
	}
}

func TestFlagsAreChecked(t *testing.T) {
	good := options{cluster: none, nodes: 2, jobs: 500, timeout: time.Minute}
	require.NoError(t, good.check())
	for want, change := range map[string]func(*options){
		`--cluster is "other": want none, own or existing`: func(o *options) { o.cluster = "other" },
		`--nodes is 0: want at least 1`:                    func(o *options) { o.nodes = 0 },
		`--jobs is 3: want 20 to 10000`:                    func(o *options) { o.jobs = 3 },
		`--timeout is 0s: want more than 0`:                func(o *options) { o.timeout = 0 },
	} {
		bad := good
		change(&bad)
		require.ErrorContains(t, bad.check(), want)
	}
}

func testMachine(t *testing.T, out io.Writer) *machine {
	t.Helper()
	m := &machine{
		options: options{cluster: none, prefix: "registry.example/w", tag: "v9", jobs: 500, timeout: 5 * time.Minute},
		out:     &report{to: out, begun: time.Now()},
	}
	require.NoError(t, m.findRoot(t.Context()))
	return m
}

// The demo checks itself: the rise, both kills, the return to zero and each result.
func TestDemoWithoutACluster(t *testing.T) {
	if testing.Short() {
		t.Skip("it builds two programs and makes 500 thumbnails: make test-long runs it")
	}
	var out bytes.Buffer
	m := testMachine(t, &out)
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	require.NoError(t, m.up(t.Context()), &out)
	require.Contains(t, out.String(), "500 are confirmed with the right result, 0 are not")
	require.Regexp(t, `watch it on the dashboard: http://127\.0\.0\.1:\d+\n`, out.String())
	require.Equal(t, 2, strings.Count(out.String(), "its job ran in thumbnailer-"))
	log, err := os.ReadFile(m.path(logFile))
	require.NoError(t, err)
	require.Contains(t, string(log), "Stopped.")
	left, err := os.ReadDir(temporary)
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestManifestsNameOnlyTheLoadedImages(t *testing.T) {
	objects, err := testMachine(t, io.Discard).manifests()
	require.NoError(t, err)
	text, err := json.Marshal(objects)
	require.NoError(t, err)
	for _, name := range images {
		require.Contains(t, string(text), `"registry.example/w/`+name+`:v9"`)
	}
	require.NotContains(t, string(text), `"workpull/`)
}

func TestContainerID(t *testing.T) {
	pod := &corev1.Pod{}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{
		{Name: "sidecar", ContainerID: "containerd://aa"},
		{Name: "worker", ContainerID: "containerd://bb"},
	}
	require.Equal(t, "bb", containerID(pod))
}

// Elsewhere than on a terminal the table comes as plain lines, and not often.
func TestReportInPlainLines(t *testing.T) {
	var out bytes.Buffer
	r := &report{to: &out, begun: time.Now()}
	r.table([]string{"a", "b"})
	r.table([]string{"c"})
	r.say("d")
	require.NotContains(t, out.String(), "\x1b")
	require.Contains(t, out.String(), "a\n")
	require.NotContains(t, out.String(), "c\n")
	require.Contains(t, out.String(), "d\n")
}

// A line that the terminal wraps would be left behind when the table is redrawn.
func TestReportBreaksLinesAtTheWidthOfTheTerminal(t *testing.T) {
	var out bytes.Buffer
	r := &report{to: &out, terminal: true, width: func() int { return len(indent) + 4 }}
	r.table([]string{"abcdef", "g"})
	r.table(nil)
	require.Equal(t, indent+"abcd\n"+indent+"ef\n"+indent+"g\n\x1b[3A\x1b[J", out.String())
}

// The guide shows the plot as the outcome of its commands.
func TestSharesArePlottedUnderTheLoadOfTheGuide(t *testing.T) {
	page, err := os.ReadFile("../../" + guidePage)
	require.NoError(t, err)
	require.Contains(t, string(page), "```sh\n"+modelsLoad+"```\n")
}
