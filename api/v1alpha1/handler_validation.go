package v1alpha1

import (
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// AgentContainer runs beside the container "worker" in a pool with a handler. A template may list it to configure it.
const AgentContainer = "workpull-agent"

// Defaults of an HTTPHandler.
const (
	DefaultHandlerPort int32 = 8080
	DefaultHandlerPath       = "/"
)

const maxHandlerPath = 1024

// handlerPath has no "$", because the kubelet would expand $(NAME) in the agent's environment.
var handlerPath = regexp.MustCompile(`^/([-A-Za-z0-9._~!&()*+,;=:@/?]|%[0-9A-Fa-f]{2})*$`)

// agentPorts are the agent's health port, a port kept for its later use, and its remoting port.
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
	var errs field.ErrorList
	worker := path.Child("worker")
	if http := spec.Worker.Handler.HTTP; http == nil {
		errs = append(errs, field.Required(worker.Child("handler"), "must say how jobs reach the program, for example http: {port: 8080}"))
	} else {
		errs = append(errs, http.validate(worker.Child("handler", "http"))...)
	}
	if spec.Worker.Membership == MembershipMember {
		errs = append(errs, field.Invalid(worker.Child("membership"), MembershipMember, "must be Attached in a pool with a handler"))
	}
	for i := range spec.Template.Spec.Containers {
		errs = append(errs, validateBesideAgent(path.Child("template", "spec", "containers").Index(i), &spec.Template.Spec.Containers[i])...)
	}
	return errs
}

func (h *HTTPHandler) validate(path *field.Path) field.ErrorList {
	errs := between(path.Child("port"), h.Port, 1, 65535)
	if slices.Contains(agentPorts, h.Port) {
		errs = append(errs, field.Invalid(path.Child("port"), h.Port, reservedPort))
	}
	switch {
	case len(h.Path) > maxHandlerPath:
		errs = append(errs, field.TooLong(path.Child("path"), "", maxHandlerPath))
	case !handlerPath.MatchString(h.Path):
		errs = append(errs, field.Invalid(path.Child("path"), h.Path,
			"must be a URL path that begins with a slash, such as /jobs, with special characters percent-encoded"))
	}
	return errs
}

// validateBesideAgent checks a container of a pod that has an agent. The CRD lacks the rule on
// ports, because the API server limits the cost of rules on nested lists.
func validateBesideAgent(path *field.Path, c *corev1.Container) field.ErrorList {
	var errs field.ErrorList
	if (c.Name == WorkerContainer || c.Name == AgentContainer) && c.Lifecycle != nil && c.Lifecycle.PreStop != nil {
		errs = append(errs, field.Forbidden(path.Child("lifecycle", "preStop"),
			"a pool with a handler has its own hook, which waits for running jobs: clean up on SIGTERM instead"))
	}
	for i, port := range c.Ports {
		if c.Name != AgentContainer && slices.Contains(agentPorts, port.ContainerPort) && (port.Protocol == "" || port.Protocol == corev1.ProtocolTCP) {
			errs = append(errs, field.Invalid(path.Child("ports").Index(i).Child("containerPort"), port.ContainerPort, reservedPort))
		}
	}
	return errs
}
