package charts_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/workpull/operator/internal/testing/programs"
)

func TestOperatorHasTheGeneratedRules(t *testing.T) {
	rendered := mustTemplate(t, operatorChart, "")
	require.Equal(t, generatedRules(t), named[*rbacv1.ClusterRole](t, rendered, "workpull-operator").Rules)

	binding := named[*rbacv1.ClusterRoleBinding](t, rendered, "workpull-operator")
	require.Equal(t, rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "workpull-operator"}, binding.RoleRef)
	require.Equal(t, []rbacv1.Subject{{Kind: "ServiceAccount", Name: "workpull-operator", Namespace: "system"}}, binding.Subjects)
	require.Equal(t, "workpull-operator", deployment(t, rendered).Spec.Template.Spec.ServiceAccountName)
	named[*corev1.ServiceAccount](t, rendered, "workpull-operator")
}

func TestNoRuleHasAWildcard(t *testing.T) {
	rendered := mustTemplate(t, operatorChart, "")
	for _, role := range all[*rbacv1.ClusterRole](rendered) {
		for _, rule := range role.Rules {
			for _, values := range [][]string{rule.APIGroups, rule.Resources, rule.Verbs} {
				require.NotContains(t, values, "*", "%s: %v", role.Name, rule)
			}
		}
	}
}

func TestWatchNamespacesGivesRolesInThemAndNoClusterRole(t *testing.T) {
	rendered := mustTemplate(t, operatorChart, "watchNamespaces: [blue, green]")

	require.Empty(t, all[*rbacv1.ClusterRoleBinding](rendered), "nothing is granted in all namespaces")
	for _, role := range all[*rbacv1.ClusterRole](rendered) {
		require.Equal(t, "true", role.Labels["rbac.authorization.k8s.io/aggregate-to-admin"], "%s is for users", role.Name)
	}

	var want []rbacv1.PolicyRule
	for _, rule := range generatedRules(t) { // a Role cannot give what is not in a namespace, except the Namespace itself
		rule.Resources = slices.DeleteFunc(rule.Resources, func(r string) bool { return r == "nodes" || r == "persistentvolumes" })
		if len(rule.Resources) > 0 {
			want = append(want, rule)
		}
	}
	var namespaces []string
	for _, role := range all[*rbacv1.Role](rendered) {
		if role.Name != "workpull-operator" {
			continue
		}
		namespaces = append(namespaces, role.Namespace)
		require.Equal(t, want, role.Rules)
	}
	require.Equal(t, []string{"blue", "green"}, namespaces)
	for _, binding := range all[*rbacv1.RoleBinding](rendered) {
		require.Equal(t, []rbacv1.Subject{{Kind: "ServiceAccount", Name: "workpull-operator", Namespace: "system"}}, binding.Subjects)
	}
	require.Contains(t, deployment(t, rendered).Spec.Template.Spec.Containers[0].Args, "--watch-namespaces=blue,green")
}

func TestImageReferences(t *testing.T) {
	digest := "sha256:" + strings.Repeat("ab", 32)
	for name, test := range map[string]struct{ values, want string }{
		"default":             {``, "workpull/operator:v0.7.0-dev"},
		"registry":            {`{registry: localhost}`, "localhost/workpull/operator:v0.7.0-dev"},
		"registry with port":  {`{registry: "example.com:5000"}`, "example.com:5000/workpull/operator:v0.7.0-dev"},
		"registry and folder": {`{registry: example.com/mirror/}`, "example.com/mirror/workpull/operator:v0.7.0-dev"},
		"repository and tag":  {`{repository: wp, tag: dev}`, "wp:dev"},
		"digest wins":         {`{tag: dev, digest: "` + digest + `"}`, "workpull/operator@" + digest},
	} {
		t.Run(name, func(t *testing.T) {
			values := ""
			if test.values != "" {
				values = "image: " + test.values + "\nworkpullImage: " + test.values
			}
			container := deployment(t, mustTemplate(t, operatorChart, values)).Spec.Template.Spec.Containers[0]
			require.Equal(t, test.want, container.Image)
			stock := strings.Replace(test.want, "workpull/operator", "workpull/workpull", 1)
			require.Contains(t, container.Args, "--producer-image="+stock)
		})
	}
}

// Without the flag, the operator derives the image from --producer-image. An older operator would exit at the flag.
func TestRelayImageIsPassedOnlyIfItIsSet(t *testing.T) {
	digest := "sha256:" + strings.Repeat("ab", 32)
	const mirror = "workpullImage: {registry: mirror.example, repository: team/workpull, tag: dev}\n"
	for values, want := range map[string]string{
		"":                                     "",
		mirror + "relayImage: null":            "",
		mirror + "relayImage: {tag: 20270101}": "mirror.example/team/relay:20270101",
		mirror + "relayImage: {registry: own.example, repository: outbox}":                 "own.example/outbox:dev",
		"{global: {imageRegistry: all.example}, relayImage: {digest: '" + digest + "'}}":   "all.example/workpull/relay@" + digest,
		"{workpullImage: {digest: '" + digest + "'}, relayImage: {registry: own.example}}": "own.example/workpull/relay:v0.7.0-dev",
	} {
		got := ""
		for _, arg := range deployment(t, mustTemplate(t, operatorChart, values)).Spec.Template.Spec.Containers[0].Args {
			if image, ok := strings.CutPrefix(arg, "--relay-image="); ok {
				require.NotEmpty(t, image, values)
				got = image
			}
		}
		require.Equal(t, want, got, values)
	}
}

func TestPodMeetsTheRestrictedPolicy(t *testing.T) {
	pod := deployment(t, mustTemplate(t, operatorChart, "")).Spec.Template.Spec
	require.True(t, *pod.SecurityContext.RunAsNonRoot)
	require.Equal(t, corev1.SeccompProfileTypeRuntimeDefault, pod.SecurityContext.SeccompProfile.Type)
	require.Len(t, pod.Containers, 1)
	security := pod.Containers[0].SecurityContext
	require.False(t, *security.AllowPrivilegeEscalation)
	require.True(t, *security.ReadOnlyRootFilesystem)
	require.Equal(t, []corev1.Capability{"ALL"}, security.Capabilities.Drop)
}

func TestDefaultsOutlastANodeAndFitOnOne(t *testing.T) {
	rendered := mustTemplate(t, operatorChart, "")
	spec := deployment(t, rendered).Spec
	require.EqualValues(t, 2, *spec.Replicas)
	pod := spec.Template.Spec
	require.Len(t, pod.TopologySpreadConstraints, 1)
	spread := pod.TopologySpreadConstraints[0]
	require.Equal(t, corev1.LabelHostname, spread.TopologyKey)
	require.Subset(t, spec.Template.Labels, spread.LabelSelector.MatchLabels)
	require.Equal(t, corev1.ScheduleAnyway, spread.WhenUnsatisfiable)
	require.Empty(t, pod.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution)
	require.Empty(t, all[*policyv1.PodDisruptionBudget](rendered), "it would block the drain of the only node")
}

func TestDefaultsForALostNodeYieldToValues(t *testing.T) {
	both := []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable}
	for values, want := range map[string]struct {
		replicas int32
		brief    []string // the taints that are tolerated for 30 s
		spreads  int
	}{
		"":                                  {2, both, 1},
		"leaderElection: 'off'":             {1, nil, 1},
		"extraArgs: [--leader-elect=false]": {1, nil, 1},
		"{replicas: 0, tolerations: [{operator: Exists}]}":                                        {0, nil, 1},
		"{replicas: 1, tolerations: [{operator: Exists, effect: NoSchedule}]}":                    {1, both, 1},
		"{affinity: {podAntiAffinity: {}}, tolerations: [{key: node.kubernetes.io/unreachable}]}": {2, both[:1], 0},
	} {
		spec := deployment(t, mustTemplate(t, operatorChart, values)).Spec
		var brief []string
		for _, toleration := range spec.Template.Spec.Tolerations {
			if seconds := toleration.TolerationSeconds; seconds != nil && *seconds == 30 {
				brief = append(brief, toleration.Key)
			}
		}
		require.Equal(t, want.replicas, *spec.Replicas, values)
		require.Equal(t, want.brief, brief, values)
		require.Len(t, spec.Template.Spec.TopologySpreadConstraints, want.spreads, values)
	}
}

func TestValuesReachThePod(t *testing.T) {
	rendered := mustTemplate(t, operatorChart, `
image: {pullPolicy: Never}
workpullImage: {pullPolicy: Always}
imagePullSecrets: [{name: pull}]
replicas: 3
nodeSelector: {disk: fast}
tolerations: [{key: dedicated, operator: Exists}]
affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a]}]}]}}}
priorityClassName: system-cluster-critical
podAnnotations: {note: one}
podLabels: {team: blue}
extraArgs: [--zap-log-level=debug]
resources: {limits: {memory: 1Gi}}
metrics: {port: 9090}
serviceAccount: {create: false, name: mine}
`)
	workload := deployment(t, rendered)
	require.EqualValues(t, 3, *workload.Spec.Replicas)
	template := workload.Spec.Template
	require.Equal(t, "one", template.Annotations["note"])
	require.Equal(t, "blue", template.Labels["team"])
	pod := template.Spec
	require.Equal(t, []corev1.LocalObjectReference{{Name: "pull"}}, pod.ImagePullSecrets)
	require.Equal(t, map[string]string{"disk": "fast", "kubernetes.io/os": "linux"}, pod.NodeSelector)
	require.Equal(t, corev1.Toleration{Key: "dedicated", Operator: corev1.TolerationOpExists}, pod.Tolerations[0])
	require.Len(t, pod.Tolerations, 3, "those for a lost node stay")
	require.NotNil(t, pod.Affinity.PodAntiAffinity)
	require.NotNil(t, pod.Affinity.NodeAffinity)
	require.Equal(t, "system-cluster-critical", pod.PriorityClassName)
	require.Equal(t, "mine", pod.ServiceAccountName)
	container := pod.Containers[0]
	require.Equal(t, corev1.PullNever, container.ImagePullPolicy)
	require.Contains(t, container.Args, "--image-pull-policy=Always")
	require.Contains(t, container.Args, "--zap-log-level=debug")
	require.Contains(t, container.Args, "--metrics-bind-address=:9090")
	require.Equal(t, "1Gi", container.Resources.Limits.Memory().String())

	require.Empty(t, all[*corev1.ServiceAccount](rendered))
	require.EqualValues(t, 9090, named[*corev1.Service](t, rendered, "workpull-operator-metrics").Spec.Ports[0].Port)
	for _, binding := range all[*rbacv1.ClusterRoleBinding](rendered) {
		require.Equal(t, "mine", binding.Subjects[0].Name)
	}
}

// The operator gives the same Secrets to the pods that it starts.
func TestPullSecretsAreForTheOperatorAndItsPods(t *testing.T) {
	for name, test := range map[string]struct {
		values string
		want   []string
	}{
		"objects":    {"[{name: a}, {name: b.c}]", []string{"a", "b.c"}},
		"strings":    {"[a, b.c]", []string{"a", "b.c"}},
		"one twice":  {"['1', {name: a}, a]", []string{"1", "a"}},
		"none":       {"[]", nil},
		"taken away": {"null", nil},
	} {
		t.Run(name, func(t *testing.T) {
			pod := deployment(t, mustTemplate(t, operatorChart, "imagePullSecrets: "+test.values)).Spec.Template.Spec
			var got []string
			for _, secret := range pod.ImagePullSecrets {
				got = append(got, secret.Name)
			}
			require.Equal(t, test.want, got)
			if test.want != nil {
				require.Contains(t, pod.Containers[0].Args, "--image-pull-secrets="+strings.Join(test.want, ","))
			} else {
				require.NotContains(t, strings.Join(pod.Containers[0].Args, " "), "--image-pull-secrets")
			}
		})
	}
}

// Each label and annotation is written once: Kubernetes takes the last of two, other
// programs refuse them. The operator's own stays only where its selector needs it.
func TestPodLabelsAndAnnotationsOfTheUser(t *testing.T) {
	workload := deployment(t, mustTemplate(t, operatorChart, `
podLabels: {app.kubernetes.io/name: x, app.kubernetes.io/instance: x, app.kubernetes.io/component: x,
  app.kubernetes.io/version: "2", helm.sh/chart: "", team: blue}
podAnnotations: {kubectl.kubernetes.io/default-container: sidecar, note: one}
`))
	require.Equal(t, map[string]string{
		"app.kubernetes.io/name": "workpull", "app.kubernetes.io/instance": "workpull", "app.kubernetes.io/component": "operator",
		"app.kubernetes.io/version": "2", "app.kubernetes.io/managed-by": "Helm", "helm.sh/chart": "", "team": "blue",
	}, workload.Spec.Template.Labels)
	require.Equal(t, map[string]string{"kubectl.kubernetes.io/default-container": "sidecar", "note": "one"},
		workload.Spec.Template.Annotations)
}

// YAML reads such a name as a number, which no label may be.
func TestReleaseMayBeNamedByANumber(t *testing.T) {
	out, err := output(t, programs.Path(t, programs.Helm), "template", "42", operatorChart)
	require.NoError(t, err)
	workload := named[*appsv1.Deployment](t, decode(t, out), "42-workpull-operator")
	require.Equal(t, "42", workload.Spec.Template.Labels["app.kubernetes.io/instance"])
}

func TestPartsCanBeLeftOut(t *testing.T) {
	rendered := mustTemplate(t, operatorChart, `
leaderElection: false
metrics: {enabled: false}
userRoles: {create: false}
`)
	require.Empty(t, all[*rbacv1.Role](rendered), "no role for an election")
	require.Empty(t, all[*corev1.Service](rendered))
	require.Len(t, all[*rbacv1.ClusterRole](rendered), 1)
	args := deployment(t, rendered).Spec.Template.Spec.Containers[0].Args
	require.Contains(t, args, "--leader-elect=false")
	require.Contains(t, args, "--metrics-bind-address=0")
	require.EqualValues(t, "Recreate", deployment(t, rendered).Spec.Strategy.Type)
}

func TestWrongValuesAreRefused(t *testing.T) {
	for name, test := range map[string]struct{ values, want string }{
		"unknown value":             {"replica: 2", "replica"},
		"unknown nested value":      {"image: {repo: x}", "repo"},
		"pull policy":               {"image: {pullPolicy: Sometimes}", "pullPolicy"},
		"image with tag":            {"image: {repository: 'a:b'}", "repository"},
		"short digest":              {"image: {digest: 'sha256:abc'}", "digest"},
		"relay's digest":            {"relayImage: {digest: 'sha256:abc'}", "digest"},
		"relay's repository":        {"{workpullImage: {repository: own/producer}, relayImage: {tag: v1}}", "relayImage.repository is empty"},
		"replicas":                  {"replicas: -1", "replicas"},
		"replicas as text":          {"replicas: two", "replicas"},
		"namespace":                 {"watchNamespaces: [Blue_]", "watchNamespaces"},
		"pull secret":               {"imagePullSecrets: [Reg_]", "imagePullSecrets"},
		"misspelled pull secret":    {"imagePullSecrets: [{nme: reg}]", "nme"},
		"misspelled switch":         {"enable: true", "enable"},
		"switch as text":            {"enabled: 'yes'", "enabled"},
		"same namespace twice":      {"watchNamespaces: [a, a]", "watchNamespaces"},
		"namespace in a string":     {"watchNamespaces: a,Blue_", "watchNamespaces"},
		"metrics on the probe port": {"metrics: {port: 8081}", "8081 is reserved for the health probes"},
		"many without an election":  {"{replicas: 2, leaderElection: false}", "more than one replica requires leaderElection: true"},
		"no account":                {"serviceAccount: {create: false}", "serviceAccount.name must be set"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := helmTemplate(t, operatorChart, test.values)
			require.ErrorContains(t, err, test.want)
		})
	}
}
