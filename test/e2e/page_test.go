//go:build e2e

package e2e

import (
	"bufio"
	"fmt"
	"html"
	"io"
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/testing/testchild"
)

// page is a running kubectl workpull ui. The tests of the plug-in have the browser, so these read only its text.
type page struct {
	*world
	address string
}

func (p plugin) ui(args ...string) page {
	p.Helper()
	command := exec.CommandContext(p.Context(), p.program, append([]string{"ui", "-n", p.ns}, args...)...)
	testchild.EndWithParent(command)
	out, err := command.StdoutPipe()
	p.must(err, "make a pipe")
	p.must(command.Start(), "start the page")
	p.Cleanup(func() { _ = command.Wait() }) // the end of the test kills it
	line, err := bufio.NewReader(out).ReadString('\n')
	p.must(err, "read the address of the page")
	return page{p.world, strings.TrimSpace(line)}
}

var tagsAndSpaces = regexp.MustCompile(`(<[^>]*>|\s)+`)

// await waits until the text of a part matches a regular expression.
func (p page) await(part, pattern string) {
	p.Helper()
	p.eventually("the page shows "+pattern, func() error {
		response, err := http.Get(p.address + "part/" + part)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		markup, err := io.ReadAll(response.Body)
		if text := html.UnescapeString(tagsAndSpaces.ReplaceAllString(string(markup), " ")); err == nil && !regexp.MustCompile(pattern).MatchString(text) {
			err = fmt.Errorf("it shows %s", text)
		}
		return err
	})
}

func TestPageShowsWhyPodsDoNotWork(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "page")
	cli := w.plugin()
	page := cli.ui()
	page.await("overview", "There is no Producer in namespace "+w.ns)
	w.start(w.producer("jobs", onVolume(w.volume())), w.pool("good", "jobs", 1))
	w.create(
		w.pool("homeless", "jobs", 1, func(p *v1alpha1.WorkerPool) { p.Spec.Template.Spec.NodeSelector = map[string]string{"gpu": "yes"} }),
		w.pool("imageless", "jobs", 1, func(p *v1alpha1.WorkerPool) {
			main := &p.Spec.Template.Spec.Containers[0]
			main.Image, main.ImagePullPolicy = "localhost/missing:1", corev1.PullNever
		}),
	)
	cli.run("submit", "jobs", "-d", `{"sleep":"1h"}`, "--id", "long")
	page.await("overview", `good-0 busy long \w+ node\d .*homeless-0 starting \w+ 0/\d nodes are available.*imageless-0 failing .*localhost/missing:1`)
	w.eventually("top names the cause too", func() error {
		if out := cli.run("top"); !regexp.MustCompile(`\npool/imageless: .*localhost/missing:1`).MatchString(out) {
			return fmt.Errorf("it shows %s", out)
		}
		return nil
	})

	// These are the rights that docs/reference/commands.md names, without the watch of pods.
	w.kubectl("create", "role", "lists", "--verb=get,list", "--resource=producers,workerpools")
	w.kubectl("create", "role", "pods", "--verb=get", "--resource=pods")
	w.kubectl("create", "role", "forward", "--verb=create", "--resource=pods/portforward")
	for _, role := range []string{"lists", "pods", "forward"} {
		w.kubectl("create", "rolebinding", role, "--role="+role, "--user=ann")
	}
	w.eventually("Ann has her rights", func() error {
		_, err := cli.try("", "top", "--as=ann")
		return err
	})
	cli.ui("--as=ann").await("overview", `Only registered pods are shown: .*forbidden.* good-0 busy long `)

	frozen := w.pod("jobs-producer-0")
	w.kill(frozen, "SIGSTOP")
	page.await("overview", `The producer cannot be reached: .* running – .*good-0 waits .*it is not ready without its producer`)
	w.kill(frozen, "SIGCONT")
	page.await("overview", ` running 1 .*good-0 busy long `)
	w.kubectl("delete", "pod", "good-0", "--wait=false")
	page.await("overview", `good-0 retiring \w+ long `)
	cli.run("cancel", "jobs", "long")

	// Only the new pod knows this job, so the page needs a new port-forward to show it.
	w.kubectl("delete", "pod", "jobs-producer-0")
	cli.run("submit", "jobs", "-d", `{"sleep":"1h"}`, "--id", "later")
	page.await("overview", `good-\d busy later `)
	cli.run("cancel", "jobs", "later")
}
