package readiness

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/internal/podenv"
)

// TellNoProducer tells a draining worker that no producer will come. It returns an error if another attempt may help.
func TellNoProducer(ctx context.Context, pod *corev1.Pod) error {
	p, runs := runningProgram(pod)
	if !runs {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, idleTimeout)
	defer cancel()
	url := "http://" + net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(p.port)) + podenv.NoProducerPath + string(pod.UID)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, nil)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusConflict {
		return fmt.Errorf("pod %s is not draining yet", pod.Name)
	}
	return nil
}
