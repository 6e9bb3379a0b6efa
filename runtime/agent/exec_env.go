package agent

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/worker"
)

// Variables in which OpenTelemetry passes a trace context to a process.
const traceParent, traceState = "TRACEPARENT", "TRACESTATE"

// inheritedEnv returns the agent's variables, except those that describe a job.
func inheritedEnv(environment map[string]string) (env []string) {
	for _, name := range slices.Sorted(maps.Keys(environment)) {
		if !strings.HasPrefix(name, podenv.JobPrefix) && name != traceParent && name != traceState {
			env = append(env, name+"="+environment[name])
		}
	}
	return env
}

// jobEnv returns the environment of a job's process. It fails if no environment can represent the job.
func jobEnv(inherited []string, job *worker.Job, d worker.Delivery, last bool) ([]string, error) {
	own := []string{
		podenv.JobPrefix + "ID=" + job.ID,
		podenv.JobPrefix + "ATTEMPT=" + strconv.Itoa(job.Attempt),
		podenv.JobPrefix + "LAST_ATTEMPT=" + strconv.FormatBool(last),
		podenv.JobPrefix + "TOKEN=" + d.Token,
		podenv.JobPrefix + "CONTENT_TYPE=" + job.ContentType,
	}
	if job.Tag != "" {
		own = append(own, podenv.JobPrefix+"TAG="+job.Tag)
	}
	if job.Group != "" {
		own = append(own, podenv.JobPrefix+"GROUP="+job.Group)
	}
	if !job.Submitted.IsZero() {
		own = append(own, podenv.JobPrefix+"SUBMITTED="+job.Submitted.Format(submittedLayout))
	}
	if job.Checkpoint != nil {
		own = append(own, podenv.JobPrefix+"CHECKPOINT="+string(job.Checkpoint))
	}
	if job.After != "" {
		own = append(own, podenv.JobPrefix+"AFTER="+job.After)
	}
	if d.TraceParent != "" {
		own = append(own, traceParent+"="+d.TraceParent)
	}
	if d.TraceState != "" {
		own = append(own, traceState+"="+d.TraceState)
	}
	headers := make(map[string]string, len(job.Header)) // by variable
	for _, header := range slices.Sorted(maps.Keys(job.Header)) {
		// Without the prefix, a client could set LD_PRELOAD.
		name := podenv.JobPrefix + "HEADER_" + strings.Map(inVariableName, header)
		if other, taken := headers[name]; taken {
			return nil, fmt.Errorf("the headers %.100q and %.100q would both be the variable %.200s: rename one", other, header, name)
		}
		headers[name] = header
		own = append(own, name+"="+job.Header[header])
	}
	for _, variable := range own {
		if name, value, _ := strings.Cut(variable, "="); strings.ContainsRune(value, 0) {
			return nil, fmt.Errorf("the value of %.200s has a NUL byte, which a variable cannot hold", name)
		}
	}
	return slices.Concat(inherited, own), nil
}

// inVariableName turns letters into upper case, keeps digits, and replaces all other characters with an underscore.
func inVariableName(r rune) rune {
	switch {
	case 'a' <= r && r <= 'z':
		return r - 'a' + 'A'
	case 'A' <= r && r <= 'Z', '0' <= r && r <= '9':
		return r
	}
	return '_'
}
