package untyped

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"pgregory.net/rapid"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/api/v1alpha1"
)

// read decodes a WorkerPool with a spec in YAML.
func read(t *testing.T, spec string) (*v1alpha1.WorkerPool, []string) {
	t.Helper()
	text, err := yaml.YAMLToJSON([]byte("{metadata: {name: pool, uid: u}, spec: " + spec + ", status: {observedGeneration: 7}}"))
	require.NoError(t, err)
	var object map[string]any
	require.NoError(t, utiljson.Unmarshal(text, &object))
	var pool v1alpha1.WorkerPool
	unreadable, err := Decode(object, &pool)
	require.NoError(t, err)
	require.Equal(t, "pool", pool.Name)
	require.Equal(t, int64(7), pool.Status.ObservedGeneration)
	var errs []string
	for _, err := range unreadable {
		errs = append(errs, err.Error())
	}
	return &pool, errs
}

func TestUnreadableFieldsAreNamedWithWhatTheyHaveToBe(t *testing.T) {
	tests := map[string]struct{ spec, want string }{
		"quantity":      {"{template: {spec: {overhead: {cpu: 1e1.5}}}}", `spec.template.spec.overhead[cpu]: Invalid value: "1e1.5": must be a quantity such as 500m or 1Gi`},
		"with a space":  {"{template: {spec: {overhead: {cpu: '1e-9999999 '}}}}", `spec.template.spec.overhead[cpu]: Invalid value: "1e-9999999 ": must be a quantity such as 500m or 1Gi`},
		"huge quantity": {"{template: {spec: {overhead: {cpu: '1e-999999999'}}}}", `spec.template.spec.overhead[cpu]: Invalid value: "1e-999999999": must be a quantity such as 500m or 1Gi`},
		"port":          {"{template: {spec: {containers: [{}, {livenessProbe: {tcpSocket: {port: 4294967296}}}]}}}", `spec.template.spec.containers[1].livenessProbe.tcpSocket.port: Invalid value: "4294967296": must be a string or a 32-bit integer`},
		"duration":      {"{drain: {timeout: later}}", `spec.drain.timeout: Invalid value: "later": must be a duration such as 30s or 10m`},
		"int32":         {"{replicas: 4294967297}", `spec.replicas: Invalid value: "4294967297": must be a 32-bit integer`},
		"int64":         {"{template: {spec: {activeDeadlineSeconds: 0.5}}}", `spec.template.spec.activeDeadlineSeconds: Invalid value: "0.5": must be a 64-bit integer`},
		"boolean":       {"{template: {spec: {hostPID: 'yes'}}}", `spec.template.spec.hostPID: Invalid value: "yes": must be true or false`},
		"string":        {"{template: {spec: {containers: [{command: [5]}]}}}", `spec.template.spec.containers[0].command[0]: Invalid value: "5": must be a string`},
		"list":          {"{template: {spec: {containers: {}}}}", `spec.template.spec.containers: Invalid value: "map[]": must be a list`},
		"object":        {"{template: {spec: []}}", `spec.template.spec: Invalid value: "[]": must be an object`},
		"map":           {"{template: {metadata: {labels: a}}}", `spec.template.metadata.labels: Invalid value: "a": must be an object`},
		"time":          {"{template: {metadata: {creationTimestamp: now}}}", `spec.template.metadata.creationTimestamp: Invalid value: "now": must be a time such as 2006-01-02T15:04:05Z`},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			_, errs := read(t, tt.spec)
			require.Equal(t, []string{tt.want}, errs)
		})
	}
}

func TestWhatIsReadableIsRead(t *testing.T) {
	pool, errs := read(t, "{replicas: 3, drain: {timeout: later}, template: {spec: {containers: [{name: worker, resources: {limits: {cpu: 0.5, memory: 1e1.5}}}]}}}")
	require.Len(t, errs, 2)
	require.Equal(t, int32(3), *pool.Spec.Replicas)
	require.Nil(t, pool.Spec.Drain.Timeout)
	worker := pool.Spec.Template.Spec.Containers[0]
	require.Equal(t, "worker", worker.Name)
	require.Equal(t, int64(500), worker.Resources.Limits.Cpu().MilliValue())
}

// The message of a condition is bounded, and the same from look to look.
func TestManyUnreadableFieldsMakeOneShortMessage(t *testing.T) {
	overhead := []string{}
	for i := range 100 {
		overhead = append(overhead, fmt.Sprintf("%s%02d: %s", strings.Repeat("k", 1000), i, strings.Repeat("x", 1000)))
	}
	spec := "{template: {spec: {overhead: {" + strings.Join(overhead, ", ") + "}}}}"
	_, first := read(t, spec)
	require.Less(t, len(strings.Join(first, ", ")), 32_768)
	for range 10 {
		_, again := read(t, spec)
		require.Equal(t, first, again)
	}
}

// The operator writes the status anew, so it need not be readable.
func TestUnreadableStatusIsDropped(t *testing.T) {
	var pool v1alpha1.WorkerPool
	unreadable, err := Decode(map[string]any{"status": map[string]any{
		"observedGeneration": int64(7), "conditions": []any{map[string]any{"lastTransitionTime": "now"}},
	}}, &pool)
	require.NoError(t, err)
	require.Empty(t, unreadable)
	require.Zero(t, pool.Status)
}

// Whatever is stored, an object is read as far as that can be.
func TestEveryObjectIsRead(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		into := rapid.SampledFrom([]any{&v1alpha1.Producer{}, &v1alpha1.WorkerPool{}}).Draw(t, "kind")
		object, ok := anything(t, reflect.TypeOf(into).Elem(), 12).(map[string]any)
		if !ok {
			return // the API server stores objects only
		}
		clean(object, into)
		readable, err := json.Marshal(object)
		require.NoError(t, err)
		require.NoError(t, utiljson.Unmarshal(readable, into), "%s", readable)
	})
}

var oddValues = []any{
	nil, true, int64(0), int64(math.MaxInt64), 0.5, 1e300, "", "a", "1", "1e1.5", "1e-99999999", "1e99999999", "1Gi", "1h", "1d", "YQ==", "2006-01-02T15:04:05Z",
	map[string]any{}, map[string]any{"a": int64(1)}, []any{}, []any{nil, "a", int64(1)},
}

// anything returns a value that has the shape of a type down to some depth, and odd
// values at its ends.
func anything(t *rapid.T, shape reflect.Type, depth int) any {
	if shape.Kind() == reflect.Pointer {
		return anything(t, shape.Elem(), depth)
	}
	if depth > 0 && rapid.IntRange(0, 19).Draw(t, "odd") > 0 {
		switch shape.Kind() {
		case reflect.Struct:
			out := map[string]any{}
			for i := range shape.NumField() {
				name, _, _ := strings.Cut(shape.Field(i).Tag.Get("json"), ",")
				if name != "" && rapid.IntRange(0, 3).Draw(t, name) == 0 {
					out[name] = anything(t, shape.Field(i).Type, depth-1)
				}
			}
			if len(out) > 0 {
				return out
			}
		case reflect.Slice:
			return []any{anything(t, shape.Elem(), depth-1)}
		case reflect.Map:
			return map[string]any{"a": anything(t, shape.Elem(), depth-1)}
		}
	}
	return rapid.SampledFrom(oddValues).Draw(t, "value")
}
