package producer

import (
	"net"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/node"
)

// pollClock is fake for the wait for sidecars. Its timers, which end the producer, are real.
type pollClock struct {
	clock.RealClock
	fake *clocktesting.FakeClock
}

func (c pollClock) Now() time.Time                         { return c.fake.Now() }
func (c pollClock) Since(t time.Time) time.Duration        { return c.fake.Since(t) }
func (c pollClock) After(d time.Duration) <-chan time.Time { return c.fake.After(d) }

func TestSidecarsMayTakeTheAdminPortFirst(t *testing.T) {
	client, err := kubernetes.NewForConfig(sharedAPIServer(t))
	require.NoError(t, err)
	pods := client.CoreV1().Pods("default")
	exporter := []corev1.Container{{Name: "exporter", Image: "none"}}
	native := []corev1.Container{{Name: "exporter", Image: "none", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}}
	now := time.Now()
	runningFor := func(d time.Duration) []corev1.ContainerStatus {
		running := &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(now.Add(-d))}
		return []corev1.ContainerStatus{{Name: "exporter", Ready: true, State: corev1.ContainerState{Running: running}}}
	}
	ready := runningFor(0)
	for name, c := range map[string]struct {
		spec    corev1.PodSpec
		status  corev1.PodStatus
		wait    time.Duration
		listens bool // in the last second of the wait
	}{
		"no-sidecar":                 {spec: corev1.PodSpec{InitContainers: exporter}},
		"listens":                    {corev1.PodSpec{Containers: exporter}, corev1.PodStatus{ContainerStatuses: ready}, 5 * time.Second, true},
		"native-sidecar-listens":     {corev1.PodSpec{InitContainers: native}, corev1.PodStatus{InitContainerStatuses: ready}, 5 * time.Second, true},
		"uses-another-port":          {corev1.PodSpec{Containers: exporter}, corev1.PodStatus{ContainerStatuses: ready}, 5 * time.Second, false},
		"only-the-producer-restarts": {spec: corev1.PodSpec{Containers: exporter}, status: corev1.PodStatus{ContainerStatuses: runningFor(time.Hour)}},
		"is-never-ready":             {spec: corev1.PodSpec{Containers: exporter}, wait: time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			c.spec.Containers = append(c.spec.Containers, corev1.Container{Name: "producer", Image: "none"})
			pod, err := pods.Create(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: c.spec}, metav1.CreateOptions{})
			require.NoError(t, err)
			pod.Status = c.status
			_, err = pods.UpdateStatus(t.Context(), pod, metav1.UpdateOptions{})
			require.NoError(t, err)

			p, r := inProcess(t, settings(t, map[string]string{podenv.PodName: name, podenv.AdminPort: "8082"}))
			p.settings.AdminPort = testport.Free(t, 1)[0] // this machine's 8082 may be in use
			address := "127.0.0.1:" + strconv.Itoa(p.settings.AdminPort)
			fake := clocktesting.NewFakeClock(now)
			p.pods, p.clock = node.NewPods(client.CoreV1(), "default", p.logger), pollClock{fake: fake}
			r.runs(t, p)
			r.answers(t, 202, "POST", "/v1/jobs?id=a", "x")
			if c.wait > 0 {
				await.True(t, "the producer waits", fake.HasWaiters)
				fake.Step(c.wait - time.Second)
				await.True(t, "the producer still waits", fake.HasWaiters)
				require.ErrorContains(t, p.ready(t.Context()), "sidecars")
			}
			if c.listens {
				sidecar, err := net.Listen("tcp", address)
				require.NoError(t, err)
				defer sidecar.Close()
			}
			fake.Step(time.Second)
			r.becomesReady(t, "the wait is over")
			if !c.listens {
				(&running{base: "http://" + address}).answers(t, 200, "GET", "/v1/jobs", "")
				return
			}
			r.logged(t, "the admin port is off")
			require.Regexp(t, `^the admin port, which is off .*containers\[\].ports`, r.call(t, "GET", "/v1/jobs", "").problem(t).Wanted)
		})
	}
}
