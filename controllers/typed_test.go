package controllers_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	local "github.com/workpull/operator/plugin/dev/manifest"
)

// verdicts returns the errors of the API server and of local mode about a manifest.
func verdicts(t *testing.T, ns, text string) map[string]error {
	t.Helper()
	cluster := api.Create(t.Context(), manifest(t, ns, text), client.DryRunAll, client.FieldValidation("Strict"))
	if !strings.Contains(text, "kind: Producer") && !strings.Contains(text, `"kind":"Producer"`) {
		text += "\n---\n" + typedProducer("")
	}
	if strings.Contains(text, "budget: ") {
		text += "\n---\n" + typedBudget("limit: 8")
	}
	_, err := local.Read([]string{"-"}, strings.NewReader(text))
	return map[string]error{"the API server": cluster, "local mode": err}
}

func typedQueue(queue string) string {
	return producerHead + "metadata: {name: jobs}\nspec: {queue: " + queue + "}"
}

func typedProducer(fields string) string { return typedQueue("{memory: {}}, " + fields) }

func typedPool(fields string) string {
	return poolHead + "metadata: {name: pool}\nspec: {producerRef: {name: jobs}, " + worker + ", " + fields + "}"
}

func typedBudget(fields string) string {
	return budgetHead + "metadata: {name: gpus}\nspec: {" + fields + "}"
}

func typedContainer(fields string) string {
	return strings.Replace(typedPool(""), "image: x", "image: x, "+fields, 1)
}

func TestValuesAsPeopleTypeThem(t *testing.T) {
	ns := namespace(t)
	volume := func(fields string) string {
		return typedQueue("{embedded: {volumeClaimTemplate: {spec: {" + fields + "}}}}")
	}
	// Each value replaces the @ of its manifest. The values are separated by " | ".
	for _, test := range []struct{ manifest, field, example, accepted, refused string }{
		{typedPool("drain: {timeout: @}"), "drain.timeout", "such as 30s", "30s | 1.5h | 1h30m | 0s | null",
			`30 | "30" | 30 s | 1d | 1w | 5min | 30sec | 1H | PT30S | 00:30 | 0 | "0" | -1s | +1s | .5s | 10us | "" | 1.5 | off`},
		{typedPool("drain: @"), "spec.drain", "drain: {timeout: 30s}", "{}", "30s | 30 | true"},
		{typedPool("recycle: {maxAge: @}"), "recycle.maxAge", "such as 24h", "168h", "7d | 86400"},
		{typedPool("recycle: {maxAge: @}"), "recycle.maxAge", "between 1m and 8760h", "", "1s"},
		{typedPool("autoscaling: {maxReplicas: 2, idleTimeoutSeconds: @}"), "idleTimeoutSeconds", "such as 300", "0 | 60.0", `5m | "60" | 0.5`},
		{typedPool("replicas: @"), "spec.replicas", "such as 3", "0", `"2" | two | 1.5 | 50%`},
		{typedPool("suspend: @"), "spec.suspend", "true or false", "yes | no | True", `"true" | 1 | "yes"`},
		{typedPool("worker: {membership: @}"), "membership", `"Attached", "Member"`, "Member", "member | ATTACHED"},
		{typedPool("strategy: {type: @}"), "strategy.type", "must be RollingUpdate", "RollingUpdate", "Recreate | rollingUpdate"},
		{typedPool("strategy: {rollingUpdate: {maxSurge: @}}"), "maxSurge", "or 25%", `0 | 25% | "100%"`, `"1" | 0.25 | 25 % | 12.5% | 200% | true`},
		{typedPool("worker: {handler: @}"), "worker.handler", "http: {port: 8080}", "{pull: {}}", "http | [http] | {pull: }"},
		{typedPool("worker: {handler: {http: {port: @}}}"), "http.port", "such as 8080", "80", `"8080" | http | ":8080"`},
		{typedPool("worker: {handler: {http: {path: @}}}"), "http.path", "such as /jobs", "/jobs", `jobs | "http://localhost/jobs" | 1`},
		{typedPool("worker: {handler: {http: {keepAlive: @}}}"), "http.keepAlive", "true or false", "true", "5s"},
		{typedPool("worker: {handler: {http: {readyPath: @}}}"), "http.readyPath", "such as /health", `"/health?a=1" | ""`, `health | "http://localhost/" | "/$(A)" | true`},
		{typedPool("worker: {handler: {http: {unavailableOn: @}}}"), "http.unavailableOn", "[503, 409]", "[] | [400, 599]", `503 | [200] | [503, 600]`},
		{typedPool("worker: {handler: {http: {unavailableOn: [@]}}}"), "unavailableOn[0]", "such as 503", "", `5xx | "503"`},
		{typedPool("worker: {handler: {http: {failOn: @}}}"), "http.failOn", "{field: status, value: failed}", "{field: error}", "failed | [status]"},
		{typedPool("worker: {handler: {http: {failOn: {field: @}}}}"), "failOn.field", "such as status", "result.status | état", `.status | $.status | /status | "a[0]" | a.0.b | a.*.b | a..b | ""`},
		{typedPool("worker: {handler: {http: {failOn: {field: ok, value: @}}}}"), "failOn.value", "put it in quotes", `"false"`, "false | 0"},
		{typedPool("worker: {handler: {http: {headers: @}}}"), "http.headers", "{Host: shop.example.com}", "{} | {Host: a, content-type: a/b}", "[Host] | Host"},
		{typedPool("worker: {handler: {http: {headers: {@: a}}}}"), "http.headers", "such as X-Forwarded-Proto", "api_key", `"Host:" | a b | ""`},
		{typedPool("worker: {handler: {http: {headers: {@: a}}}}"), "http.headers", "reserved for the agent", "", "content-length | Workpull-Id | Connection"},
		{typedPool("worker: {handler: {http: {headers: {Host: a, @: b}}}}"), "http.headers", "differ only in case", "", "host"},
		{typedPool("worker: {handler: {http: {headers: {host: @}}}}"), "http.headers", "such as shop.example.com", `"shop:443"`, `"https://shop" | ""`},
		{typedPool("worker: {handler: {http: {headers: {A: @}}}}"), "http.headers", "must be one line", `"" | "$(A) Zoë"`, `"a\n" | "a\r\nB: c"`},
		{typedPool("worker: {handler: {exec: {command: @}}}"), "exec.command", "[python3, job.py]", "[./job]", "python job.py | []"},
		{typedPool("worker: {handler: {exec: {command: [sleep, @]}}}"), "command[1]", "put it in quotes", `"5"`, "5 | true"},
		{typedPool("autoscaling: {maxReplicas: 2, schedules: [{name: @, start: 0 8 * * *, end: 0 9 * * *, minReplicas: 1}]}"),
			"schedules[0].name", "such as office-hours", "day", "Day | at_night | 1"},
		{strings.Replace(typedPool(""), "{name: jobs}", "@", 1), "spec.producerRef", "producerRef: {name: jobs}", "", "jobs | [jobs]"},
		{strings.Replace(typedPool(""), "jobs", "@", 1), "producerRef.name", "such as jobs", "", `Jobs | mail/jobs | jobs.mail | my_jobs | 1st | "jobs "`},
		{strings.Replace(typedPool(""), "{name: pool}", "{name: @}", 1), "metadata.name", "such as mail-workers", "1st", "Pool | my_pool | a.b | " + strings.Repeat("a", 51)},
		{strings.Replace(typedProducer(""), "jobs", "@", 1), "metadata.name", "such as mail-jobs", "a-1", "Jobs | my_jobs | a.b | 1st"},
		{typedPool("autoscaling: {maxReplicas: 2}, budget: @"), "spec.budget", "budget: {name: gpus}", "{name: gpus} | null", "gpus | [gpus] | 8"},
		{typedPool("autoscaling: {maxReplicas: 2}, budget: {name: @}"), "budget.name", "such as gpus", "", `GPUs | models/gpus | my_gpus | "" | 8`},
		{typedPool("autoscaling: {maxReplicas: 2}, budget: {name: gpus, share: @}"), "budget.share", "between 1 and 1000", "1 | 1000", "0 | -1 | 1001"},
		{typedPool("autoscaling: {maxReplicas: 2}, budget: {name: gpus, share: @}"), "budget.share", "such as 2", "", `0.5 | 50% | "2"`},
		{typedPool("budget: {name: gpus}, @"), "autoscaling", "such as {maxReplicas: 4}", "autoscaling: {maxReplicas: 2}", "replicas: 2 | autoscaling: null"},
		{typedBudget("limit: @"), "spec.limit", "such as 8", `0 | 8 | "8" | 1k | 1000000`, `eight | 8 GPUs | 50% | "" | -1 | 1.5 | "1.5" | 500m | 1000001 | 64Gi | "1e999" | "1e999999999"`},
		{typedBudget("resource: nvidia.com/gpu, limit: @"), "spec.limit", "such as 8", "8 | 80Gi", `"1.5" | 500m | 2Pi | 9223372036854775807`},
		{typedBudget("resource: cpu, limit: @"), "spec.limit", "such as 8", `8 | "1.5" | 1500m`, "1.5 | 64Gi | 8 cores"},
		{typedBudget("resource: memory, limit: @"), "spec.limit", "64Gi", "0 | 1Mi | 1.5Gi | 64G | 1Pi | 68719476736", "512m | 64 | 64GB | 64gi | 2Pi"},
		{typedBudget("limit: 0, resource: @"), "spec.resource", "such as nvidia.com/gpu",
			"pods | ephemeral-storage | hugepages-2Mi | nvidia.com/mig-1g.5gb | rdma/hca | null",
			`gpu | GPU | CPU | pod | requests.cpu | limits.nvidia.com/gpu | requests.nvidia.com/gpu | nvidia.com | nvidia.com/ | "cpu " | "" | [cpu]`},
		{typedBudget("limit: 8, minTurnSeconds: @"), "minTurnSeconds", "between 1 and 86400", "1 | 86400", "0 | -1 | 86401"},
		{strings.Replace(typedBudget("limit: 8"), "gpus", "@", 1), "metadata.name", "such as gpus", "a100", "GPUs | a.b | " + strings.Repeat("a", 51)},
		{typedContainer("resources: {limits: {memory: @}}"), "memory", "such as 512Mi", "512Mi | 1G | 0.5Gi | 1e9", `512MB | 512mi | 1 Gi | 1GiB | 1g | " 1Gi" | Gi`},
		{typedContainer("resources: {limits: {cpu: @}}"), "cpu", "500m or 2 for cpu", `0.5 | "0.5" | 500m`, `"0,5" | 2 cores | 50%`},
		{typedContainer("env: [{name: A, value: @}]"), "env[0].value", "put it in quotes", `"1" | "" | null`, "8080 | true | 1.5"},
		{typedContainer("command: @"), "containers[0].command", "[python3, job.py]", "[] | null", "python job.py"},
		{typedContainer("ports: @"), "ports[0]", "8080", "[{containerPort: 80}]", `[80] | [{containerPort: "80"}]`},
		{typedContainer("securityContext: {runAsUser: @}"), "runAsUser", "such as 1000", "0 | 1000680000", `"1000" | nobody`},
		{typedProducer("intake: {maxJobBytes: @}"), "maxJobBytes", "such as 1048576", "1e6 | 1_000_000", `1Mi | 1MB | "1048576" | 1.5`},
		{typedProducer("intake: {service: {type: @}}"), "service.type", `"LoadBalancer"`, "NodePort", "loadbalancer | Nodeport"},
		{typedProducer("delivery: {backoff: @}"), "delivery.backoff", "{initial: 1s, max: 1m}", "{initial: 2s}", "2s | exponential"},
		{typedProducer("delivery: {results: @}"), "delivery.results", "{retention: 1h, maxBytes: 256Ki}", "{}", "true | 1h"},
		{typedProducer("delivery: {results: {retention: @}}"), "results.retention", "such as 1h", "0s | 1s | 168h", "1d | 0"},
		{typedProducer("delivery: {results: {retention: @}}"), "results.retention", "between 1s and 168h", "", "999ms | 169h"},
		{typedProducer("delivery: {results: {maxBytes: @}}"), "results.maxBytes", "such as 256Ki", "1 | 8Mi | 0.1Mi | 500k", `256m | 4096m | 0 | -1Ki | 10Mi | 256KB | "1.5"`},
		{typedProducer("delivery: {history: @}"), "delivery.history", "such as 24h", "0s | 1s | 168h", "7d | 0 | false"},
		{typedProducer("delivery: {history: @}"), "delivery.history", "between 1s and 168h", "", "999ms | 169h"},
		{typedQueue("@"), "spec.queue", "queue: {memory: {}}", "{embedded: {ephemeral: yes}}", "memory | [memory] | {memory: null} | {}"},
		{typedQueue("{memory: @}"), "queue.memory", "memory: {}", "", `true | ""`},
		{typedQueue("{embedded: @}"), "queue.embedded", "storage: 10Gi", "", "true | 10Gi | {}"},
		{typedQueue("{postgres: {urlSecretKeyRef: {key: url, name: @}}}"), "urlSecretKeyRef.name", "such as database", "db.main", `mail/db | DB_URL | "postgres://db/jobs"`},
		{volume("resources: {requests: {storage: @}}"), "requests.storage", "such as 10Gi", "10G | 1.5Gi | 10737418240", "10GB | 10gi | 10 Gi | 10 | 500m | 1.5"},
		{volume("resources: {requests: {storage: 1Gi}}, accessModes: @"), "accessModes", "ReadWriteOnce", "[ReadWriteOnce]", "ReadWriteOnce | [RWO]"},
	} {
		t.Run(test.field, func(t *testing.T) {
			t.Parallel()
			for value := range strings.SplitSeq(test.accepted, " | ") {
				if value == "" {
					continue
				}
				for judge, err := range verdicts(t, ns, strings.Replace(test.manifest, "@", value, 1)) {
					require.NoError(t, err, "%s, about %s", judge, value)
				}
			}
			for value := range strings.SplitSeq(test.refused, " | ") {
				for judge, err := range verdicts(t, ns, strings.Replace(test.manifest, "@", value, 1)) {
					require.ErrorContains(t, err, test.field, "%s, about %s", judge, value)
					require.ErrorContains(t, err, test.example, "%s, about %s", judge, value)
				}
			}
		})
	}
}

func TestAProducerWithoutAQueueKeepsItsJobsOnAVolume(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	for name, spec := range map[string]string{"absent": "{}", "blank": "{queue: null}"} {
		text := producerHead + "metadata: {name: " + name + "}\nspec: " + spec
		create(t, manifest(t, ns, text))
		var stored v1alpha1.Producer
		require.NoError(t, api.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: name}, &stored))
		require.NotNil(t, stored.Spec.Queue.Embedded.VolumeClaimTemplate)
		read, err := local.Read([]string{"-"}, strings.NewReader(text))
		require.NoError(t, err)
		require.Equal(t, stored.Spec.Queue, read.Producers[0].Spec.Queue)
	}

	// The default replaces no other queue.
	other := newProducer(ns, "jobs")
	create(t, other)
	require.ErrorContains(t, api.Patch(t.Context(), other, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"queue":null}}`))), "the kind of queue is immutable")
}

// The fields come from the schemas, so a new field is not forgotten.
func TestAWrongTypeGetsAnExampleInEveryField(t *testing.T) {
	ns := namespace(t)
	for _, kind := range []string{v1alpha1.ProducerKind, v1alpha1.WorkerPoolKind, v1alpha1.WorkerBudgetKind} {
		spec := schemaOf(t, kind)
		eachField(spec, []string{"spec"}, func(schema object, path []string) {
			at := place{kind: kind, path: path}
			if path[len(path)-1] == "json" { // a job's body may have any type
				return
			}
			t.Run(at.String(), func(t *testing.T) {
				t.Parallel()
				wrong := map[any][]string{
					"string": {"1", "true"}, "integer": {`"1"`, "1.5"}, "boolean": {`"true"`, "1"}, "object": {`"a"`, "[]"}, "array": {`"a"`, "{}"}, nil: {"true", "[]"},
				}
				want := "such as|true or false"
				if values, ok := schema["enum"].([]any); ok {
					want = values[0].(string)
				}
				for _, value := range wrong[schema["type"]] {
					for judge, err := range verdicts(t, ns, string(objectWith(t, spec, at, value))) {
						require.Error(t, err, "%s, about %s", judge, value)
						require.Regexp(t, want, err.Error(), "%s, about %s", judge, value)
						require.NotRegexp(t, `\{name: value\}|: \[\.\.\.\]"?$`, err.Error(), "add an example to internal/wanted")
					}
				}
			})
		})
	}
}

// eachField visits the schemas below one, except those inside a pod template.
func eachField(schema object, path []string, visit func(schema object, path []string)) {
	below := object{"[]": schema["items"], "{}": schema["additionalProperties"]}
	properties, _ := schema["properties"].(object)
	for name, child := range properties {
		below[name] = child
	}
	for name, child := range below {
		if child, ok := child.(object); ok {
			path := append(slices.Clone(path), name)
			visit(child, path)
			if name != "template" {
				eachField(child, path, visit)
			}
		}
	}
}
