package controllers_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// policy makes the API server change objects of a resource in a namespace, by JSON
// patches in CEL. It returns when the policy acts on probe.
func policy(t *testing.T, ns, group, resource, patches string, probe client.Object, acts func(client.Object) bool) {
	t.Helper()
	probe.SetNamespace(ns)
	probe.SetName("probe")
	startPolicy(t, ns, group, resource, patches, func(c *complaints) {
		made := probe.DeepCopyObject().(client.Object)
		if assert.NoError(c, api.Create(t.Context(), made, client.DryRunAll)) {
			assert.True(c, acts(made))
		}
	})
}

// startPolicy makes a policy, and returns when acts has no complaint.
func startPolicy(t *testing.T, ns, group, resource, patches string, acts func(*complaints)) {
	t.Helper()
	name := strings.ReplaceAll(resource, "/", "-") + "-" + ns
	rule := admissionv1.Rule{APIGroups: []string{group}, APIVersions: []string{"*"}, Resources: []string{resource}}
	p := &admissionv1.MutatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: admissionv1.MutatingAdmissionPolicySpec{
		FailurePolicy:      ptr.To(admissionv1.Fail),
		ReinvocationPolicy: admissionv1.NeverReinvocationPolicy,
		MatchConstraints: &admissionv1.MatchResources{ResourceRules: []admissionv1.NamedRuleWithOperations{{
			RuleWithOperations: admissionv1.RuleWithOperations{Operations: []admissionv1.OperationType{admissionv1.Create, admissionv1.Update}, Rule: rule},
		}}},
		Mutations: []admissionv1.Mutation{{
			PatchType: admissionv1.PatchTypeJSONPatch, JSONPatch: &admissionv1.JSONPatch{Expression: patches},
		}},
	}}
	binding := &admissionv1.MutatingAdmissionPolicyBinding{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: admissionv1.MutatingAdmissionPolicyBindingSpec{
		PolicyName: name,
		MatchResources: &admissionv1.MatchResources{
			NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: ns}},
		},
	}}
	create(t, asServed(t, p), asServed(t, binding))
	eventually(t, "the policy acts", acts)
}

// policyVersion returns the version in which the API server has MutatingAdmissionPolicy, or "".
func policyVersion() string {
	switch {
	case apiMinor >= 36:
		return "v1"
	case apiMinor >= 34:
		return "v1beta1"
	}
	return ""
}

// asServed returns a policy or its binding in that version.
func asServed(t *testing.T, typed client.Object) client.Object {
	t.Helper()
	if policyVersion() == "" {
		t.Skip("MutatingAdmissionPolicy needs Kubernetes 1.34")
	}
	kind, err := api.GroupVersionKindFor(typed)
	require.NoError(t, err)
	kind.Version = policyVersion()
	served := &unstructured.Unstructured{}
	served.Object, err = runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	require.NoError(t, err)
	served.SetGroupVersionKind(kind)
	return served
}

// podsAndLabels is the least that a workload needs.
func podsAndLabels() (*metav1.LabelSelector, corev1.PodTemplateSpec) {
	labels := map[string]string{"probe": "yes"}
	return &metav1.LabelSelector{MatchLabels: labels}, corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{Labels: labels},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "x", Image: "x"}}},
	}
}

// rolledOut reports a Deployment's pods as its controller does.
func rolledOut(t *testing.T, ns string) *appsv1.Deployment {
	t.Helper()
	var d appsv1.Deployment
	read(t, ns, "jobs-producer", &d)
	d.Status = appsv1.DeploymentStatus{ObservedGeneration: d.Generation,
		Replicas: *d.Spec.Replicas, UpdatedReplicas: *d.Spec.Replicas, AvailableReplicas: *d.Spec.Replicas, ReadyReplicas: *d.Spec.Replicas}
	require.NoError(t, api.Status().Update(t.Context(), &d))
	return &d
}

// A policy that changes what the operator writes is told once and left alone. What a
// person changes is still put right.
func TestPolicyThatChangesTheDeploymentIsLeftAlone(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	selector, template := podsAndLabels()
	policy(t, ns, "apps", "deployments", `[JSONPatch{op: "replace", path: "/spec/template/spec/terminationGracePeriodSeconds", value: 60}]`,
		&appsv1.Deployment{Spec: appsv1.DeploymentSpec{Selector: selector, Template: template}},
		func(o client.Object) bool { return *podTemplate(o).Spec.TerminationGracePeriodSeconds == 60 })
	o, stop := operator(t, ns)
	p := newProducer(ns, "jobs")
	create(t, p)
	waitForCondition(t, p, "Degraded", "False AsExpected")
	before := quiet(t, o)
	deployment := rolledOut(t, ns)
	waitForCondition(t, p, "Progressing", "False Stable")
	require.Equal(t, before+1, quiet(t, o), "the status, and nothing else")
	told := func(want int) {
		t.Helper()
		eventually(t, "the field is named", func(c *complaints) {
			notes := eventsOf(t, c, p, v1alpha1.EventFieldsOverridden)
			if assert.Len(c, notes, want) {
				assert.Contains(c, notes[0], "Deployment jobs-producer differs from what the operator applied")
				assert.Contains(c, notes[0], ": spec.template.spec.terminationGracePeriodSeconds")
			}
		})
	}
	told(1)

	change(t, deployment, func(d *appsv1.Deployment) {
		d.Spec.Replicas = ptr.To[int32](0)
		delete(d.Labels, v1alpha1.LabelInstance)
	})
	eventually(t, "a change by hand is put right", func(c *complaints) {
		read(t, ns, "jobs-producer", deployment)
		assert.Equal(c, int32(1), *deployment.Spec.Replicas)
		assert.Equal(c, "jobs", deployment.Labels[v1alpha1.LabelInstance])
	})
	quiet(t, o)
	told(1)
	stop()

	read(t, ns, "jobs-producer", deployment)
	again, _ := operator(t, ns)
	quiet(t, again)
	version := deployment.ResourceVersion
	read(t, ns, "jobs-producer", deployment)
	require.Equal(t, version, deployment.ResourceVersion, "the next operator changes nothing either")
}

// A policy is deleted, and then the operator starts again. What the policy made of the pod
// template stays, because the pod would be replaced otherwise, and jobs in memory lost.
func TestDeletedPolicyReplacesNoPodWhenTheOperatorStarts(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	selector, template := podsAndLabels()
	probe := &appsv1.Deployment{Spec: appsv1.DeploymentSpec{Selector: selector, Template: template}}
	acts := func(o client.Object) bool { return *podTemplate(o).Spec.TerminationGracePeriodSeconds == 77 }
	policy(t, ns, "apps", "deployments", `[JSONPatch{op: "replace", path: "/spec/template/spec/terminationGracePeriodSeconds", value: 77}]`, probe, acts)
	first, stop := operator(t, ns)
	p := newProducer(ns, "jobs")
	create(t, p)
	waitForCondition(t, p, "Degraded", "False AsExpected")
	var deployment appsv1.Deployment
	read(t, ns, "jobs-producer", &deployment)
	producerPod(t, ns, "jobs-producer-0", &deployment.Spec.Template)
	quiet(t, first)
	stop()

	name := metav1.ObjectMeta{Name: "deployments-" + ns}
	require.NoError(t, api.Delete(t.Context(), asServed(t, &admissionv1.MutatingAdmissionPolicyBinding{ObjectMeta: name})))
	require.NoError(t, api.Delete(t.Context(), asServed(t, &admissionv1.MutatingAdmissionPolicy{ObjectMeta: name})))
	eventually(t, "the policy is gone", func(c *complaints) {
		made := probe.DeepCopy()
		if assert.NoError(c, api.Create(t.Context(), made, client.DryRunAll)) {
			assert.False(c, acts(made))
		}
	})
	before, _ := templateOf(t, ns, &appsv1.Deployment{})
	second, _ := operator(t, ns)
	require.Zero(t, quiet(t, second))
	after, _ := templateOf(t, ns, &appsv1.Deployment{})
	require.Equal(t, before, after)

	change(t, &deployment, func(d *appsv1.Deployment) { d.Spec.Template.Spec.Containers[0].Image = "example.com/other:1" })
	eventually(t, "a change by hand is undone", func(c *complaints) {
		after, _ := templateOf(t, ns, &appsv1.Deployment{})
		assert.Equal(c, before, after)
	})
}

// A StatefulSet has jobs. It is not made again for what a policy adds to its claim or
// makes of the claim's size, nor for a label that the user changes.
func TestPolicyThatChangesTheClaimIsLeftAlone(t *testing.T) {
	t.Parallel()
	for name, patch := range map[string]string{
		"label": `JSONPatch{op: "add", path: "/spec/volumeClaimTemplates/0/metadata/labels/owner", value: "infra"}`,
		"size":  `JSONPatch{op: "replace", path: "/spec/volumeClaimTemplates/0/spec/resources/requests/storage", value: "1Gi"}`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := namespace(t)
			selector, template := podsAndLabels()
			claim := corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "x", Labels: map[string]string{"a": "b"}}}
			claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
			claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("3Gi")}
			policy(t, ns, "apps", "statefulsets", fmt.Sprintf("[%s]", patch),
				&appsv1.StatefulSet{Spec: appsv1.StatefulSetSpec{Selector: selector, Template: template, VolumeClaimTemplates: []corev1.PersistentVolumeClaim{claim}}},
				func(o client.Object) bool {
					claim := o.(*appsv1.StatefulSet).Spec.VolumeClaimTemplates[0]
					return claim.Labels["owner"] == "infra" || claim.Spec.Resources.Requests.Storage().String() == "1Gi"
				})
			o, stop := operator(t, ns)
			p := onVolume(newProducer(ns, "jobs"), "2Gi")
			create(t, p)
			waitForCondition(t, p, "Degraded", "False AsExpected")
			quiet(t, o)
			var set appsv1.StatefulSet
			read(t, ns, "jobs-producer", &set)
			require.Nil(t, set.DeletionTimestamp)
			uid := set.UID

			change(t, p, func(p *v1alpha1.Producer) {
				p.Spec.Queue.Embedded.VolumeClaimTemplate.Metadata.Labels = map[string]string{"team": "other"}
			})
			quiet(t, o)
			stop()
			again, _ := operator(t, ns)
			quiet(t, again)
			read(t, ns, "jobs-producer", &set)
			require.Equal(t, uid, set.UID)
			require.Nil(t, set.DeletionTimestamp)
		})
	}
}

// The API server fills apiVersion of a fieldRef, which belongs to the operator as a whole.
func TestDefaultsWithinTheTemplateAreNoDifference(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	p := newProducer(ns, "jobs")
	p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{
		Name: "producer", Env: []corev1.EnvVar{{Name: "NODE", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "spec.nodeName"}}}},
	}}}}
	create(t, p)
	waitForCondition(t, p, "Degraded", "False AsExpected")
	quiet(t, o)
	rolledOut(t, ns)
	waitForCondition(t, p, "Progressing", "False Stable")
	quiet(t, o)
	require.Empty(t, eventsOf(t, t, p, v1alpha1.EventFieldsOverridden), "a default overrides nothing")
}

// The same holds for the other objects of Producers and WorkerPools.
func TestPolicyThatChangesServicesAndAccountsIsLeftAlone(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	label := `[JSONPatch{op: "add", path: "/metadata/labels/app.kubernetes.io~1name", value: "renamed"}]`
	renamed := func(o client.Object) bool { return o.GetLabels()[v1alpha1.LabelName] == "renamed" }
	labels := metav1.ObjectMeta{Labels: map[string]string{"a": "b"}}
	policy(t, ns, "", "services", label, &corev1.Service{ObjectMeta: labels, Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 1}}}}, renamed)
	policy(t, ns, "", "serviceaccounts", label, &corev1.ServiceAccount{ObjectMeta: labels}, renamed)
	o, _ := operator(t, ns)
	p := newProducer(ns, "jobs")
	w := newPool(ns, "pool", "jobs", 0)
	w.Spec.Worker.Membership = v1alpha1.MembershipMember
	create(t, p, w)
	waitForCondition(t, p, "Degraded", "False AsExpected")
	waitForCondition(t, w, "Degraded", "False AsExpected")
	quiet(t, o)
	for owner, want := range map[client.Object][]string{
		p: {"Service jobs differs", "Service jobs-producer differs", "ServiceAccount jobs-producer differs"},
		w: {"ServiceAccount pool-worker differs"},
	} {
		eventually(t, "the field is named once for each object", func(c *complaints) {
			notes := eventsOf(t, c, owner, v1alpha1.EventFieldsOverridden)
			if assert.Len(c, notes, len(want)) {
				for _, text := range want {
					assert.Contains(c, fmt.Sprint(notes), text)
				}
				assert.Contains(c, notes[0], "metadata.labels.app.kubernetes.io/name")
			}
		})
	}
}

// A platform may set app.kubernetes.io/managed-by on all pods. The operator still knows its own.
func TestPolicyThatChangesManagedByHidesNoPod(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	_, template := podsAndLabels()
	policy(t, ns, "", "pods", `[JSONPatch{op: "add", path: "/metadata/labels/app.kubernetes.io~1managed-by", value: "platform"}]`,
		&corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec},
		func(o client.Object) bool { return o.GetLabels()[v1alpha1.LabelManagedBy] == "platform" })
	operator(t, ns)
	pool := newPool(ns, "pool", "jobs", 1)
	create(t, newProducer(ns, "jobs"), pool)
	makeReady(t, waitForPods(t, ns, "pool", "pool-0"), "pool-0")
	waitForCondition(t, pool, v1alpha1.ConditionReady, "True Ready")
}

// The status is written once as well, whatever a policy makes of it.
func TestPolicyThatChangesTheStatusIsLeftAlone(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	p, w := newProducer(ns, "jobs"), newPool(ns, "pool", "jobs", 0)
	create(t, p, w)
	startPolicy(t, ns, "workpull.dev", "producers/status", `[JSONPatch{op: "add", path: "/status/endpoint", value: "https://jobs.example.com"}]`, func(c *complaints) {
		probe := p.DeepCopy()
		probe.Status.Endpoint = "x"
		assert.NoError(c, api.Status().Update(t.Context(), probe, client.DryRunAll))
		assert.Equal(c, "https://jobs.example.com", probe.Status.Endpoint)
	})
	startPolicy(t, ns, "workpull.dev", "workerpools/status", `[JSONPatch{op: "add", path: "/status/selector", value: "a=b"}]`, func(c *complaints) {
		probe := w.DeepCopy()
		probe.Status.Selector = "x"
		assert.NoError(c, api.Status().Update(t.Context(), probe, client.DryRunAll))
		assert.Equal(c, "a=b", probe.Status.Selector)
	})
	o, _ := operator(t, ns)
	waitForCondition(t, p, "Degraded", "False AsExpected")
	waitForCondition(t, w, "Degraded", "False AsExpected")
	quiet(t, o)
	require.Equal(t, "https://jobs.example.com", p.Status.Endpoint)
}
