package manifest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"
	corev1 "k8s.io/api/core/v1"
)

const producer = `{"apiVersion": "workpull.dev/v1alpha1", "kind": "Producer", "metadata": {"name": "jobs"}, "spec": {"queue": {"memory": {}}}}`

// withPool returns a Producer and a pool with more fields in its spec and its container.
func withPool(spec, container string) string {
	return producer + `
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: mailers, namespace: mail}
spec: {producerRef: {name: jobs}, template: {spec: {containers: [{name: worker, ` + container + "}]}}, " + spec + "}\n"
}

// budget returns a further document with a WorkerBudget.
func budget(spec string) string {
	return "\n---\n{apiVersion: workpull.dev/v1alpha1, kind: WorkerBudget, metadata: {name: gpus}, spec: {" + spec + "}}\n"
}

func read(text string) (*Set, error) { return Read([]string{"-"}, strings.NewReader(text)) }

func TestExamplesAreRead(t *testing.T) {
	s, err := Read([]string{"../../../examples/hello", "../../../examples/thumbnailer/manifests"}, nil)
	require.NoError(t, err)
	require.Len(t, s.Pools, 2)
	require.Empty(t, s.Ignored)
}

func TestOtherKindsAreIgnored(t *testing.T) {
	s, err := read(producer + strings.Replace(producer, "workpull.dev", "example.com", 1) + `{"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"}}`)
	require.NoError(t, err)
	require.Equal(t, []string{"Producer jobs of example.com/v1alpha1", "Service web"}, s.Ignored)
}

func TestWaysToSaveAFile(t *testing.T) {
	plain := withPool("replicas: null, drain: {timeout: null}", "")
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(plain)
	require.NoError(t, err)
	for _, text := range []string{plain, wide, "\ufeff" + plain, strings.ReplaceAll(plain, "\n", "\r\n"), strings.ReplaceAll(plain, "\n", "\r"), "---\n# empty\n---\n" + plain + "---"} {
		s, err := read(text)
		require.NoError(t, err)
		require.Equal(t, "mail", s.Producers[0].Namespace)
		require.EqualValues(t, 1, *s.Pools[0].Spec.Replicas)
	}
	other := strings.Replace(producer, "jobs", "other", 1)
	for _, text := range []string{producer + other, `{"apiVersion": "v1", "kind": "List", "items": [` + producer + "," + other + "]}"} {
		s, err := read(text)
		require.NoError(t, err)
		require.Len(t, s.Producers, 2)
	}
}

func TestMistakesAreNamed(t *testing.T) {
	scaled := func(fields string) string { return withPool("autoscaling: {maxReplicas: 2, "+fields+"}", "") }
	for want, text := range map[string]string{
		"found no Producer":               "",
		"want at most 8 MiB":              strings.Repeat("#", maxFileBytes+1),
		"not a manifest":                  "hello",
		"line 2: found character":         "metadata:\n\tname: jobs",
		"line 2: mapping values":          "kind:\u00a0Producer\nspec: {}",
		"cannot start any token":          "```yaml\nkind: Producer\n```",
		"already used":                    producer + producer,
		"want workpull.dev/v1alpha1":      strings.Replace(producer, "v1alpha1", "v1", 1),
		"no such Producer (found: other)": strings.Replace(withPool("", ""), "jobs", "other", 1),
		"want one namespace":              strings.Replace(withPool("", ""), `"jobs"`, `"jobs", "namespace": "a"`, 1),
		`unknown field "spec.replica"`:    withPool("replica: 1", ""),
		"concurrency: Invalid value: 0":   withPool("worker: {concurrency: 0}", ""),
		"must be a duration":              withPool("drain: {timeout: 30}", ""),
		"put it in quotes":                strings.Replace(withPool("", ""), "mailers", "off", 1),
		"maxReplicas: Required":           withPool("autoscaling: {}", ""),
		"set either":                      scaled("targetDrainSeconds: 1, targetJobsPerSlot: 1"),
		"policies[0].periodSeconds":       scaled("behavior: {scaleUp: {policies: [{type: Pods, value: 1}]}}"),
		"maxReplicas or both":             scaled("schedules: [{name: a}]"),
		"schedules[0]: Invalid":           scaled("schedules: [{name: a, minReplicas: 1, start: noon}]"),
		"step of 45, which its day":       scaled("schedules: [{name: a, minReplicas: 1, start: 0 0 */45 * *, end: 0 9 * * 7}]"),
		"Invalid value: must be base64":   "{apiVersion: v1, kind: Secret, data: {password: not-shown}}",
	} {
		_, err := read(text)
		require.ErrorContains(t, err, want)
	}
}

func TestLinesAreCountedFromTheStartOfTheFile(t *testing.T) {
	_, err := read("---\n# empty\n---\n" + withPool("", "") + "--- # next\nkind: Secret\nmetadata:\n\tname: a")
	require.ErrorContains(t, err, "stdin: yaml: line 13: found character that cannot start any token")
}

func TestForgottenSeparatorIsNamed(t *testing.T) {
	text, _, err := (&Starter{Name: "jobs", Handler: "http", Image: "a", Concurrency: 1, MaxReplicas: 1}).Render()
	require.NoError(t, err)
	text = strings.Replace(text, "---\n", "", 1)
	_, err = read(text)
	before, _, _ := strings.Cut(text, "kind: WorkerPool")
	require.ErrorContains(t, err, fmt.Sprintf("stdin: line %d begins another object", strings.Count(before, "\n")))

	s, err := read(strings.Replace(withPool("", ""), "---\n", "---\napiVersion: v1\nkind: Service\n", 1))
	require.NoError(t, err, "kubectl applies this too")
	require.Equal(t, []string{"stdin: line 5 begins another object, which replaces the one before it: put a line with --- between them."}, s.Warnings)
}

func TestStarterIsSafeAndKeepsItsTexts(t *testing.T) {
	command := []string{"sh", "-c", `echo $$ $$$(A) $(A) $A "a: b" # <c>`, "", "no", "\u00e9\n"}
	for _, handler := range Handlers {
		text, _, err := (&Starter{Name: "on", Handler: handler, Image: "1.0", Command: command, Concurrency: 3, MaxReplicas: 7}).Render()
		require.NoError(t, err)
		s, err := read(text)
		require.NoError(t, err)
		p, pool := s.Producers[0].Spec, s.Pools[0].Spec
		require.False(t, p.Queue.Embedded.Ephemeral)
		require.Zero(t, p.Security, "the defaults close the Producer")
		require.Nil(t, p.Intake.Auth)
		require.Empty(t, s.Ignored)
		require.Equal(t, "1.0", pool.Template.Spec.Containers[0].Image)
		require.EqualValues(t, 3, pool.Worker.Concurrency)
		require.EqualValues(t, 7, pool.Autoscaling.MaxReplicas)
		require.Equal(t, handler == "go", pool.Worker.Handler == nil)
		for i := 0; handler == "exec" && i < len(command); i++ {
			word, err := Expand(pool.Worker.Handler.Exec.Command[i], map[string]string{"A": "replaced"})
			require.NoError(t, err)
			require.Equal(t, command[i], word)
		}
	}
}

func TestMistakesInBudgetsAreNamed(t *testing.T) {
	member := func(reference string) string {
		return withPool("autoscaling: {maxReplicas: 2}, budget: {"+reference+"}", "")
	}
	for want, text := range map[string]string{
		"no such WorkerBudget (found: none)": member("name: gpus"),
		"no such WorkerBudget (found: gpus)": member("name: gpu") + budget("limit: 4"),
		"spec.budget.name":                   member("share: 2") + budget("limit: 4"),
		"budget.share: Invalid value: 0":     member("name: gpus, share: 0") + budget("limit: 4"),
		"spec.autoscaling: Required":         withPool("budget: {name: gpus}", "") + budget("limit: 4"),
		"want one namespace":                 member("name: gpus") + strings.Replace(budget("limit: 4"), "gpus", "gpus, namespace: a", 1),
		"spec.limit: Required":               producer + budget("resource: cpu"),
		"such as limit: 4":                   producer + budget("limit: null"),
		`spec.limit: Invalid value: "-1"`:    producer + budget("limit: -1"),
		`spec.limit: Invalid value: "four"`:  producer + budget("limit: four"),
		"minTurnSeconds: Invalid value: 0":   producer + budget("limit: 4, minTurnSeconds: 0"),
		`unknown field "spec.minTurn"`:       producer + budget("limit: 4, minTurn: 1"),
		"already used":                       producer + budget("limit: 4") + budget("limit: 2"),
	} {
		_, err := read(text)
		require.ErrorContains(t, err, want)
	}
}

func TestEnvironment(t *testing.T) {
	s, err := read(withPool("", `envFrom: [{prefix: C_, configMapRef: {name: c}}], env: [
  {name: PASSWORD, valueFrom: {secretKeyRef: {name: s, key: password}}},
  {name: HOST, valueFrom: {secretKeyRef: {name: absent, key: host}}},
  {name: OPTIONAL, valueFrom: {secretKeyRef: {name: absent, key: host, optional: true}}},
  {name: NS, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}},
  {name: URL, value: "$(C_USER):$(PASSWORD)@$(HOST) $$(HOST) $(UNKNOWN)"}]`) + `---
{apiVersion: v1, kind: Secret, metadata: {name: s}, data: {password: YWJj}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: c}, data: {USER: replaced}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: mail}, data: {USER: ann}}`)
	require.NoError(t, err)
	pod, c := &corev1.Pod{ObjectMeta: s.Pools[0].ObjectMeta}, &s.Pools[0].Spec.Template.Spec.Containers[0]
	_, err = s.Environment(pod, c, nil)
	require.ErrorContains(t, err, "no Secret absent in namespace mail: add its file with -f, or set --env HOST=VALUE")
	env, err := s.Environment(pod, c, map[string]string{"HOST": "here"})
	require.NoError(t, err)
	require.Equal(t, map[string]string{"C_USER": "ann", "PASSWORD": "abc", "HOST": "here", "NS": "mail", "URL": "ann:abc@here $(HOST) $(UNKNOWN)"}, env)
}

func TestExpansionIsBounded(t *testing.T) {
	_, err := Expand(strings.Repeat("$(A)", 10_000), map[string]string{"A": strings.Repeat("a", maxValueBytes)})
	require.ErrorContains(t, err, "at most 128 KiB")
}
