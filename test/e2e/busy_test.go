//go:build e2e

package e2e

import (
	"fmt"
	"regexp"
	"testing"
)

// Users see which workers are busy: by number in the list of pools, by name in the pod of the
// producer.
func TestUsersSeeWhichWorkersAreBusy(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "busy")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 2))
	in.submit("short", work{Sleep: "200ms"})
	in.awaitDone("short")
	in.submit("long", work{Hold: "long"})
	defer w.release("long")

	prints := func(what string, patterns []string, args ...string) {
		w.eventually(what, func() error {
			out, err := env.kubectl(w.ctx, append([]string{"-n", w.ns}, args...)...)
			if err != nil {
				return err
			}
			for _, pattern := range patterns {
				if !regexp.MustCompile(pattern).MatchString(out) {
					return fmt.Errorf("it prints, without %s:\n%s", pattern, out)
				}
			}
			return nil
		})
	}
	prints("workpull top names the worker of the long job, the idle one, and the job time",
		[]string{`(?m)^0 +0 +1 .* \S+s +0$(?s:.*)^workers-[01] +busy +1 +0 +1 +\S+ +long$`, `(?m)^workers-[01] +idle +0 `},
		"exec", "service/jobs", "--", "/workpull", "top")
	prints("the list of pools counts one busy and one idle worker",
		[]string{`(?m)^NAME +PRODUCER +DESIRED +READY +BUSY +IDLE `, `(?m)^workers +jobs +2 +2 +1 +1 `},
		"get", "workerpools")
	w.release("long")
	in.awaitDone("long")
	prints("the list of pools counts two idle workers", []string{`(?m)^workers +jobs +2 +2 +0 +2 `}, "get", "workerpools")
}
