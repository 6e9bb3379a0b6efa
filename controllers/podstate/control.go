package podstate

import (
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/internal/podenv"
)

// ControlPort returns the port at which a producer's pod serves the control service, and 0 where
// that is turned off.
func ControlPort(pod *corev1.Pod) int {
	port := podenv.DefaultControlPort
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		if c.Name != podenv.ProducerContainer {
			continue
		}
		for _, e := range c.Env { // the last one of a name counts
			if n, err := strconv.Atoi(e.Value); err == nil && e.Name == podenv.ControlPort {
				port = n
			}
		}
	}
	return port
}
