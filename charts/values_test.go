package charts_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/internal/testing/programs"
)

// mapsAndLists returns values that set one map or list of values.yaml to null, by the path of that one.
func mapsAndLists(defaults map[string]any) map[string]string {
	found := map[string]string{}
	for name, value := range defaults {
		switch value := value.(type) {
		case []any:
			found[name] = "{" + name + ": null}"
		case map[string]any:
			found[name] = "{" + name + ": null}"
			for path, values := range mapsAndLists(value) {
				found[name+"."+path] = "{" + name + ": " + values + "}"
			}
		}
	}
	return found
}

// A key whose lines are all commented out is null.
func TestNullIsTheDefaultOfAMapOrList(t *testing.T) {
	text, err := os.ReadFile("workpull/values.yaml")
	require.NoError(t, err)
	var defaults map[string]any
	require.NoError(t, yaml.Unmarshal(text, &defaults))
	plain := mustTemplate(t, operatorChart, "")
	for path, values := range mapsAndLists(defaults) {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			rendered, err := helmTemplate(t, operatorChart, values)
			switch {
			case path == "image" || path == "workpullImage": // the default differs between releases
				require.ErrorContains(t, err, path+".repository is empty: leave "+path+" out for the default")
			case strings.HasPrefix(path, "resources") || strings.Contains(path, "ecurityContext."): // null removes these
				require.NoError(t, err)
				require.NotEqual(t, plain, rendered)
			default:
				require.NoError(t, err)
				require.Equal(t, plain, rendered)
			}
		})
	}
}

func TestValuesAsPeopleTypeThem(t *testing.T) {
	const everyMap = `
podLabels: X
podAnnotations: X
nodeSelector: X
serviceAccount: {annotations: X}
metrics:
  service: {annotations: X}
  serviceMonitor: {enabled: true, labels: X}
  podMonitor: {enabled: true, labels: X}
  prometheusRule: {enabled: true, labels: X}
  dashboard: {enabled: true, labels: X, annotations: X}`
	each := func(value string) string { return strings.ReplaceAll(everyMap, "X", value) }
	for name, test := range map[string]struct{ typed, means string }{
		"numbers and booleans":  {each("{a: 20261225, b: true, c: 0, d: false}"), each(`{a: "20261225", b: "true", c: "0", d: "false"}`)},
		"a null label":          {each("{a: null, b: c}"), each("{b: c}")},
		"null labels":           {each("null"), each("{}")},
		"an empty list":         {each("[]"), each("{}")},
		"null scalars":          {"{replicas: , leaderElection: , producerFSGroup: , enabled: , global: , nameOverride: , image: {tag: }, metrics: {port: }}", ""},
		"a removed value":       {"requireSecurity: false", ""},
		"a null limit":          {"resources: {limits: {cpu: null}}", ""},
		"a number as tag":       {"{image: {tag: 20261225}, workpullImage: {tag: 123}}", `{image: {tag: "20261225"}, workpullImage: {tag: "123"}}`},
		"empty lists":           {`{watchNamespaces: "", tolerations: {}, extraArgs: "", imagePullSecrets: {}}`, ""},
		"empty items":           {`{watchNamespaces: [""], extraArgs: [""], imagePullSecrets: ["", null]}`, ""},
		"a number as namespace": {"watchNamespaces: [20261225, 0]", `watchNamespaces: ["20261225", "0"]`},
		"strings as lists": {
			`{watchNamespaces: "a, b,a", imagePullSecrets: pull, extraArgs: --zap-devel --zap-log-level=2, metrics: {prometheusRule: {enabled: true, disabled: WorkpullDeadJobs}}}`,
			`{watchNamespaces: [a, b], imagePullSecrets: [pull], extraArgs: [--zap-devel, --zap-log-level=2], metrics: {prometheusRule: {enabled: true, disabled: [WorkpullDeadJobs]}}}`},
		"numbers in quotes": {`{replicas: "2", metrics: {port: "9090"}}`, "{replicas: 2, metrics: {port: 9090}}"},
		"switches in quotes": {
			`{leaderElection: "false", userRoles: {create: "No"}, metrics: {service: {enabled: "off"}, podMonitor: {enabled: "True", workers: "false"}}}`,
			"{leaderElection: false, userRoles: {create: false}, metrics: {service: {enabled: false}, podMonitor: {enabled: true, workers: false}}}"},
		"a policy in lower case": {"{image: {pullPolicy: always}, workpullImage: {pullPolicy: never}}", "{image: {pullPolicy: Always}, workpullImage: {pullPolicy: Never}}"},
		"numbers as names":       {"{nameOverride: 1, priorityClassName: 2, serviceAccount: {name: 3}}", `{nameOverride: "1", priorityClassName: "2", serviceAccount: {name: "3"}}`},
		"a global string":        {"global: {imagePullSecrets: pull}", "imagePullSecrets: [pull]"},
		"items as lists":         {"{tolerations: {operator: Exists}, imagePullSecrets: {name: pull}}", "{tolerations: [{operator: Exists}], imagePullSecrets: [pull]}"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			require.Equal(t, mustTemplate(t, operatorChart, test.means), mustTemplate(t, operatorChart, test.typed))
		})
	}
}

func TestAmbiguousValuesAreRefusedWithAnExample(t *testing.T) {
	for values, want := range map[string]string{
		"image: {tag: 1.10}":                            `image.tag was read as 1.1: put it in quotes, such as tag: "1.10"`,
		"workpullImage: {tag: 1.0}":                     "workpullImage.tag was read as 1: put it in quotes",
		"image: {tag: true}":                            "image.tag was read as true: put it in quotes",
		"image: {tag: 12345e67}":                        "image.tag was read as 1.2345e+71: put it in quotes",
		"image: example/operator:1":                     `image is "example/operator:1": write a map, such as image: {registry:`,
		"podLabels: {version: 1.10}":                    `podLabels.version was read as 1.1: put it in quotes, such as "1.10"`,
		"podLabels: team=blue":                          `podLabels is "team=blue": write a map, such as podLabels: {team: blue}`,
		"podAnnotations: {prometheus: {io/port: 1}}":    "podAnnotations.prometheus is a map: write a string. With --set, escape the dots",
		"resources: {limits: 1Gi}":                      `resources.limits is "1Gi": write a map, such as limits: {memory: 1Gi}`,
		"metrics: false":                                "metrics is false: write a map, such as metrics: {enabled: false}",
		"metrics: {dashboard: true}":                    "metrics.dashboard is true: write a map, such as dashboard: {enabled: true}",
		"tolerations: dedicated":                        `tolerations is "dedicated": write a list, such as tolerations: [{key:`,
		"watchNamespaces: true":                         "watchNamespaces is true: write a list, such as watchNamespaces: [blue, green]",
		"producerFSGroup: false":                        "producerFSGroup is false: write auto, none or a group ID",
		"requireSecurity: true":                         "requireSecurity was removed",
		"replicas: two":                                 `replicas is "two": write a whole number from 0 to 10, such as replicas: 2`,
		"replicas: 1.5":                                 "replicas is 1.5: write a whole number",
		"metrics: {port: ':8080'}":                      `metrics.port is ":8080": write a whole number from 1024 to 65535, such as port: 8080`,
		"metrics: {enabled: disabled}":                  `metrics.enabled is "disabled": write true or false`,
		"metrics: {podMonitor: {interval: 30}}":         "metrics.podMonitor.interval is 30: write a duration with the unit ms, s, m or h, such as interval: 30s",
		"metrics: {serviceMonitor: {interval: 1min}}":   "such as interval: 30s",
		"image: {pullPolicy: Sometimes}":                `image.pullPolicy is "Sometimes": write Always, IfNotPresent or Never`,
		"image: {registry: 'https://registry.example'}": "a host without a scheme, such as registry.example:5000",
		"watchNamespaces: [Team_A]":                     "a lower-case name, such as team-a",
		"resources: {limits: {memory: 512MB}}":          `resources.limits.memory is "512MB": write a quantity, such as memory: 512Mi or cpu: 500m`,
		"resources: {limits: {memory: 512m}}":           `resources.limits.memory is "512m", in which the operator cannot start`,
		"resources: {limits: {memory: 512}}":            "such as memory: 512Mi",
		"producerFSGroup: 0":                            "producerFSGroup is 0: write auto, none or a group ID",
	} {
		t.Run(values, func(t *testing.T) {
			t.Parallel()
			_, err := helmTemplate(t, operatorChart, values)
			require.ErrorContains(t, err, want)
		})
	}
}

func TestQuantitiesAreKept(t *testing.T) {
	for typed, want := range map[string]int64{"1Gi": 1 << 30, "1G": 1e9, "536870912": 1 << 29, "0.5Gi": 1 << 29, "'5e8'": 5e8, "0": 0} {
		limits := deployment(t, mustTemplate(t, operatorChart, "resources: {limits: {cpu: 0.5, memory: "+typed+"}}")).Spec.Template.Spec.Containers[0].Resources.Limits
		require.Equal(t, want, limits.Memory().Value())
		require.EqualValues(t, 500, limits.Cpu().MilliValue())
	}
}

func TestEveryReleaseNameGivesValidNames(t *testing.T) {
	long := strings.Repeat("a", 50)
	for _, release := range []string{"v1.2", "42", long + "aaa", long + "a.b", long + "--b", "1" + long + "aa"} {
		out, err := output(t, programs.Path(t, programs.Helm), "template", release, operatorChart)
		require.NoError(t, err)
		for _, object := range decode(t, out) {
			valid := validation.IsDNS1123Subdomain
			if _, ok := object.(*corev1.Service); ok {
				valid = validation.IsDNS1035Label
			}
			require.Empty(t, valid(object.GetName()), "%T %s", object, object.GetName())
		}
	}
	named[*corev1.ServiceAccount](t, mustTemplate(t, operatorChart, `{fullnameOverride: "1", priorityClassName: "2"}`), "1")
}

func TestUsersAndGroupsCanBeSet(t *testing.T) {
	pod := deployment(t, mustTemplate(t, operatorChart, `
producerFSGroup: 1000680000
podSecurityContext: {runAsUser: 1000680001}
securityContext: {runAsGroup: 1000680002}
`)).Spec.Template.Spec
	require.Contains(t, pod.Containers[0].Args, "--producer-fs-group=1000680000")
	require.EqualValues(t, 1000680001, *pod.SecurityContext.RunAsUser)
	require.True(t, *pod.SecurityContext.RunAsNonRoot)
	require.EqualValues(t, 1000680002, *pod.Containers[0].SecurityContext.RunAsGroup)
	require.True(t, *pod.Containers[0].SecurityContext.ReadOnlyRootFilesystem)

	pod = deployment(t, mustTemplate(t, operatorChart, "producerFSGroup: none")).Spec.Template.Spec
	require.Contains(t, pod.Containers[0].Args, "--producer-fs-group=none")
}
