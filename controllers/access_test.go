package controllers_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/podenv"
)

func TestCallersChangeWithoutAPodBeingReplaced(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	p := producerWithTransport(ns, "jobs", "")
	create(t, p)
	waitFor := func(callers string) corev1.PodTemplateSpec {
		eventually(t, "the callers "+callers, func(c *complaints) {
			assert.Equal(c, callers, string(waitForKeys(t, ns, "jobs").Data["jobs.callers"]))
		})
		quiet(t, o)
		return waitForTemplate(t, ns, mutualTLS)
	}
	const ownNamespace = `[{"ownNamespace":true,"roles":["Change"]}]`
	first := waitFor(ownNamespace)
	require.True(t, children.HasCallers(&first.Spec))
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "producer", Labels: first.Labels}, Spec: *first.Spec.DeepCopy()}
	create(t, pod)
	schedule(t, pod)

	for _, step := range []struct{ auth, callers string }{
		{`{}`, "[]"},
		{`{"callers":[{"anyone":true,"roles":["Read"]}]}`, `[{"anyone":true,"roles":["Read"]}]`},
		{`null`, ownNamespace}, // a bare `auth:`
	} {
		patch := `[{"op":"add","path":"/spec/intake/auth","value":` + step.auth + `}]`
		require.NoError(t, api.Patch(t.Context(), p, client.RawPatch(types.JSONPatchType, []byte(patch))))
		require.Equal(t, first, waitFor(step.callers))
	}
	read(t, ns, pod.Name, pod)
	require.Contains(t, pod.Annotations, "workpull.dev/callers-changed", "the kubelet then updates the file at once")

	change(t, p, func(p *v1alpha1.Producer) {
		p.Spec.Intake.Auth, p.Spec.Intake.TLS = &v1alpha1.IntakeAuth{APIKeysSecretName: "keys"}, &v1alpha1.IntakeTLS{SecretName: "https"}
	})
	require.Contains(t, waitFor("[]").Spec.Containers[0].Env, corev1.EnvVar{Name: podenv.IntakeTLSDir, Value: "/var/run/workpull-https"})
	require.Contains(t, waitForEvent(t, p, v1alpha1.EventPodsReplaced), "a change to spec.intake.auth.apiKeysSecretName, spec.intake.tls;")
	read(t, ns, p.Name, p)
	require.Equal(t, "https://jobs."+ns+".svc:80", p.Status.Endpoint)
}

func TestInvalidAccessIsRefused(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	caller := func(text string) string { return "intake: {auth: {apiKeysSecretName: keys, callers: [" + text + "]}}" }
	for spec, want := range map[string]string{
		caller("{roles: [Read]}"): "exactly one of ownNamespace: true, serviceAccount, apiKey and anyone: true",
		caller("{apiKey: a, serviceAccount: {name: a}, roles: [Read]}"):      "exactly one of",
		caller("{ownNamespace: true, anyone: true, roles: [Read]}"):          "exactly one of",
		caller("{anyone: false, roles: [Read]}"):                             "exactly one of",
		caller("{ownNamespace: true, roles: [Change]}"):                      `"Submit", "Read", "Operate"`,
		caller("{apiKey: a, roles: [read]}"):                                 `"Submit", "Read", "Operate"`,
		caller("{apiKey: a, roles: []}"):                                     "one or more of Submit",
		caller("{apiKey: a, roles: Read}"):                                   "[Submit, Read]",
		caller("{apiKey: 'a/b=', roles: [Read]}"):                            "not the key itself",
		caller("{serviceAccount: web, roles: [Read]}"):                       "{namespace: shop, name: web}",
		caller("{serviceAccount: {name: shop/web}, roles: [Read]}"):          "without its namespace",
		caller("{serviceAccount: {namespace: '*', name: a}, roles: [Read]}"): "name of one namespace",
		caller(strings.Repeat("{apiKey: a, roles: [Read]},", 33)):            "at most 32",
		"intake: {auth: {callers: [{apiKey: a, roles: [Read]}]}}":            "apiKeysSecretName",
		"intake: {auth: {apiKeysSecretName: Keys}}":                          "such as jobs-keys",
		"intake: {tls: {secretName: shop/https}}":                            "such as jobs-https",
		"intake: {tls: true}":                                                "{secretName: jobs-https}",

		"intake: {auth: {}}, template: {spec: {hostNetwork: true, containers: [{name: producer}]}}": "opens the admin port",
	} {
		for judge, err := range verdicts(t, ns, typedProducer(spec)) {
			assert.ErrorContains(t, err, want, "%s: %s", judge, spec)
		}
	}
	open, closed := newProducer(ns, "open"), newProducer(ns, "closed")
	closed.Spec.Intake.Auth = &v1alpha1.IntakeAuth{}
	named := newProducer(ns, "named")
	named.Spec.Intake.Auth, named.Spec.Intake.TLS = &v1alpha1.IntakeAuth{APIKeysSecretName: "a"}, &v1alpha1.IntakeTLS{SecretName: "a"}
	create(t, open, closed, named)
	set := func(p *v1alpha1.Producer, intake string) error {
		return api.Patch(t.Context(), p, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"intake":`+intake+`}}`)))
	}
	require.NoError(t, set(open, `{"auth":{"callers":[{"ownNamespace":true,"roles":["Read"]}]}}`))
	require.Empty(t, open.Warnings(), "that caller has no credentials")
	require.NoError(t, set(open, `{"auth":null}`))
	require.ErrorContains(t, set(open, `{"tls":{"secretName":"a"}}`), "create a second Producer")
	require.ErrorContains(t, set(closed, `{"auth":{"apiKeysSecretName":"keys"}}`), "create a second Producer")
	for _, patch := range []string{`{"tls":null}`, `{"tls":{"secretName":"b"}}`, `{"auth":{"apiKeysSecretName":null}}`, `{"auth":{"apiKeysSecretName":"b"}}`} {
		require.ErrorContains(t, set(named, patch), "create a second Producer", patch)
	}
	require.NoError(t, set(named, `{"maxPending":5}`))
	require.Empty(t, closed.Warnings())
	require.NoError(t, set(closed, `{"auth":{"callers":[{"serviceAccount":{"name":"web"},"roles":["Read"]}]}}`))
	require.Contains(t, closed.Warnings()[0], "clear text")
}
