package children

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/relaystatus"
)

var relayImage = StockImage{Name: "example.com/relay:1", PullPolicy: corev1.PullNever}

// withSource returns a Producer with these fields in its spec, and those in its source.
func withSource(t *testing.T, spec, source string) *v1alpha1.Producer {
	t.Helper()
	return producerWithSpec(t, "sources: [{name: orders, postgres: {urlSecretKeyRef: {name: shop, key: uri}}, "+source+"}], "+spec)
}

// renderRelay returns the Deployment of the first source. present may be nil.
func renderRelay(t *testing.T, p *v1alpha1.Producer, image StockImage, present *appsv1.Deployment) *appsv1.Deployment {
	t.Helper()
	rendered := ""
	if present != nil {
		rendered = present.Annotations[RenderedAnnotation]
	}
	child, revision, err := RelayDeployment(p, &p.Spec.SourceList()[0], image, rendered)
	require.NoError(t, err)
	text, err := json.Marshal(child.Config)
	require.NoError(t, err)
	var d appsv1.Deployment
	require.NoError(t, json.Unmarshal(text, &d))
	require.NotEmpty(t, revision)
	require.Equal(t, revision, d.Spec.Template.Labels[v1alpha1.LabelRevision])
	return &d
}

func TestRelayGetsItsSourceAndItsProducer(t *testing.T) {
	p := withSource(t, "", "")
	p.Spec.SourceList()[0].Postgres.Table = `"a$(b)"`
	d := renderRelay(t, p, relayImage, nil)
	pod := d.Spec.Template.Spec
	require.Equal(t, "jobs-relay-orders", d.Name)
	require.Equal(t, "jobs-relay", pod.ServiceAccountName)
	require.False(t, *pod.AutomountServiceAccountToken)
	require.Equal(t, []string{"postgres"}, pod.Containers[0].Args)
	require.Equal(t, map[string]string{
		relaystatus.EnvName:     "orders",
		relaystatus.EnvProducer: "http://jobs.shop.svc", relaystatus.EnvDatabaseURLFile: "/var/run/workpull-source/url",
		relaystatus.EnvTable: `"a$$(b)"`, relaystatus.EnvHealthAddress: ":8081",
	}, env(pod.Containers[0]))
	require.Len(t, pod.Volumes, 1)
	require.Equal(t, &corev1.SecretVolumeSource{SecretName: "shop", Items: []corev1.KeyToPath{{Key: "uri", Path: "url"}}}, pod.Volumes[0].Secret)
	require.Len(t, pod.Tolerations, 2)
	for _, toleration := range pod.Tolerations {
		require.EqualValues(t, 10, *toleration.TolerationSeconds)
	}
}

func TestRelayOfRabbitMQGetsItsURLAsAFile(t *testing.T) {
	p := producerWithSpec(t, "sources: [{name: mails, rabbitmq: {urlSecretKeyRef: {name: broker, key: uri}, queue: a$(b)}}]")
	pod := renderRelay(t, p, relayImage, nil).Spec.Template.Spec
	require.Equal(t, []string{"rabbitmq"}, pod.Containers[0].Args)
	require.Equal(t, map[string]string{
		relaystatus.EnvName:     "mails",
		relaystatus.EnvProducer: "http://jobs.shop.svc", relaystatus.EnvBrokerURLFile: "/var/run/workpull-source/url",
		relaystatus.EnvQueue: "a$$(b)", relaystatus.EnvHealthAddress: ":8081",
	}, env(pod.Containers[0]))
	require.Equal(t, &corev1.SecretVolumeSource{SecretName: "broker", Items: []corev1.KeyToPath{{Key: "uri", Path: "url"}}}, pod.Volumes[0].Secret)
}

// The operator sets no variable of AWS, because one would override envFrom, and stop EKS from adding its own.
func TestRelayOfSQSGetsItsCredentialsFromTheTemplate(t *testing.T) {
	p := producerWithSpec(t, `sources: [{name: uploads, sqs: {queueURL: "https://sqs.example/1/a"},
	  template: {spec: {serviceAccountName: uploads, containers: [{name: relay, envFrom: [{secretRef: {name: aws}}]}]}}}]`)
	pod := renderRelay(t, p, relayImage, nil).Spec.Template.Spec
	require.Equal(t, []string{"sqs"}, pod.Containers[0].Args)
	require.Equal(t, map[string]string{
		relaystatus.EnvName:     "uploads",
		relaystatus.EnvProducer: "http://jobs.shop.svc", relaystatus.EnvQueueURL: "https://sqs.example/1/a", relaystatus.EnvHealthAddress: ":8081",
	}, env(pod.Containers[0]))
	require.Equal(t, "uploads", pod.ServiceAccountName)
	require.Equal(t, "aws", pod.Containers[0].EnvFrom[0].SecretRef.Name)
	require.Empty(t, pod.Volumes)
}

func TestRelayOfAClosedProducerGetsATokenAndNoKey(t *testing.T) {
	p := withSource(t, "intake: {auth: {apiKeysSecretName: keys}, tls: {secretName: https}}, security: {transport: MutualTLS}", "")
	pod := renderRelay(t, p, relayImage, nil).Spec.Template.Spec
	volumes, err := json.Marshal(pod.Volumes[1:])
	require.NoError(t, err)
	require.YAMLEq(t, `
- name: workpull-token
  projected: {sources: [{serviceAccountToken: {audience: workpull.dev/shop/jobs, expirationSeconds: 3600, path: token}}]}
- name: workpull-certificate
  projected:
    sources:
    - secret: {name: https, items: [{key: tls.crt, path: tls.crt}], optional: false}
    - secret: {name: https, items: [{key: ca.crt, path: ca.crt}], optional: true}`, string(volumes))
	require.Subset(t, env(pod.Containers[0]), map[string]string{
		relaystatus.EnvProducer:  "https://jobs.shop.svc:80",
		relaystatus.EnvTokenFile: "/var/run/workpull-token/token", relaystatus.EnvCertificateDir: "/var/run/workpull-certificate",
	})
}

func TestValuesOfASourcesTemplateStay(t *testing.T) {
	p := withSource(t, "", `template: {metadata: {labels: {team: shop}, annotations: {a: b}}, spec: {
	  serviceAccountName: orders, automountServiceAccountToken: true, terminationGracePeriodSeconds: 5, tolerations: [{operator: Exists}],
	  containers: [{name: proxy, image: proxy}, {name: relay, image: own, args: [--verbose], env: [{name: A, value: b}], livenessProbe: {tcpSocket: {port: 1}}}]}}`)
	before := p.DeepCopy()
	template, given := renderRelay(t, p, StockImage{}, nil).Spec.Template, before.Spec.SourceList()[0].Template
	require.Equal(t, before, p)
	require.Subset(t, template.Labels, given.Labels)
	require.Subset(t, template.Annotations, given.Annotations)
	pod, main := template.Spec, template.Spec.Containers[1]
	require.Equal(t, "orders", pod.ServiceAccountName)
	require.True(t, *pod.AutomountServiceAccountToken)
	require.EqualValues(t, 5, *pod.TerminationGracePeriodSeconds)
	require.Equal(t, given.Spec.Tolerations, pod.Tolerations)
	require.Empty(t, pod.Containers[0].VolumeMounts, "the sidecar does not get the database's URL")
	require.Equal(t, "own", main.Image)
	require.Equal(t, []string{"postgres", "--verbose"}, main.Args)
	require.Equal(t, "b", env(main)["A"])
	require.Equal(t, given.Spec.Containers[1].LivenessProbe, main.LivenessProbe)
}

// The operator and the members of a producer's cluster find workers and the active pod by these labels alone.
func TestCopiedLabelsMakeNoRelayAWorkerOrAProducer(t *testing.T) {
	p := withSource(t, "", "template: {}")
	want := renderRelay(t, p, relayImage, nil).Spec.Template.Labels
	p.Spec.SourceList()[0].Template.Labels = overlay(PoolLabels("pool", "other"), map[string]string{
		v1alpha1.LabelRole: v1alpha1.RoleActive, v1alpha1.LabelMembership: "Member", v1alpha1.LabelBudget: "gpus",
		v1alpha1.LabelRevision: "a", v1alpha1.LabelSource: "other",
	})
	require.Equal(t, want, renderRelay(t, p, relayImage, nil).Spec.Template.Labels)
}

func TestRelayIsReplacedOnlyForAChangeThatShowsInIt(t *testing.T) {
	present := renderRelay(t, withSource(t, "", ""), relayImage, nil)
	next := StockImage{Name: "example.com/relay:2"}
	restored := withSource(t, "", "")
	restored.Namespace = "copy"
	for name, c := range map[string]struct {
		p        *v1alpha1.Producer
		replaced bool
	}{
		"nothing":            {withSource(t, "", ""), false},
		"an empty template":  {withSource(t, "", "template: {spec: {}}"), false},
		"the producer's own": {withSource(t, "delivery: {maxAttempts: 2}, security: {transport: MutualTLS}, template: {metadata: {labels: {a: b}}}", ""), false},
		"the template":       {withSource(t, "", "template: {metadata: {labels: {a: b}}}"), true},
		"the Secret":         {producerWithSpec(t, "sources: [{name: orders, postgres: {urlSecretKeyRef: {name: other, key: uri}}}]"), true},
		"the kind":           {producerWithSpec(t, "sources: [{name: orders, rabbitmq: {urlSecretKeyRef: {name: shop, key: uri}, queue: a}}]"), true},
		"the intake's port":  {withSource(t, "intake: {service: {port: 81}}", ""), true},
		"authentication":     {withSource(t, "intake: {auth: {}}", ""), true},
		"the namespace":      {restored, true},
		"a restart":          {withSource(t, "template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: now}}}", ""), true},
	} {
		got := renderRelay(t, c.p, next, present)
		if !c.replaced {
			require.Equal(t, present, got, name)
			continue
		}
		require.Equal(t, renderRelay(t, c.p, next, nil), got, name)
		require.NotEqual(t, present.Spec.Template.Labels, got.Spec.Template.Labels, name)
		require.NotContains(t, got.Spec.Template.Annotations, v1alpha1.AnnotationRestartedAt, "%s: kubectl rollout restart needs this one", name)
	}
}

func TestRelayKeepsWhatAnotherOperatorRendered(t *testing.T) {
	p := withSource(t, "", "")
	present := renderRelay(t, p, relayImage, nil)
	present.Annotations[RenderedAnnotation] = strings.Replace(present.Annotations[RenderedAnnotation], `"terminationGracePeriodSeconds":60`, `"terminationGracePeriodSeconds":7`, 1)
	require.EqualValues(t, 7, *renderRelay(t, p, StockImage{}, present).Spec.Template.Spec.TerminationGracePeriodSeconds)

	_, _, err := RelayDeployment(p, &p.Spec.SourceList()[0], StockImage{}, "")
	require.ErrorIs(t, err, ErrNoRelayImage)
}

func TestSourcesDoNotChangeTheProducersWorkload(t *testing.T) {
	const closed = "intake: {auth: {}}, security: {networkPolicy: {}}"
	without, err := WorkloadWithGroup(producerWithSpec(t, closed), stock, NoFSGroup)
	require.NoError(t, err)
	with, err := WorkloadWithGroup(withSource(t, closed, ""), stock, NoFSGroup)
	require.NoError(t, err)
	require.Equal(t, without.Config, with.Config)
}

func TestRelaysReachOnlyTheIntakeAndAdmitOnlyTheOperator(t *testing.T) {
	const elsewhere = "[{podSelector: {matchLabels: {app: web}}}]"
	p := withSource(t, "security: {networkPolicy: {intakeFrom: "+elsewhere+", metricsFrom: "+elsewhere+"}}", "")
	relay := labels.Set(renderRelay(t, p, relayImage, nil).Spec.Template.Labels)
	operator := labels.Set{v1alpha1.LabelName: v1alpha1.NameWorkpull, v1alpha1.LabelComponent: v1alpha1.ComponentOperator}
	matches := func(config any, pod labels.Set) bool {
		var given *metav1.LabelSelector
		text, err := json.Marshal(config)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(text, &given))
		selector, err := metav1.LabelSelectorAsSelector(given)
		require.NoError(t, err)
		return selector.Matches(pod)
	}
	openTo := func(policy Child, pod labels.Set) (ports []int) {
		for _, rule := range policySpec(policy).Ingress {
			require.NotEmpty(t, rule.From, "a rule without clients admits all")
			for _, peer := range rule.From {
				if !matches(peer.PodSelector, pod) {
					continue
				}
				for _, port := range rule.Ports {
					ports = append(ports, port.Port.IntValue())
				}
			}
		}
		return ports
	}
	policies := NetworkPolicies(p, nil, "platform")
	require.Len(t, policies, 3)
	for i, want := range [][]int{{8080}, nil, nil} {
		require.Equal(t, want, openTo(policies[i], relay), policies[i].Name)
		require.Equal(t, i == 2, matches(policySpec(policies[i]).PodSelector, relay), policies[i].Name)
	}
	require.Equal(t, []int{8081, ambientTunnel}, openTo(policies[2], operator))
	require.Empty(t, openTo(policies[2], labels.Set{"app": "web"}))
	require.Empty(t, openTo(policies[0], sourceLabels("other", "orders")))
}
