package v1alpha1

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

func TestValuesThatAreValidAndNotMeantGetAWarning(t *testing.T) {
	pod := func(spec string) string { return "template: {spec: {" + spec + "}}" }
	requests := func(amounts string) string {
		return pod("containers: [{name: producer, resources: {requests: {" + amounts + "}}}]")
	}
	class := func(name string) string {
		return "queue: {embedded: {volumeClaimTemplate: {spec: {storageClassName: " + name + "}}}}"
	}
	namespaces := func(selector string) string {
		return "security: {networkPolicy: {intakeFrom: [{namespaceSelector: {" + selector + "}}]}}"
	}
	relay := func(spec string) string { return "sources: [{name: a}, {name: b, " + pod(spec) + "}]" }
	for spec, want := range map[string]string{
		relay("containers: [{name: main}]"):                                      `spec.sources[1].template.spec.containers[0].name is "main", and the container has no image: write name: relay`,
		relay("containers: [{name: relay, restartPolicy: Never}]"):               "spec.sources[1].template.spec.containers[0].restartPolicy is Never",
		relay("containers: [{name: relay, resources: {limits: {memory: 64m}}}]"): "spec.sources[1].template.spec.containers[0].resources.limits.memory is 64m",
		relay("serviceAccountName: default"):                                     "",

		"intake: {auth: {}, tls: {secretName: a}}\n" + relay("serviceAccountName: default"): "spec.sources[1].template.spec.serviceAccountName is default",
		"intake: {auth: {}, tls: {secretName: a}}\n" + relay("serviceAccountName: orders"):  "",
		"intake: {auth: {}}\n" + relay(""):                                                  "send their tokens in clear text",

		requests("memory: 512m"):           "requests.memory is 512m, which is 0.512 bytes",
		requests("memory: 512"):            "which is 512 bytes",
		requests("memory: 0.5"):            "which is 0.5 bytes",
		requests("ephemeral-storage: 10"):  "requests.ephemeral-storage is 10",
		requests("cpu: 500"):               "requests.cpu is 500, which counts whole cores",
		requests("cpu: 1000"):              "requests.cpu is 1000, which",
		requests("memory: 2000"):           "requests.memory is 2000, which",
		requests("cpu: 100Mi"):             "is 100Mi, which counts whole cores: write 500m for half a core",
		requests("cpu: 96, memory: 0.1Gi"): "",
		requests("cpu: 0.5, memory: 512M"): "",
		requests("memory: 0, a.b/gpu: 1"):  "",

		pod("initContainers: [{name: a, resources: {limits: {memory: 64m}}}]"): "initContainers[0].resources.limits.memory",
		pod("volumes: [{name: a, emptyDir: {sizeLimit: 500m}}]"):               "volumes[0].emptyDir.sizeLimit",
		pod("containers: [{name: main}]"):                                      "write name: producer",
		pod("containers: [{name: proxy, image: proxy}]"):                       "",

		pod("containers: [{name: producer, restartPolicy: Never}]"):                        "containers[0].restartPolicy is Never",
		"queue: {memory: {}}\n" + pod(`nodeSelector: {cloud.google.com/gke-spot: "true"}`): "GKE Autopilot",

		"intake: {service: {type: NodePort}}\n" + pod("hostNetwork: true"):       "",
		"security: {networkPolicy: {}}\n" + pod("hostNetwork: true"):             "leave the producer open",
		"security: {networkPolicy: {}}\nintake: {service: {type: LoadBalancer}}": "no client outside the cluster",

		"security: {networkPolicy: {intakeFrom: [{ipBlock: {cidr: 10.0.0.0/8}}]}}\nintake: {service: {type: NodePort}}": "",

		namespaces("matchLabels: null"):                              "opens the intake to all namespaces",
		namespaces("matchExpressions: []"):                           "opens the intake to all namespaces",
		namespaces("matchExpressions: [{key: a, operator: Exists}]"): "",

		"intake: {maxJobBytes: 10}":   "write 10485760 for 10 MiB",
		"intake: {maxJobBytes: 1024}": "",
		class("Fast_SSD"):             "such as fast-ssd",
		class(`""`):                   "",
	} {
		var p Producer
		require.NoError(t, yaml.UnmarshalStrict([]byte(spec), &p.Spec))
		if want == "" {
			require.Empty(t, p.Warnings(), spec)
		} else {
			require.Contains(t, strings.Join(p.Warnings(), "\n"), want, spec)
		}
	}
}

func TestTemplatesThatDefeatThePoolGetAWarning(t *testing.T) {
	const spot = `nodeSelector: {cloud.google.com/gke-spot: "true"}`
	for spec, want := range map[string]string{
		"drain: {timeout: 15m}\ntemplate: {spec: {" + spot + "}}": "set spec.eviction.safe: Always",
		"eviction: {safe: Never}\ntemplate: {spec: {affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
			"{nodeSelectorTerms: [{matchExpressions: [{key: cloud.google.com/gke-spot, operator: Exists}]}]}}}}}": "GKE Autopilot",
		"template: {spec: {" + spot + "}}": "",
		"eviction: {safe: Never}\ntemplate: {metadata: {annotations: {" + safeToEvict + `: "true"}}, spec: {` + spot + "}}": "",

		"template: {spec: {containers: [{name: worker, restartPolicy: Never}]}}":                                   "containers[0].restartPolicy is Never",
		"template: {spec: {containers: [{name: worker}, {name: workpull-agent, restartPolicy: OnFailure}]}}":       "containers[1].restartPolicy is OnFailure",
		"template: {spec: {containers: [{name: worker, restartPolicy: Always}, {name: a, restartPolicy: Never}]}}": "",
	} {
		var w WorkerPool
		require.NoError(t, yaml.UnmarshalStrict([]byte(spec), &w.Spec))
		if want == "" {
			require.Empty(t, w.Warnings(), spec)
		} else {
			require.Contains(t, strings.Join(w.Warnings(), "\n"), want, spec)
		}
	}
}
