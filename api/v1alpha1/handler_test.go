package v1alpha1

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
)

func TestHandlerValidation(t *testing.T) {
	path := func(p string) func(*WorkerPoolSpec) {
		return func(s *WorkerPoolSpec) { s.Worker.Handler.HTTP.Path = p }
	}
	port := func(p int32) func(*WorkerPoolSpec) { return func(s *WorkerPoolSpec) { s.Worker.Handler.HTTP.Port = p } }
	beside := func(c corev1.Container) func(*WorkerPoolSpec) {
		return func(s *WorkerPoolSpec) { s.Template.Spec.Containers = append(s.Template.Spec.Containers, c) }
	}
	hook := &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{}}
	kind := func(h Handler) func(*WorkerPoolSpec) { return func(s *WorkerPoolSpec) { s.Worker.Handler = &h } }
	exec := func(command ...string) func(*WorkerPoolSpec) {
		return kind(Handler{Exec: &ExecHandler{Command: command}})
	}
	execIn := func(containers ...corev1.Container) func(*WorkerPoolSpec) {
		return func(s *WorkerPoolSpec) {
			exec("job")(s)
			s.Template.Spec.Containers = containers
		}
	}
	words := []string{"a"}
	for name, c := range map[string]struct {
		change func(*WorkerPoolSpec)
		field  string // of the error; empty if the pool is valid
	}{
		"defaults":          {func(*WorkerPoolSpec) {}, ""},
		"path with a query": {path("/v1/jobs%20x?a=1&b=2"), ""},
		"sidecar's hook":    {beside(corev1.Container{Name: "proxy", Lifecycle: hook}), ""},
		"agent's own port":  {beside(corev1.Container{Name: AgentContainer, Ports: []corev1.ContainerPort{{ContainerPort: 8081}}}), ""},
		"UDP port":          {beside(corev1.Container{Name: "proxy", Ports: []corev1.ContainerPort{{ContainerPort: 9000, Protocol: corev1.ProtocolUDP}}}), ""},

		"pull":              {kind(Handler{Pull: &PullHandler{}}), ""},
		"exec":              {exec("python3", "job.py", ""), ""},
		"path with a space": {exec("/my jobs/run"), ""},
		"longest word":      {exec("sh", "-c", strings.Repeat("é", 32768)), ""},
		"sidecar's command": {execIn(corev1.Container{Name: WorkerContainer, Args: []string{}}, corev1.Container{Name: "proxy", Command: words, Args: words}), ""},

		"two kinds":          {func(s *WorkerPoolSpec) { s.Worker.Handler.Pull = &PullHandler{} }, "spec.worker.handler"},
		"no command":         {exec(), "spec.worker.handler.exec.command"},
		"no program":         {exec("", "job.py"), "spec.worker.handler.exec.command"},
		"many words":         {exec(slices.Repeat(words, 257)...), "spec.worker.handler.exec.command"},
		"long word":          {exec("sh", "-c", strings.Repeat("a", 32769)), "spec.worker.handler.exec.command[2]"},
		"exec and a command": {execIn(corev1.Container{Name: WorkerContainer, Command: words}), "spec.template.spec.containers[0].command"},
		"exec and args":      {execIn(corev1.Container{Name: WorkerContainer, Args: words}), "spec.template.spec.containers[0].args"},
		"exec and an agent":  {execIn(corev1.Container{Name: WorkerContainer}, corev1.Container{Name: AgentContainer}), "spec.template.spec.containers[1].name"},
		"exec and a hook":    {execIn(corev1.Container{Name: WorkerContainer, Lifecycle: hook}), "spec.template.spec.containers[0].lifecycle.preStop"},
		"exec and a port":    {execIn(corev1.Container{Name: WorkerContainer, Ports: []corev1.ContainerPort{{ContainerPort: 8081}}}), "spec.template.spec.containers[0].ports[0].containerPort"},

		"no kind":        {func(s *WorkerPoolSpec) { s.Worker.Handler.HTTP = nil }, "spec.worker.handler"},
		"member":         {func(s *WorkerPoolSpec) { s.Worker.Membership = MembershipMember }, "spec.worker.membership"},
		"large port":     {port(65536), "spec.worker.handler.http.port"},
		"reserved port":  {port(8082), "spec.worker.handler.http.port"},
		"URL":            {path("http://localhost/jobs"), "spec.worker.handler.http.path"},
		"broken escape":  {path("/100%"), "spec.worker.handler.http.path"},
		"variable":       {path("/$(HOME)"), "spec.worker.handler.http.path"},
		"line break":     {path("/jobs\n"), "spec.worker.handler.http.path"},
		"long path":      {path(strings.Repeat("/", 1025)), "spec.worker.handler.http.path"},
		"worker's hook":  {func(s *WorkerPoolSpec) { s.Template.Spec.Containers[0].Lifecycle = hook }, "spec.template.spec.containers[0].lifecycle.preStop"},
		"agent's hook":   {beside(corev1.Container{Name: AgentContainer, Lifecycle: hook}), "spec.template.spec.containers[1].lifecycle.preStop"},
		"sidecar's port": {beside(corev1.Container{Name: "proxy", Ports: []corev1.ContainerPort{{ContainerPort: 9000}}}), "spec.template.spec.containers[1].ports[0].containerPort"},
	} {
		t.Run(name, func(t *testing.T) {
			w := validPool()
			w.Spec.Worker.Handler = &Handler{HTTP: &HTTPHandler{}}
			w.SetDefaults()
			c.change(&w.Spec)
			var fields []string
			for _, err := range w.Validate() {
				fields = append(fields, err.Field)
			}
			require.Equal(t, c.field, strings.Join(fields, ", "))
		})
	}
}
