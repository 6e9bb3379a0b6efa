package children

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// Every field of a Producer, and whether its change replaces the pods. The name that
// a user reads in the event is the field's.
func TestChangesThatReplaceThePods(t *testing.T) {
	template := func(edit func(*corev1.PodTemplateSpec)) func(*v1alpha1.Producer) {
		return func(p *v1alpha1.Producer) {
			p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "producer"}}}}
			edit(p.Spec.Template)
		}
	}
	results := func(size string) func(*v1alpha1.Producer) {
		return func(p *v1alpha1.Producer) {
			p.Spec.Delivery.Results = &v1alpha1.Results{MaxBytes: new(resource.MustParse(size))}
			p.SetDefaults()
		}
	}
	none := func(*v1alpha1.Producer) {}
	for name, c := range map[string]struct {
		before, change func(*v1alpha1.Producer)
		want           []string
	}{
		"nothing":      {none, none, nil},
		"service port": {none, func(p *v1alpha1.Producer) { p.Spec.Intake.Service.Port = 81 }, nil},
		"service type": {none, func(p *v1alpha1.Producer) { p.Spec.Intake.Service.Type = corev1.ServiceTypeNodePort }, nil},
		"intake": {none, func(p *v1alpha1.Producer) { p.Spec.Intake.MaxPending, p.Spec.Intake.MaxJobBytes = 7, 7 },
			[]string{"spec.intake.maxJobBytes", "spec.intake.maxPending"}},
		"delivery": {none, func(p *v1alpha1.Producer) {
			d := &p.Spec.Delivery
			d.MaxAttempts, d.QueueRetry.Attempts = 7, 7
			for _, t := range []*metav1.Duration{&d.Backoff.Initial, d.Backoff.Max, d.DeduplicationWindow, &d.RetryInterval, &d.QueueRetry.Backoff} {
				t.Duration = 7 * time.Second
			}
		}, []string{
			"spec.delivery.backoff.initial", "spec.delivery.backoff.max", "spec.delivery.deduplicationWindow", "spec.delivery.maxAttempts",
			"spec.delivery.queueRetry.attempts", "spec.delivery.queueRetry.backoff", "spec.delivery.retryInterval",
		}},
		"no more results": {none, func(p *v1alpha1.Producer) { p.Spec.Delivery.Results.Retention.Duration = 0 },
			[]string{"spec.delivery.results.retention"}},
		"no more history":          {none, func(p *v1alpha1.Producer) { p.Spec.Delivery.History.Duration = 0 }, []string{"spec.delivery.history"}},
		"smaller results":          {none, results("256Ki"), []string{"spec.delivery.results.maxBytes"}},
		"the same size of results": {results("1Mi"), results("1048576"), nil},
		"a first standby":          {inPostgres(1), inPostgres(2), []string{"spec.replicas"}},
		"another standby":          {inPostgres(2), inPostgres(3), nil},
		"no standby":               {inPostgres(2), inPostgres(1), []string{"spec.replicas"}},
		"another database":         {inPostgres(1), func(p *v1alpha1.Producer) { p.Spec.Queue.Postgres.URLSecretKeyRef.Key = "other" }, []string{"spec.queue.postgres.urlSecretKeyRef"}},
		"a larger volume": {onVolume(), onVolume(func(c *v1alpha1.VolumeClaimTemplate) {
			c.Spec.Resources.Requests.Storage = resource.MustParse("20Gi")
		}), nil},
		"an image": {none, template(func(t *corev1.PodTemplateSpec) { t.Spec.Containers[0].Image = "other" }), []string{
			"spec.template.spec.containers[producer].args", "spec.template.spec.containers[producer].image",
			"spec.template.spec.containers[producer].imagePullPolicy", "spec.template.spec.containers[producer].securityContext.readOnlyRootFilesystem",
			"spec.template.spec.containers[producer].startupProbe.failureThreshold", "spec.template.spec.containers[producer].startupProbe.httpGet.path",
			"spec.template.spec.containers[producer].startupProbe.timeoutSeconds",
			"spec.template.spec.containers[producer].volumeMounts[workpull-tmp]", "spec.template.spec.nodeSelector", "spec.template.spec.volumes[workpull-tmp]",
		}},
		"a variable": {none, template(func(t *corev1.PodTemplateSpec) {
			t.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "GOMEMLIMIT", Value: "1GiB"}}
		}), []string{"spec.template.spec.containers[producer].env[GOMEMLIMIT]"}},
		"a node": {none, template(func(t *corev1.PodTemplateSpec) { t.Spec.NodeSelector = map[string]string{"disk": "fast"} }),
			[]string{"spec.template.spec.nodeSelector.disk"}},
		"an annotation": {none, template(func(t *corev1.PodTemplateSpec) { t.Annotations = map[string]string{"a": "b"} }),
			[]string{"spec.template.metadata.annotations.a"}},
	} {
		t.Run(name, func(t *testing.T) {
			p := producer(c.before)
			before := workload(t, p)
			c.change(p)
			got, err := templateChanges(p, podTemplate(before.Config), podTemplate(workload(t, p).Config))
			require.NoError(t, err)
			require.Equal(t, c.want, got)
		})
	}

	p := producer()
	later, err := Workload(p, StockImage{Name: "example.com/workpull:2", PullPolicy: stock.PullPolicy})
	require.NoError(t, err)
	got, err := templateChanges(p, podTemplate(workload(t, p).Config), podTemplate(later.Config))
	require.NoError(t, err)
	require.Equal(t, []string{"the operator's stock image"}, got)
}
