package v1alpha1

import (
	"slices"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// AgentContainer runs beside the container "worker" with an http or pull handler. A template may list it to configure it.
const AgentContainer = "workpull-agent"

// Defaults of an HTTPHandler.
const (
	DefaultHandlerPort int32 = 8080
	DefaultHandlerPath       = "/"
)

const (
	maxCommandWords = 256
	maxCommandWord  = 32768 // characters; Linux limits an argument to 128 KiB
)

// agentPorts are the agent's health port, its port for pull handlers, and its remoting port.
var agentPorts = []int32{8081, 8082, 9000}

const reservedPort = "must not be 8081, 8082 or 9000, which are reserved for the agent: use another port, such as 8080"

func (h *Handler) setDefaults() {
	if h != nil && h.HTTP != nil {
		fill(&h.HTTP.Port, DefaultHandlerPort)
		fill(&h.HTTP.Path, DefaultHandlerPath)
	}
}

// validateHandler checks the handler of a pool that has one, and the fields that conflict with it.
func validateHandler(path *field.Path, spec *WorkerPoolSpec) field.ErrorList {
	worker := path.Child("worker")
	errs := spec.Worker.Handler.validate(worker.Child("handler"))
	if spec.Worker.Membership == MembershipMember {
		errs = append(errs, field.Invalid(worker.Child("membership"), MembershipMember, "must be Attached in a pool with a handler"))
	}
	for i := range spec.Template.Spec.Containers {
		at, c := path.Child("template", "spec", "containers").Index(i), &spec.Template.Spec.Containers[i]
		errs = append(errs, validateBesideAgent(at, c)...)
		if spec.Worker.Handler.Exec != nil {
			errs = append(errs, validateWithExec(at, c)...)
		}
	}
	return errs
}

func (h *Handler) validate(path *field.Path) field.ErrorList {
	var errs field.ErrorList
	kinds := 0
	if h.HTTP != nil {
		kinds++
		errs = append(errs, h.HTTP.validate(path.Child("http"))...)
	}
	if h.Exec != nil {
		kinds++
		errs = append(errs, h.Exec.validate(path.Child("exec"))...)
	}
	if h.Pull != nil {
		kinds++
	}
	switch {
	case kinds == 0:
		errs = append(errs, field.Required(path,
			"must say how jobs reach the program: set http: {port: 8080}, exec: {command: [python3, job.py]} or pull: {} (with the braces)"))
	case kinds > 1:
		errs = append(errs, field.Forbidden(path, "must have only one of http, exec and pull: remove the others"))
	}
	return errs
}

// validate accepts a program's name with spaces, because a path may have them. The agent looks for the program.
func (h *ExecHandler) validate(path *field.Path) field.ErrorList {
	var errs field.ErrorList
	command := path.Child("command")
	if len(h.Command) == 0 || h.Command[0] == "" {
		errs = append(errs, field.Required(command, "must begin with the name of a program, such as [python3, job.py]"))
	}
	if len(h.Command) > maxCommandWords {
		errs = append(errs, field.TooMany(command, len(h.Command), maxCommandWords))
	}
	for i, word := range h.Command {
		if utf8.RuneCountInString(word) > maxCommandWord {
			errs = append(errs, field.TooLong(command.Index(i), "", maxCommandWord))
		}
	}
	return errs
}

// validateBesideAgent checks a container of a pod that has an agent. The CRD lacks the rule on
// ports, because the API server limits the cost of rules on nested lists.
func validateBesideAgent(path *field.Path, c *corev1.Container) field.ErrorList {
	var errs field.ErrorList
	if (c.Name == WorkerContainer || c.Name == AgentContainer) && c.Lifecycle != nil && c.Lifecycle.PreStop != nil {
		errs = append(errs, field.Forbidden(path.Child("lifecycle", "preStop"),
			"in a pool with a handler, the hook would run before the jobs have finished: remove it (an http or pull handler can clean up on SIGTERM)"))
	}
	for i, port := range c.Ports {
		if c.Name != AgentContainer && slices.Contains(agentPorts, port.ContainerPort) && (port.Protocol == "" || port.Protocol == corev1.ProtocolTCP) {
			errs = append(errs, field.Invalid(path.Child("ports").Index(i).Child("containerPort"), port.ContainerPort, reservedPort))
		}
	}
	return errs
}

// validateWithExec checks a container of a pod whose agent is the main process of the container "worker".
func validateWithExec(path *field.Path, c *corev1.Container) field.ErrorList {
	const unused = "would not run with handler.exec: move it to worker.handler.exec.command"
	var errs field.ErrorList
	if c.Name == WorkerContainer && len(c.Command) > 0 {
		errs = append(errs, field.Forbidden(path.Child("command"), unused))
	}
	if c.Name == WorkerContainer && len(c.Args) > 0 {
		errs = append(errs, field.Forbidden(path.Child("args"), unused))
	}
	if c.Name == AgentContainer {
		errs = append(errs, field.Invalid(path.Child("name"), c.Name,
			"with handler.exec, the agent runs in the container worker: move this container's settings there"))
	}
	return errs
}
