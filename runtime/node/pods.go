package node

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"time"

	"github.com/workpull/operator/internal/sleep"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/internal/pace"
)

const (
	// podTimeout bounds one question for a pod.
	podTimeout = 5 * time.Second
	// podPause is the first pause between two questions for a pod, doubled up to
	// podPauseMax.
	podPause    = 250 * time.Millisecond
	podPauseMax = 5 * time.Second
	// podQPS and podBurst bound the questions in a second: a large pool may start
	// at once.
	podQPS   = 100
	podBurst = 200
)

// Pods reads the pods of a namespace.
type Pods struct {
	pods     corev1client.PodInterface
	logger   *slog.Logger
	failures *pace.Log
}

// NewPods returns the Pods of a namespace.
func NewPods(pods corev1client.PodsGetter, namespace string, logger *slog.Logger) *Pods {
	return &Pods{pods: pods.Pods(namespace), logger: logger, failures: pace.New(clock.RealClock{})}
}

// FindPods returns the Pods of the namespace that this process's pod is in, and nil
// outside of Kubernetes.
func FindPods(s *Settings, logger *slog.Logger) (*Pods, error) {
	if os.Getenv("KUBERNETES_SERVICE_HOST") == "" {
		return nil, nil
	}
	config, err := KubernetesConfig()
	if err != nil {
		return nil, err
	}
	config.QPS, config.Burst = podQPS, podBurst
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("create the Kubernetes client: %w", err)
	}
	return NewPods(client.CoreV1(), s.PodNamespace, logger), nil
}

// Deleted reports whether the pod with that name and UID is being deleted. It
// asks until the API server answers or ctx ends. The answer is false for a pod
// that does not exist, since a worker may come from another namespace or from outside
// of Kubernetes. It is also false without permission to read the pod.
//
// A process asks once it can be told to end by a signal, because an earlier SIGTERM
// is lost: the kubelet stops the containers of a pod that is deleted while it starts
// within milliseconds, the kernel drops a signal for which the first process of a
// container has no handler yet, and there is no second one. The process would work
// on until the grace period of its pod is over
// (docs/decisions/008-pods-deleted-while-they-start.md).
func (p *Pods) Deleted(ctx context.Context, name, uid string) bool {
	if name == "" || uid == "" {
		return false
	}
	for pause := podPause; ; pause = min(2*pause, podPauseMax) {
		asking, cancel := context.WithTimeout(ctx, podTimeout)
		// Without a resource version the answer is no older than the question.
		pod, err := p.pods.Get(asking, name, metav1.GetOptions{})
		cancel()
		switch {
		case err == nil:
			return string(pod.UID) == uid && pod.DeletionTimestamp != nil
		case apierrors.IsNotFound(err), ctx.Err() != nil:
			return false
		}
		p.failed(name, err)
		if apierrors.IsForbidden(err) {
			return false // each worker of a large pool would ask again and again
		}
		if sleep.For(ctx, pause) != nil {
			return false
		}
	}
}

// ProducersDeleted reports whether all of a Producer's own pods are being deleted. It asks once, and waits for at most
// podTimeout.
func (p *Pods) ProducersDeleted(ctx context.Context, producer string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, podTimeout)
	defer cancel()
	list, err := p.pods.List(ctx, metav1.ListOptions{LabelSelector: podenv.ProducerSelector(producer), FieldSelector: "status.phase!=Failed,status.phase!=Succeeded"})
	if err != nil {
		return false, fmt.Errorf("list the pods of Producer %s: %w", producer, err)
	}
	return len(list.Items) > 0 && !slices.ContainsFunc(list.Items, func(pod corev1.Pod) bool { return pod.DeletionTimestamp == nil }), nil
}

func (p *Pods) failed(name string, err error) {
	if unlogged, ok := p.failures.Pass(""); ok {
		p.logger.Warn("failed to read a pod from the API server", "pod", name, "error", err, "unlogged", unlogged)
	}
}
