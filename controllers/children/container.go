package children

import (
	"fmt"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/workpull/operator/internal/podenv"
)

// container returns the container of that name, or nil.
func container(pod *corev1.PodSpec, name string) *corev1.Container {
	for i := range pod.Containers {
		if pod.Containers[i].Name == name {
			return &pod.Containers[i]
		}
	}
	return nil
}

// setEnv puts the operator's variables first, so that the user's may refer to
// them, and drops the user's of the same name: they are the contract with the
// program in the container.
func setEnv(c *corev1.Container, env []corev1.EnvVar) {
	ours := make(map[string]bool, len(env))
	for _, e := range env {
		ours[e.Name] = true
	}
	out := env
	for _, e := range c.Env {
		if !ours[e.Name] {
			out = append(out, e)
		}
	}
	c.Env = out
}

// identityEnv comes from the downward API.
func identityEnv() []corev1.EnvVar {
	return []corev1.EnvVar{
		fieldEnv(podenv.PodName, "metadata.name"),
		fieldEnv(podenv.PodNamespace, "metadata.namespace"),
		fieldEnv(podenv.PodUID, "metadata.uid"),
		fieldEnv(podenv.PodIP, "status.podIP"),
		fieldEnv(podenv.NodeName, "spec.nodeName"),
		fieldEnv(podenv.PodIPs, "status.podIPs"),
	}
}

func fieldEnv(name, path string) corev1.EnvVar {
	return corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{
		FieldRef: &corev1.ObjectFieldSelector{APIVersion: "v1", FieldPath: path},
	}}
}

func intEnv(name string, value int32) corev1.EnvVar {
	return corev1.EnvVar{Name: name, Value: strconv.Itoa(int(value))}
}

// addPorts lists ports that the container does not list yet. A port that the
// user listed under another name keeps it.
func addPorts(c *corev1.Container, ports ...corev1.ContainerPort) {
	for i := range c.Ports {
		if c.Ports[i].Protocol == "" {
			c.Ports[i].Protocol = corev1.ProtocolTCP // part of the list's key in server-side apply
		}
	}
	for _, port := range ports {
		if !listsPort(c.Ports, port) {
			c.Ports = append(c.Ports, port)
		}
	}
}

func listsPort(ports []corev1.ContainerPort, port corev1.ContainerPort) bool {
	for _, p := range ports {
		if p.Name == port.Name || (p.ContainerPort == port.ContainerPort && p.Protocol == port.Protocol) {
			return true
		}
	}
	return false
}

func tcpPort(name string, port int32) corev1.ContainerPort {
	return corev1.ContainerPort{Name: name, ContainerPort: port, Protocol: corev1.ProtocolTCP}
}

// memberPorts are the ports of a GoAkt cluster member. Gossip uses UDP too.
func memberPorts() []corev1.ContainerPort {
	return []corev1.ContainerPort{
		tcpPort(podenv.RemotingPortName, podenv.DefaultRemotingPort),
		tcpPort(podenv.GossipPortName, podenv.DefaultGossipPort),
		{Name: podenv.GossipPortName + "-udp", ContainerPort: podenv.DefaultGossipPort, Protocol: corev1.ProtocolUDP},
		tcpPort(podenv.PeersPortName, podenv.DefaultPeersPort),
	}
}

// startup is how a program's start is probed. The health port answers only once the program has called the SDK.
//
// The kubelet counts failures and not time. A closed port fails once a second. A program that has opened its port and
// hangs fails only once in each wait, so its restart takes that many times longer.
type startup struct {
	load time.Duration // how long the program may take to open its health port
	wait time.Duration // how long it may delay its answer until it is ready (podenv.StartupQuery)
}

// startupSlack is what a start may take beyond its deadline until the kubelet ends the container.
const startupSlack = 30 * time.Second

// workerStartup has a long wait, which covers the start of the producer. The operator replaces a
// worker that hangs at its deadline, before the kubelet would.
func workerStartup(deadline time.Duration) startup {
	return startup{load: deadline + startupSlack, wait: time.Minute}
}

// producerStartup has a hung producer restarted after about twelve minutes at most. The stock
// program opens its port at once. Another one may load first, so its probe does not wait.
func producerStartup(stock bool) startup {
	if stock {
		return startup{load: time.Minute, wait: 10 * time.Second}
	}
	return startup{load: 10*time.Minute + startupSlack}
}

// setStartupProbe keeps the operator's other probes from counting while the program starts.
func setStartupProbe(c *corev1.Container, s startup) {
	if c.StartupProbe != nil {
		return
	}
	// A program with the user's liveness probe may not serve the health port, or may need a longer start.
	// It gets a startup probe in one case: the readiness probe is the operator's, and the startup probe waits
	// until the program is ready. That wait keeps the readiness probe from failing during the start.
	if c.LivenessProbe != nil && (c.ReadinessProbe != nil || s.wait == 0) {
		return
	}
	path, timeout := podenv.LivenessPath, time.Second
	if s.wait > 0 {
		path, timeout = fmt.Sprintf("%s?%s=%gs", path, podenv.StartupQuery, s.wait.Seconds()), s.wait+2*time.Second
	}
	c.StartupProbe = &corev1.Probe{
		ProbeHandler:  healthProbe(path),
		PeriodSeconds: 1, TimeoutSeconds: int32(timeout / time.Second), SuccessThreshold: 1,
		FailureThreshold: int32(s.load / time.Second),
	}
}

// setProbes adds probes on the health port where the user has none. Readiness
// is asked every second, so that a worker counts soon after it registered.
func setProbes(c *corev1.Container) {
	if c.ReadinessProbe == nil {
		c.ReadinessProbe = &corev1.Probe{
			ProbeHandler:  healthProbe(podenv.ReadinessPath),
			PeriodSeconds: 1, TimeoutSeconds: 1, FailureThreshold: 3, SuccessThreshold: 1,
		}
	}
	if c.LivenessProbe == nil {
		c.LivenessProbe = &corev1.Probe{
			ProbeHandler:        healthProbe(podenv.LivenessPath),
			InitialDelaySeconds: 5, PeriodSeconds: 10, TimeoutSeconds: 5, FailureThreshold: 3, SuccessThreshold: 1,
		}
	}
}

func healthProbe(path string) corev1.ProbeHandler {
	return corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{
		Path: path, Port: intstr.FromInt32(podenv.DefaultHealthPort), Scheme: corev1.URISchemeHTTP,
	}}
}
