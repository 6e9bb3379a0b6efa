package controllers_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/api/v1alpha1"
	local "github.com/workpull/operator/plugin/dev/manifest"
)

// A manifest with %s for metadata.name and spec below.
const (
	producerHead = "apiVersion: workpull.dev/v1alpha1\nkind: Producer\n"
	poolHead     = "apiVersion: workpull.dev/v1alpha1\nkind: WorkerPool\n"
	budgetHead   = "apiVersion: workpull.dev/v1alpha1\nkind: WorkerBudget\n"
	claim        = "{spec: {resources: {requests: {storage: 1Gi}}}}"
	worker       = "template: {spec: {containers: [{name: worker, image: x}]}}"
)

func manifest(t *testing.T, ns, text string) *unstructured.Unstructured {
	t.Helper()
	object := &unstructured.Unstructured{}
	require.NoError(t, yaml.Unmarshal([]byte(text), &object.Object))
	object.SetNamespace(ns)
	return object
}

// The API server refuses an invalid manifest with a message that names the
// field and the wish.
func TestInvalidManifestsAreRefusedWithFieldAndWish(t *testing.T) {
	ns := namespace(t)
	producer := func(spec string) string { return producerHead + "metadata: {name: jobs}\nspec: " + spec }
	pool := func(spec string) string { return poolHead + "metadata: {name: pool}\nspec: " + spec }
	autoscaling := func(field string) string {
		return pool("{producerRef: {name: jobs}, autoscaling: {maxReplicas: 2, " + field + "}, " + worker + "}")
	}
	with := func(field string) string { return pool("{producerRef: {name: jobs}, " + field + ", " + worker + "}") }
	rolling := func(fields string) string {
		return with("strategy: {type: RollingUpdate, rollingUpdate: {" + fields + "}}")
	}
	exec := func(containers string) string {
		return pool("{producerRef: {name: jobs}, worker: {handler: {exec: {command: [job]}}}, template: {spec: {containers: [" + containers + "]}}}")
	}
	behavior := func(rules string) string { return autoscaling("behavior: {scaleUp: " + rules + "}") }
	schedule := func(text string) string { return autoscaling("schedules: [" + text + "]") }
	long := "abcdefghijklmnopqrstuvwxyz-abcdefghijklmnopqrstuvwxyz"
	tests := map[string]struct {
		manifest string
		want     []string
	}{
		"producer: empty queue":    {producer("{queue: {}}"), []string{"spec.queue", "set exactly one kind of queue"}},
		"producer: long name":      {producerHead + "metadata: {name: " + long + "}\nspec: {queue: {memory: {}}}", []string{"metadata.name must be at most 40"}},
		"producer: name of digits": {producerHead + "metadata: {name: 1st}\nspec: {queue: {memory: {}}}", []string{"metadata.name", "begin with a letter"}},
		"producer: maxPending":     {producer("{queue: {memory: {}}, intake: {maxPending: 0}}"), []string{"spec.intake.maxPending", "between 1 and 1000000"}},
		"producer: maxJobBytes":    {producer("{queue: {memory: {}}, intake: {maxJobBytes: 16777216}}"), []string{"spec.intake.maxJobBytes", "between 1 and 15728640"}},
		"producer: service type":   {producer("{queue: {memory: {}}, intake: {service: {type: ExternalName}}}"), []string{"spec.intake.service.type", "ClusterIP", "LoadBalancer"}},
		"producer: port":           {producer("{queue: {memory: {}}, intake: {service: {port: 70000}}}"), []string{"spec.intake.service.port", "between 1 and 65535"}},
		"producer: interval short": {producer("{queue: {memory: {}}, delivery: {retryInterval: 5ms}}"), []string{"spec.delivery.retryInterval", "between 10ms and 1m"}},
		"producer: interval long":  {producer("{queue: {memory: {}}, delivery: {retryInterval: 2m}}"), []string{"spec.delivery.retryInterval", "between 10ms and 1m"}},
		"producer: interval word":  {producer("{queue: {memory: {}}, delivery: {retryInterval: often}}"), []string{"spec.delivery.retryInterval", "such as 500ms"}},
		"producer: interval days":  {producer("{queue: {memory: {}}, delivery: {retryInterval: 1d}}"), []string{"spec.delivery.retryInterval", "such as 500ms"}},

		"producer: two queues":       {producer("{queue: {memory: {}, embedded: {ephemeral: true}}}"), []string{"spec.queue", "set exactly one kind of queue"}},
		"producer: no volume":        {producer("{queue: {embedded: {}}}"), []string{"spec.queue.embedded", "either volumeClaimTemplate or ephemeral"}},
		"producer: ephemeral false":  {producer("{queue: {embedded: {ephemeral: false}}}"), []string{"spec.queue.embedded", "either volumeClaimTemplate or ephemeral"}},
		"producer: two volumes":      {producer("{queue: {embedded: {ephemeral: true, volumeClaimTemplate: " + claim + "}}}"), []string{"spec.queue.embedded", "either volumeClaimTemplate or ephemeral"}},
		"producer: no size":          {producer("{queue: {embedded: {volumeClaimTemplate: {spec: {storageClassName: fast}}}}}"), []string{"spec.queue.embedded.volumeClaimTemplate.spec.resources", "Required value"}},
		"producer: small volume":     {producer("{queue: {embedded: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 0}}}}}}}"), []string{"requests.storage must be at least 1Mi"}},
		"producer: access mode":      {producer("{queue: {embedded: {volumeClaimTemplate: {spec: {accessModes: [ReadOnlyMany], resources: {requests: {storage: 1Gi}}}}}}}"), []string{"accessModes", "ReadWriteOncePod"}},
		"producer: retained memory":  {producer("{queue: {embedded: {ephemeral: true, persistentVolumeClaimRetentionPolicy: {}}}}"), []string{"persistentVolumeClaimRetentionPolicy needs volumeClaimTemplate"}},
		"producer: retention":        {producer("{queue: {embedded: {volumeClaimTemplate: " + claim + ", persistentVolumeClaimRetentionPolicy: {whenDeleted: Keep}}}}"), []string{"whenDeleted", "Retain", "Delete"}},
		"producer: no secret":        {producer("{queue: {postgres: {}}}"), []string{"spec.queue.postgres.urlSecretKeyRef"}},
		"producer: secret's name":    {producer("{queue: {postgres: {urlSecretKeyRef: {name: '', key: url}}}}"), []string{"urlSecretKeyRef.name must be the name of a Secret"}},
		"producer: secret's key":     {producer("{queue: {postgres: {urlSecretKeyRef: {name: db, key: a b}}}}"), []string{"urlSecretKeyRef.key must be the name of a key"}},
		"producer: standby":          {producer("{replicas: 2, queue: {memory: {}}}"), []string{"replicas above 1 need queue.postgres"}},
		"producer: no replica":       {producer("{replicas: 0, queue: {memory: {}}}"), []string{"spec.replicas", "between 1 and 10"}},
		"producer: attempts":         {producer("{queue: {memory: {}}, delivery: {maxAttempts: 0}}"), []string{"spec.delivery.maxAttempts", "between 1 and 1000"}},
		"producer: backoff":          {producer("{queue: {memory: {}}, delivery: {backoff: {initial: 0s}}}"), []string{"backoff.initial", "between 1ms and 24h"}},
		"producer: backoff max":      {producer("{queue: {memory: {}}, delivery: {backoff: {max: 25h}}}"), []string{"backoff.max", "between 1ms and 24h"}},
		"producer: backoff word":     {producer("{queue: {memory: {}}, delivery: {backoff: {max: later}}}"), []string{"backoff.max", "such as 1m"}},
		"producer: backoff shrinks":  {producer("{queue: {memory: {}}, delivery: {backoff: {initial: 2m, max: 1m}}}"), []string{"backoff.max must not be less than backoff.initial"}},
		"producer: no time-out":      {producer("{queue: {memory: {}}, delivery: {jobTimeout: 0s}}"), []string{"jobTimeout", "between 1s and 168h"}},
		"producer: time-out in days": {producer("{queue: {memory: {}}, delivery: {jobTimeout: 1d}}"), []string{"jobTimeout", "such as 30s"}},
		"producer: no rate":          {producer("{queue: {memory: {}}, delivery: {rateLimit: {interval: 1s}}}"), []string{"rateLimit.jobs", "Required"}},
		"producer: rate of zero":     {producer("{queue: {memory: {}}, delivery: {rateLimit: {jobs: 0}}}"), []string{"rateLimit.jobs", "leave out rateLimit"}},
		"producer: rate in days":     {producer("{queue: {memory: {}}, delivery: {rateLimit: {jobs: 1, interval: 1d}}}"), []string{"rateLimit.interval", "between 10ms and 24h"}},
		"producer: group of zero":    {producer("{queue: {memory: {}}, delivery: {groupConcurrency: 0}}"), []string{"groupConcurrency", "leave it out"}},
		"producer: breaker of one":   {producer("{queue: {memory: {}}, delivery: {circuitBreaker: {failedJobs: 1}}}"), []string{"failedJobs", "between 2 and 1000000"}},
		"producer: window":           {producer("{queue: {memory: {}}, delivery: {deduplicationWindow: 169h}}"), []string{"deduplicationWindow", "between 0s and 168h"}},
		"producer: queue attempts":   {producer("{queue: {memory: {}}, delivery: {queueRetry: {attempts: 0}}}"), []string{"queueRetry.attempts", "between 1 and 100"}},
		"producer: queue backoff":    {producer("{queue: {memory: {}}, delivery: {queueRetry: {backoff: 2m}}}"), []string{"queueRetry.backoff", "between 1ms and 1m"}},

		"pool: no producer":      {pool("{" + worker + "}"), []string{"spec.producerRef"}},
		"pool: empty producer":   {pool("{producerRef: {name: ''}, " + worker + "}"), []string{"spec.producerRef.name", "1 to 40"}},
		"pool: long name":        {poolHead + "metadata: {name: " + long + "}\nspec: {producerRef: {name: jobs}, " + worker + "}", []string{"metadata.name must be at most 50"}},
		"pool: replicas":         {pool("{producerRef: {name: jobs}, replicas: -1, " + worker + "}"), []string{"spec.replicas", "between 0 and 1000"}},
		"pool: many replicas":    {pool("{producerRef: {name: jobs}, replicas: 1001, " + worker + "}"), []string{"spec.replicas", "between 0 and 1000"}},
		"pool: concurrency":      {pool("{producerRef: {name: jobs}, worker: {concurrency: 0}, " + worker + "}"), []string{"spec.worker.concurrency", "between 1 and 2000"}},
		"pool: window":           {pool("{producerRef: {name: jobs}, worker: {flowControlWindow: 10001}, " + worker + "}"), []string{"spec.worker.flowControlWindow", "between 1 and 10000"}},
		"pool: eviction":         {pool("{producerRef: {name: jobs}, eviction: {safe: never}, " + worker + "}"), []string{"spec.eviction.safe", "OnUpgrade", "Never"}},
		"pool: membership":       {pool("{producerRef: {name: jobs}, worker: {membership: Guest}, " + worker + "}"), []string{"spec.worker.membership", "Attached", "Member"}},
		"pool: drain too long":   {pool("{producerRef: {name: jobs}, drain: {timeout: 25h}, " + worker + "}"), []string{"spec.drain.timeout", "between 0s and 24h"}},
		"pool: drain huge":       {pool("{producerRef: {name: jobs}, drain: {timeout: 999999h999999h}, " + worker + "}"), []string{"spec.drain.timeout", "between 0s and 24h"}},
		"pool: drain word":       {pool("{producerRef: {name: jobs}, drain: {timeout: later}, " + worker + "}"), []string{"spec.drain.timeout", "such as 30s"}},
		"pool: history":          {pool("{producerRef: {name: jobs}, revisionHistoryLimit: -1, " + worker + "}"), []string{"spec.revisionHistoryLimit", "between 0 and 1000"}},
		"pool: start-up":         {pool("{producerRef: {name: jobs}, startupDeadlineSeconds: 0, " + worker + "}"), []string{"spec.startupDeadlineSeconds", "between 1 and 86400"}},
		"pool: no maximum":       {pool("{producerRef: {name: jobs}, autoscaling: {minReplicas: 1}, " + worker + "}"), []string{"spec.autoscaling.maxReplicas", "Required"}},
		"pool: maximum":          {pool("{producerRef: {name: jobs}, autoscaling: {maxReplicas: 1001}, " + worker + "}"), []string{"spec.autoscaling.maxReplicas", "between 0 and 1000"}},
		"pool: minimum":          {pool("{producerRef: {name: jobs}, autoscaling: {minReplicas: 3, maxReplicas: 2}, " + worker + "}"), []string{"spec.autoscaling", "minReplicas must not be greater than autoscaling.maxReplicas"}},
		"pool: drain target":     {pool("{producerRef: {name: jobs}, autoscaling: {maxReplicas: 2, targetDrainSeconds: 0}, " + worker + "}"), []string{"spec.autoscaling.targetDrainSeconds", "between 1 and 86400"}},
		"pool: idle time":        {pool("{producerRef: {name: jobs}, autoscaling: {maxReplicas: 2, idleTimeoutSeconds: -1}, " + worker + "}"), []string{"spec.autoscaling.idleTimeoutSeconds", "between 0 and 86400"}},
		"pool: weight":           {pool("{producerRef: {name: jobs}, weight: -1, " + worker + "}"), []string{"spec.weight", "between 0 and 1000"}},
		"pool: two targets":      {autoscaling("targetDrainSeconds: 9, targetJobsPerSlot: 9"), []string{"spec.autoscaling", "set either autoscaling.targetDrainSeconds or autoscaling.targetJobsPerSlot, and remove the other"}},
		"pool: jobs per slot":    {autoscaling("targetJobsPerSlot: 0"), []string{"spec.autoscaling.targetJobsPerSlot", "between 1 and 100000"}},
		"pool: window of rule":   {behavior("{stabilizationWindowSeconds: 3601}"), []string{"behavior.scaleUp.stabilizationWindowSeconds", "between 0 and 3600"}},
		"pool: policy choice":    {behavior("{selectPolicy: Avg}"), []string{"behavior.scaleUp.selectPolicy", "Max", "Min", "Disabled"}},
		"pool: policy type":      {behavior("{policies: [{type: Nodes, value: 1, periodSeconds: 60}]}"), []string{"behavior.scaleUp.policies[0].type", "Pods", "Percent"}},
		"pool: policy value":     {behavior("{policies: [{type: Pods, value: 0, periodSeconds: 60}]}"), []string{"behavior.scaleUp.policies[0].value", "at least 1"}},
		"pool: policy period":    {behavior("{policies: [{type: Pods, value: 1, periodSeconds: 1801}]}"), []string{"behavior.scaleUp.policies[0].periodSeconds", "between 1 and 1800"}},
		"pool: no bound":         {schedule("{name: night, start: 0 8 * * *, end: 0 9 * * *}"), []string{"schedules[0]", "must set minReplicas, maxReplicas or both"}},
		"pool: bounds":           {schedule("{name: night, start: 0 8 * * *, end: 0 9 * * *, minReplicas: 3, maxReplicas: 2}"), []string{"schedules[0]", "minReplicas of a schedule must not be greater"}},
		"pool: no start":         {schedule("{name: night, end: 0 9 * * *, maxReplicas: 2}"), []string{"schedules[0].start", "Required"}},
		"pool: start in words":   {schedule("{name: night, start: daily, end: 0 9 * * *, maxReplicas: 2}"), []string{"schedules[0].start", "a cron expression of minute, hour,", "such as 0 8 * * 1-5"}},
		"pool: seconds":          {schedule("{name: night, start: 0 8 * * *, end: 0 0 9 * * *, maxReplicas: 2}"), []string{"schedules[0].end", "a cron expression of minute, hour,", "such as 0 20 * * 1-5"}},
		"pool: hour":             {schedule("{name: night, start: 0 8 * * *, end: 0 24 * * *, maxReplicas: 2}"), []string{"schedules[0].end", "a cron expression of minute, hour,"}},
		"pool: schedule's name":  {schedule("{name: at night, start: 0 8 * * *, end: 0 9 * * *, maxReplicas: 2}"), []string{"schedules[0].name", "such as office-hours"}},
		"pool: zone":             {schedule("{name: night, timeZone: Europe/Pari, start: 0 8 * * *, end: 0 9 * * *, maxReplicas: 2}"), []string{"schedules[0].timeZone", "IANA time zone database, such as Europe/Paris"}},
		"pool: offset":           {schedule("{name: night, timeZone: '+02:00', start: 0 8 * * *, end: 0 9 * * *, maxReplicas: 2}"), []string{"schedules[0].timeZone", "IANA time zone database, such as Europe/Paris"}},
		"pool: Recreate":         {with("strategy: {type: Recreate}"), []string{"spec.strategy.type", "must be RollingUpdate", "maxUnavailable: 100%"}},
		"pool: surge":            {rolling("maxSurge: -1"), []string{"rollingUpdate.maxSurge", "from 0 to 1000"}},
		"pool: unavailable":      {rolling("maxUnavailable: 101%"), []string{"rollingUpdate.maxUnavailable", "from 0% to 100%"}},
		"pool: no rollout":       {rolling("maxSurge: 0, maxUnavailable: 0%"), []string{"must not both be 0"}},
		"pool: deadline":         {with("minReadySeconds: 600"), []string{"progressDeadlineSeconds (600 by default) must be greater than minReadySeconds"}},
		"pool: no jobs":          {with("recycle: {maxJobs: 0}"), []string{"spec.recycle.maxJobs", "between 1 and"}},
		"pool: age in days":      {with("recycle: {maxAge: 1d}"), []string{"spec.recycle.maxAge", "such as 24h"}},
		"pool: empty handler":    {with("worker: {handler: {}}"), []string{"spec.worker.handler", "http: {port: 8080}"}},
		"pool: handler port":     {with("worker: {handler: {http: {port: 0}}}"), []string{"spec.worker.handler.http.port", "between 1 and 65535"}},
		"pool: agent's port":     {with("worker: {handler: {http: {port: 9000}}}"), []string{"spec.worker.handler.http.port", "reserved for the agent"}},
		"pool: handler path":     {with("worker: {handler: {http: {path: jobs}}}"), []string{"spec.worker.handler.http.path", "begins with a slash"}},
		"pool: member's handler": {with("worker: {membership: Member, handler: {http: {}}}"), []string{"spec.worker", "membership must be Attached"}},
		"pool: own hook": {pool("{producerRef: {name: jobs}, worker: {handler: {http: {}}}, template: {spec: {containers: [{name: worker, image: x, lifecycle: {preStop: {sleep: {seconds: 5}}}}]}}}"),
			[]string{"lifecycle.preStop", "clean up on SIGTERM"}},
		"pool: null pull":     {with("worker: {handler: {pull: null}}"), []string{"spec.worker.handler", "pull: {} (with the braces)"}},
		"pool: two handlers":  {with("worker: {handler: {http: {}, pull: {}}}"), []string{"spec.worker.handler", "only one of http, exec and pull"}},
		"pool: no command":    {with("worker: {handler: {exec: {}}}"), []string{"spec.worker.handler.exec.command", "Required"}},
		"pool: no words":      {with("worker: {handler: {exec: {command: []}}}"), []string{"spec.worker.handler.exec.command", "such as [python3, job.py]"}},
		"pool: no program":    {with("worker: {handler: {exec: {command: ['', job.py]}}}"), []string{"spec.worker.handler.exec.command", "the name of a program"}},
		"pool: command line":  {with("worker: {handler: {exec: {command: python job.py}}}"), []string{"spec.worker.handler.exec.command", "must be of type array"}},
		"pool: many words":    {with("worker: {handler: {exec: {command: [" + strings.Repeat("a,", 257) + "]}}}"), []string{"spec.worker.handler.exec.command", "at most 256"}},
		"pool: exec, command": {exec("{name: worker, image: x, command: [a]}"), []string{"no command or args", "move them to worker.handler.exec.command"}},
		"pool: exec, args":    {exec("{name: worker, image: x, args: [a]}"), []string{"no command or args", "move them to worker.handler.exec.command"}},
		"pool: exec, agent":   {exec("{name: worker, image: x}, {name: workpull-agent}"), []string{"no workpull-agent", "runs in the container worker"}},
		"pool: exec, hook":    {exec("{name: worker, image: x, lifecycle: {preStop: {sleep: {seconds: 5}}}}"), []string{"lifecycle.preStop", "before the jobs have finished"}},
		"pool: no template":   {pool("{producerRef: {name: jobs}}"), []string{"spec.template"}},
		"pool: no worker":     {pool("{producerRef: {name: jobs}, template: {spec: {containers: [{name: main, image: x}]}}}"), []string{"spec.template", `a container named "worker"`, "rename the container that runs the jobs"}},
		"pool: grace period": {pool("{producerRef: {name: jobs}, drain: {timeout: 30s}, template: {spec: {terminationGracePeriodSeconds: 600, containers: [{name: worker, image: x}]}}}"),
			[]string{"template.spec.terminationGracePeriodSeconds is 600, but running jobs are interrupted after drain.timeout (30s): set drain.timeout: 600s"}},
		"pool: bare template":  {pool("{producerRef: {name: jobs}, template: {}}"), []string{`a container named "worker"`}},
		"pool: quantity":       {pool("{producerRef: {name: jobs}, template: {spec: {overhead: {cpu: 1e1.5}, containers: [{name: worker, image: x}]}}}"), []string{"spec.template.spec.overhead.cpu", "1e1.5", "match"}},
		"pool: huge quantity":  {pool("{producerRef: {name: jobs}, template: {spec: {overhead: {cpu: '1e-999999999'}, containers: [{name: worker, image: x}]}}}"), []string{"spec.template.spec.overhead.cpu", "1e-999999999", "match"}},
		"pool: restart policy": {pool("{producerRef: {name: jobs}, template: {spec: {restartPolicy: Never, containers: [{name: worker, image: x}]}}}"), []string{"template.spec.restartPolicy", "Always"}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			err := api.Create(t.Context(), manifest(t, ns, tt.manifest), client.DryRunAll)
			require.Error(t, err)
			for _, want := range tt.want {
				require.ErrorContains(t, err, want)
			}
		})
	}
}

func TestImmutableFieldsAreRefusedWithFieldAndWish(t *testing.T) {
	ns := namespace(t)
	pool := newPool(ns, "pool", "jobs", 1)
	create(t, pool)
	pool.Spec.ProducerRef.Name = "others"
	err := api.Update(t.Context(), pool)
	require.ErrorContains(t, err, "spec.producerRef")
	require.ErrorContains(t, err, "immutable")
}

// The kind of a queue cannot be changed, whatever into whatever; of a volume
// only the size can, and only upwards.
func TestQueuesAreImmutable(t *testing.T) {
	ns := namespace(t)
	volume := func(spec string) string { return "{embedded: {volumeClaimTemplate: {spec: " + spec + "}}}" }
	queues := map[string]string{
		"memory":    "{memory: {}}",
		"volume":    volume("{resources: {requests: {storage: 1Gi}}}"),
		"ephemeral": "{embedded: {ephemeral: true}}",
		"postgres":  "{postgres: {urlSecretKeyRef: {name: db, key: url}}}",
	}
	change := func(name, queue string) error {
		object := &unstructured.Unstructured{}
		object.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.ProducerKind))
		require.NoError(t, api.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: name}, object))
		var value map[string]any
		require.NoError(t, yaml.Unmarshal([]byte(queue), &value))
		require.NoError(t, unstructured.SetNestedMap(object.Object, value, "spec", "queue"))
		return api.Update(t.Context(), object, client.DryRunAll)
	}
	for from, queue := range queues {
		create(t, manifest(t, ns, producerHead+"metadata: {name: "+from+"}\nspec: {queue: "+queue+"}"))
	}
	for from := range queues {
		for to, queue := range queues {
			err := change(from, queue)
			switch both := from + " " + to; {
			case from == to:
				require.NoError(t, err)
			case both == "volume ephemeral" || both == "ephemeral volume":
				require.ErrorContains(t, err, "cannot switch between volumeClaimTemplate and ephemeral", both)
			default:
				require.ErrorContains(t, err, "the kind of queue is immutable", both)
			}
		}
	}
	require.NoError(t, change("postgres", "{postgres: {urlSecretKeyRef: {name: other, key: url}}}"), "the database may move")
	require.NoError(t, change("volume", volume("{resources: {requests: {storage: 1025Mi}}}")))
	require.NoError(t, change("volume", volume("{resources: {requests: {storage: 1024Mi}}}")), "the same size")
	require.ErrorContains(t, change("volume", volume("{resources: {requests: {storage: 1023Mi}}}")), "cannot be decreased")
	require.ErrorContains(t, change("volume", volume("{resources: {requests: {storage: 1048576}}}")), "cannot be decreased")
	for _, other := range []string{
		"{storageClassName: fast, resources: {requests: {storage: 1Gi}}}",
		"{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}",
		"{volumeName: v, resources: {requests: {storage: 1Gi}}}",
		"{dataSource: {kind: PersistentVolumeClaim, name: c}, resources: {requests: {storage: 1Gi}}}",
	} {
		require.ErrorContains(t, change("volume", volume(other)), "volumeClaimTemplate.spec is immutable, except that", other)
	}
}

func TestSchemaDefaults(t *testing.T) {
	ns := namespace(t)
	producer := manifest(t, ns, producerHead+"metadata: {name: jobs}\nspec: {queue: {memory: {}}}")
	pool := manifest(t, ns, poolHead+"metadata: {name: pool}\nspec: {producerRef: {name: jobs}, "+worker+"}")
	budget := newBudget(ns, "", "8")
	create(t, producer, pool, budget)

	storedBudget := budget.DeepCopy()
	budget.SetDefaults()
	require.Equal(t, storedBudget.Spec, budget.Spec, "the schema sets every default that the code knows")

	var p v1alpha1.Producer
	require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(producer), &p))
	stored := p.DeepCopy()
	p.SetDefaults()
	require.Equal(t, v1alpha1.DefaultMaxPending, p.Spec.Intake.MaxPending)
	delivery := &p.Spec.Delivery
	require.Equal(t, v1alpha1.DefaultHistory, delivery.History.Duration)
	delivery.History = nil // a default in the schema would replace the pods of every Producer at an upgrade
	p.Spec.Intake.MaxPending, delivery.MaxAttempts, delivery.Backoff.Max, delivery.CircuitBreaker, delivery.Results = 0, 0, nil, nil, nil
	require.Equal(t, stored.Spec, p.Spec, "the schema sets every default but those that decide whether work is lost")

	var w v1alpha1.WorkerPool
	require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(pool), &w))
	storedPool := w.DeepCopy()
	w.SetDefaults()
	w.Spec.Drain.Timeout = nil
	require.Equal(t, storedPool.Spec, w.Spec, "the schema sets every default but drain.timeout")
	require.Equal(t, ptr.To[int32](1), w.Spec.Replicas)
}

// Labels of a template are kept, unknown fields are not.
func TestTemplateMetadataIsKept(t *testing.T) {
	ns := namespace(t)
	pool := manifest(t, ns, poolHead+"metadata: {name: pool}\nspec: {producerRef: {name: jobs}, "+
		"template: {metadata: {labels: {team: media}}, spec: {containers: [{name: worker, image: x}]}}}")
	create(t, pool)
	var w v1alpha1.WorkerPool
	require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(pool), &w))
	require.Equal(t, map[string]string{"team": "media"}, w.Spec.Template.Labels)
}

// What `kubectl workpull dev --print-manifest` prints is accepted as it stands.
func TestPrintedManifestsAreAccepted(t *testing.T) {
	ns := namespace(t)
	for _, handler := range local.Handlers {
		text, _, err := (&local.Starter{Name: "mails", Handler: handler, Image: "mailer", Command: []string{"cat"}, Concurrency: 1, MaxReplicas: 4}).Render()
		require.NoError(t, err)
		documents := strings.Split(text, "\n---\n")
		require.Len(t, documents, 2)
		for _, document := range documents {
			object := manifest(t, ns, document)
			require.NoError(t, client.NewNamespacedClient(api, ns).Create(t.Context(), object, client.DryRunAll, client.FieldValidation("Strict")), document)
		}
	}
}

// The examples are accepted as they stand.
func TestExamplesAreAccepted(t *testing.T) {
	ns := namespace(t)
	files, err := filepath.Glob("../examples/queues/*.yaml")
	require.NoError(t, err)
	require.Len(t, files, 4)
	for _, file := range append(files, "../examples/models/workpull.yaml", "../examples/outbox/workpull.yaml",
		"../examples/brokers/rabbitmq.yaml", "../examples/brokers/sqs.yaml") {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, document := range strings.Split(string(text), "\n---\n") {
			object := manifest(t, ns, document)
			require.NoError(t, client.NewNamespacedClient(api, ns).Create(t.Context(), object, client.DryRunAll, client.FieldValidation("Strict")), file)
		}
	}
}
