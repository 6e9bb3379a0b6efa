package dev

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/plugin/dev/manifest"
	"github.com/workpull/operator/plugin/dev/process"
	"github.com/workpull/operator/runtime/node"
)

// producerRunPrefix marks a Producer in Options.Run. A pool may have the same name.
const producerRunPrefix = "producer/"

// program says how the main container of a pod runs on this machine.
type program struct {
	container string   // name of the main container
	runName   string   // its key in Options.Run
	stock     []string // replaces the stock image; nil for an image of the user
}

// command returns the process for a pod. Its settings win over all other variables.
func (m *machine) command(pod *corev1.Pod, p program, settings map[string]string) (process.Command, error) {
	overrides := map[string]string{node.ListenIP: loopback}
	for _, name := range []string{"PATH", "HOME", "TMPDIR"} { // a manifest names folders of its image
		if value, set := os.LookupEnv(name); set {
			overrides[name] = value
		}
	}
	maps.Copy(overrides, m.Env)
	maps.Copy(overrides, settings)
	c := container(&pod.Spec, p.container)
	env, err := m.Manifests.Environment(pod, c, overrides)
	if err != nil {
		return process.Command{}, err
	}
	// The runtime's own lines would bury those of the user's handler. Python buffers its output in a pipe, and loses it on SIGTERM.
	command := process.Command{Env: append([]string{node.LogLevel + "=warn", "PYTHONUNBUFFERED=1"}, inheritedEnv()...)}
	for name, value := range env {
		command.Env = append(command.Env, name+"="+value) // the last value of a name counts
	}
	command.Args, err = m.arguments(c, p, env)
	return command, err
}

func (m *machine) arguments(c *corev1.Container, p program, env map[string]string) (words []string, err error) {
	if m.Command != nil && p.container == v1alpha1.WorkerContainer && m.Run[p.runName] == "" {
		return m.Command, nil
	}
	words = slices.Concat(c.Command, c.Args)
	for i := range words {
		if words[i], err = manifest.Expand(words[i], env); err != nil {
			return nil, fmt.Errorf("command and args: %w", err)
		}
	}
	if script, given := m.Run[p.runName]; given {
		return append([]string{"/bin/sh", "-c", script, "sh"}, words[len(c.Command):]...), nil
	}
	if p.stock != nil {
		return p.stock, nil
	}
	hint := fmt.Sprintf("set the command, for example --run %s='go run .'", p.runName)
	switch {
	case p.container != v1alpha1.WorkerContainer:
	case len(m.Manifests.Pools) == 1:
		hint = "add the command after --, for example -- python3 worker.py"
	default:
		hint += ", or add one for all pools after --"
	}
	if len(c.Command) == 0 {
		return nil, fmt.Errorf("container %s has no command, and images are not used: %s", c.Name, hint)
	}
	switch _, err := exec.LookPath(words[0]); {
	case errors.Is(err, fs.ErrPermission):
		return nil, fmt.Errorf("the command %q of container %s is not executable: run chmod +x on it, or %s", words[0], c.Name, hint)
	case err != nil:
		return nil, fmt.Errorf("the command %q of container %s is not a program on this machine: %s", words[0], c.Name, hint)
	}
	return words, nil
}

// inheritedEnv returns the variables of this process, without the reserved ones.
func inheritedEnv() []string {
	return slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return reserved(name)
	})
}

// clientURL is the variable in which Python's tasks find their Producer.
const clientURL = "WORKPULL_URL"

// reserved reports whether a variable configures the runtime. KUBERNETES_SERVICE_HOST makes it look for its pod.
func reserved(name string) bool {
	return strings.HasPrefix(name, "WORKPULL_") && name != node.LogLevel && name != clientURL || name == "KUBERNETES_SERVICE_HOST"
}

func (m *machine) checkEnv() error {
	for _, name := range slices.Sorted(maps.Keys(m.Env)) {
		if reserved(name) {
			return fmt.Errorf("--env %s: this variable is reserved; settings other than %s come from the manifests", name, node.LogLevel)
		}
	}
	return nil
}

func (m *machine) checkRunNames() error {
	var names []string
	for _, pool := range m.Manifests.Pools {
		names = append(names, pool.Name)
	}
	for _, producer := range m.Manifests.Producers {
		names = append(names, producerRunPrefix+producer.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Run)) {
		if !slices.Contains(names, name) {
			return fmt.Errorf("--run names %q, which is not in the manifests: want one of %s", name, strings.Join(names, ", "))
		}
		if strings.TrimSpace(m.Run[name]) == "" {
			return fmt.Errorf("--run %s has no command: want for example %[1]s='go run .'", name)
		}
	}
	return nil
}

// checkCommand checks the command that was given without the name of a pool.
func (m *machine) checkCommand() error {
	pools := m.Manifests.Pools
	switch {
	case m.Command == nil:
		return nil
	case len(pools) == 0:
		return errors.New("the command after -- is for the WorkerPools, and the manifests have none")
	case !slices.ContainsFunc(pools, func(p *v1alpha1.WorkerPool) bool { return m.Run[p.Name] == "" }):
		return errors.New("no WorkerPool would run the command after --, because --run names each: leave out one of the two")
	}
	program := m.Command[0]
	_, err := exec.LookPath(program)
	info, _ := os.Stat(program)
	switch {
	case err == nil:
		return nil
	case info != nil && !info.IsDir():
		return fmt.Errorf("%q is a file, and no program in PATH: put its interpreter first, as in -- python3 worker.py, or make it executable and write ./%s",
			program, strings.TrimPrefix(program, "./"))
	case strings.ContainsAny(program, " ="):
		return fmt.Errorf("%q is not a program: the command after -- runs without a shell, so leave out the quotes, and set variables with --env", program)
	}
	if _, err := exec.LookPath(program + "3"); err == nil {
		return fmt.Errorf("there is no program %q on this machine: try %[1]s3", program)
	}
	return fmt.Errorf("there is no program %q on this machine: want the command that starts your worker, such as -- python3 worker.py", program)
}
