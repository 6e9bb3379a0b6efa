package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

// The server of an HTTP handler listens on the address in this variable.
const hostVariable, allAddresses, loopback = "HOST", "0.0.0.0", "127.0.0.1"

func listensOn(host string) func(*v1alpha1.WorkerPoolSpec) {
	return func(spec *v1alpha1.WorkerPoolSpec) {
		spec.Worker.Handler = &v1alpha1.Handler{HTTP: &v1alpha1.HTTPHandler{Port: 8080, Path: "/"}}
		spec.Template.Spec.Containers[0].Env = []corev1.EnvVar{{Name: hostVariable, Value: host}}
	}
}

func isExposed(p *pod) bool { return p.env(hostVariable) == allAddresses }

// exposes reports whether strangers could reach the handler of a pool's template, against its owner's will.
func (w *world) exposes(pool *v1alpha1.WorkerPool) bool {
	return w.policyAfter == 0 && children.ClosedHandlerPort(pool) != 0 && pool.Spec.Template.Spec.Containers[0].Env[0].Value == allAddresses
}

// eachPool plays a test with a fixed pool and with an autoscaled one. Each has two workers.
func eachPool(t *testing.T, edit func(*v1alpha1.WorkerPoolSpec), test func(*world)) {
	for name, autoscaling := range map[string]*v1alpha1.Autoscaling{"fixed": nil, "autoscaled": between(2, 2)} {
		t.Run(name, func(t *testing.T) {
			play(t, 10, func(w *world) {
				w.addPool(mail, autoscaling, edit, func(spec *v1alpha1.WorkerPoolSpec) { spec.Replicas = new(int32(2)) })
				test(w)
			})
		})
	}
}

func TestExposedHandlerFailsItsTemplateUntilItIsCorrected(t *testing.T) {
	for name, remedy := range map[string]func(*v1alpha1.WorkerPoolSpec){
		"loopback": listensOn(loopback),
		"accepted": func(spec *v1alpha1.WorkerPoolSpec) { spec.Worker.Handler.HTTP.Exposed = true },
	} {
		t.Run(name, func(t *testing.T) {
			eachPool(t, listensOn(allAddresses), func(w *world) {
				w.submit(1, 2*time.Minute)
				w.run(time.Minute)
				w.requireReady("False HandlerExposed")
				require.Contains(w.t, readyCondition(w.pool(mail)).Message, "listen on 127.0.0.1")
				require.Len(w.t, w.workers(mail, anyPod), 1, "a running job finishes")

				w.restartOperator()
				w.submit(1, time.Second)
				w.run(15 * time.Minute)
				w.requireReady("False HandlerExposed")
				require.Empty(w.t, w.workers(mail, anyPod))
				require.Len(w.t, w.created, 2)
				require.EqualValues(w.t, 1, w.done)

				w.change(mail, remedy)
				w.run(time.Minute)
				w.requireReady("True Ready")
				require.EqualValues(w.t, 2, w.done)
			})
		})
	}
}

func TestPoolGoesBackFromAnExposedHandler(t *testing.T) {
	eachPool(t, listensOn(loopback), func(w *world) {
		w.setLoad(batches)
		w.run(time.Minute)
		good := w.workers(mail, anyPod)
		w.reconfigure(mail, listensOn(allAddresses))
		w.run(2 * time.Minute)
		require.Equal(w.t, good, w.workers(mail, anyPod))

		w.restartOperator()
		w.sicken(good[0], evicted)
		w.run(20 * time.Minute)
		w.requireReady("False HandlerExposed")
		require.Len(w.t, w.readyWorkers(), 2)
		require.Empty(w.t, w.workers(mail, isExposed))
		require.Len(w.t, w.created, 4, "two workers, one trial and one replacement")
	})
}

// The first template was never cleared, so it is no template to go back to.
func TestPoolDoesNotGoBackToAnUntriedHandler(t *testing.T) {
	eachPool(t, listensOn(allAddresses), func(w *world) {
		w.run(10 * time.Second)
		w.deploy(mail, healthy)
		w.run(5 * time.Minute)
		w.requireReady("False HandlerExposed")
		require.Empty(w.t, w.pool(mail).Status.CurrentRevision)
	})
}

func TestNetworkPolicyMayTakeAMoment(t *testing.T) {
	eachPool(t, listensOn(allAddresses), func(w *world) {
		w.policyAfter = 15 * time.Second
		w.run(time.Minute)
		w.requireReady("True Ready")
		require.Empty(w.t, w.deleted)
	})
}
