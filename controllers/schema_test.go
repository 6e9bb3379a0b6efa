package controllers_test

import (
	"encoding"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/api/v1alpha1"
)

// everyType has values of each type of JSON, and strings for the schemas that take few.
var everyType = strings.Fields(`
	null true false {} {"a":1} [] [1] ["a"] [{"name":"worker"}] 1 0.5
	"" "a" "1" "ReadWriteOnce" "Percent" "10.0.0.0/8" "http://a/b" "pods" "0\u00208\u0020*\u0020*\u0020*"`)

// oddNumbers are at the edges of what Go's types read.
var oddNumbers = strings.Fields(`
	0 -0 -1 1.0 1e3 1e-7 1.5e300 127 32768 2147483647 2147483648 -2147483649 4294967296
	9007199254740993 9223372036854775807 9223372036854775808 -9223372036854775809 100000000000000000000`)

// oddStrings are at the edges of what Go's types parse.
var oddStrings = strings.Fields(`
	"0" "-1" "+1" "1.5" "1." ".5" "." "-" "+-1" "1.5.5" "1,5" "0x10" "1_000" "٣"
	"1e3" "1E3" "1e+3" "1e-3" "1e" "1E" "1e+" "1e1.5" "1E.5" "1e1." "1e999" "1e-999" "1e1000" "1e99999999999999999999"
	"1k" "1K" "1Ki" "1ki" "1m" "1Mi" "1mi" "1Ei" "1Eii" "1.5Gi" ".5Gi" "1i" "1u" "1µ" "1Gi1" "1kk" "1m3" "NaN" "Inf"
	"99999999999999999999" "0.00000000001" "1e-20"
	"1s" "1d" "-1s" "1h1m" "1.5h" "s" "999999h" "9999999h" "10µs"
	"2006-01-02" "2006-01-02T15:04:05Z" "2006-01-02T15:04:05.999999999+23:59" "2006-13-02T15:04:05Z" "2006-02-30T15:04:05Z" "2006-01-02T15:04:05,5Z" "2006-01-02T15:04:05+0100" "2006-01-02T15:04:05+24:00" "2006-01-02t15:04:05z" "2006-01-02T24:00:00Z" "2006-01-02T15:04:60Z"
	"YQ==" "YQ" "Y" "Y-_=" "%"`)

// valuesFor returns the values that a schema or a Go type can tell apart. A schema of another type refuses all
// numbers or all strings, and a plain string of Go reads all strings.
func valuesFor(t reflect.Type, schema object) []string {
	smallest, _ := json.Marshal(least(schema)) // for an enum, which takes no other
	values := append(slices.Clone(everyType), string(smallest))
	kind := schema["type"]
	if kind == nil || kind == "integer" || kind == "number" {
		values = append(values, oddNumbers...)
	}
	parses := t.Kind() != reflect.String || reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) ||
		reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
	if kind == nil || kind == "string" && parses {
		values = append(values, oddStrings...)
	}
	return values
}

// place is a value of a kind that stands for all with the same schema and Go type.
type place struct {
	kind string
	path []string // names of properties, "[]" for an item of a list, "{}" for one of a map
	kin  string   // schema and Go type
	twin string   // equal in two kinds if the path, the Go type and the whole schema are

	values []string // to try there
}

func (p place) String() string { return p.kind + " " + strings.Join(p.path, ".") }

// What the schema takes, Go reads. An object that it cannot read would be of no use.
func TestGoReadsWhatTheSchemaTakes(t *testing.T) {
	ns := namespace(t)
	connection, err := rest.HTTPClientFor(apiConfig)
	require.NoError(t, err)
	server, err := apiutil.RESTClientForGVK(v1alpha1.GroupVersion.WithKind(v1alpha1.ProducerKind), true, false,
		apiConfig, serializer.NewCodecFactory(newScheme()), connection)
	require.NoError(t, err)
	tried := map[string]bool{} // the kinds share the pod template
	for _, kind := range []reflect.Type{reflect.TypeFor[v1alpha1.Producer](), reflect.TypeFor[v1alpha1.WorkerPool](), reflect.TypeFor[v1alpha1.WorkerBudget]()} {
		schema := schemaOf(t, kind.Name())
		for _, at := range placesOf(kind, schema) {
			if tried[at.twin] {
				continue
			}
			tried[at.twin] = true
			t.Run(at.String(), func(t *testing.T) {
				t.Parallel()
				taken := 0
				for _, value := range at.values {
					object := objectWith(t, schema, at, value)
					answer, err := server.Post().Namespace(ns).Resource(strings.ToLower(at.kind)+"s").
						Param("dryRun", "All").Param("fieldValidation", "Ignore").SetHeader("Content-Type", "application/json").Body(object).Do(t.Context()).Raw()
					if apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) {
						continue
					}
					require.NoError(t, err, "%s in %s", value, object)
					taken++
					err = utiljson.Unmarshal(answer, reflect.New(kind).Interface())
					if err != nil && apiMinor < 37 && strings.HasSuffix(err.Error(), "of type int32") {
						continue // an older API server does not check the range of this format; the operator reports such an object as unreadable
					}
					require.NoError(t, err, "the schema takes %s", value)
				}
				require.NotZero(t, taken, "the schema takes no value, so that nothing is tested: %s", objectWith(t, schema, at, `"a"`))
			})
		}
	}
}

type object = map[string]any

func schemaOf(t *testing.T, kind string) object {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("..", "config", "crd", "bases", "workpull.dev_"+strings.ToLower(kind)+"s.yaml"))
	require.NoError(t, err)
	var crd struct {
		Spec struct {
			Versions []struct {
				Schema struct{ OpenAPIV3Schema object }
			}
		}
	}
	require.NoError(t, yaml.Unmarshal(data, &crd))
	return crd.Spec.Versions[0].Schema.OpenAPIV3Schema["properties"].(object)["spec"].(object)
}

// placesOf returns a place for each pair of a schema and a Go type that a spec has.
func placesOf(kind reflect.Type, spec object) []place {
	first := map[string]place{}
	var walk func(t reflect.Type, schema object, path []string)
	walk = func(t reflect.Type, schema object, path []string) {
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		properties, _ := schema["properties"].(object)
		for name, child := range properties {
			walk(fieldOf(t, name), child.(object), append(slices.Clone(path), name))
		}
		if items, ok := schema["items"].(object); ok && schema["maxItems"] != 0.0 { // a list that must be empty has no item to read
			walk(t.Elem(), items, append(slices.Clone(path), "[]"))
		}
		if values, ok := schema["additionalProperties"].(object); ok {
			walk(t.Elem(), values, append(slices.Clone(path), "{}"))
		}
		if len(properties) > 0 {
			return
		}
		kin, _ := json.Marshal([]any{t.String(), schema["type"], schema["format"], schema["pattern"], schema["x-kubernetes-validations"]})
		twin, _ := json.Marshal([]any{path, t.String(), schema})
		p := place{kind.Name(), path, string(kin), string(twin), valuesFor(t, schema)}
		if known, ok := first[p.kin]; !ok || before(p, known) {
			first[p.kin] = p
		}
	}
	field, _ := kind.FieldByName("Spec")
	walk(field.Type, spec, []string{"spec"})
	var out []place
	for _, p := range first {
		out = append(out, p)
	}
	return out
}

func before(a, b place) bool {
	if len(a.path) != len(b.path) {
		return len(a.path) < len(b.path)
	}
	return slices.Compare(a.path, b.path) < 0
}

// fieldOf is the type of the field with a name in JSON.
func fieldOf(t reflect.Type, name string) reflect.Type {
	for i := range t.NumField() {
		f := t.Field(i)
		tag, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if tag == name {
			return f.Type
		}
		if tag == "" && f.Anonymous {
			if inner := fieldOf(f.Type, name); inner != nil {
				return inner
			}
		}
	}
	return nil
}

// objectWith is an object that the API server takes, with a value at a place.
func objectWith(t *testing.T, spec object, at place, value string) []byte {
	t.Helper()
	var build func(schema object, path []string) any
	build = func(schema object, path []string) any {
		if len(path) == 0 {
			return json.RawMessage(value)
		}
		switch path[0] {
		case "[]":
			return []any{build(schema["items"].(object), path[1:])}
		case "{}":
			return object{"a": build(schema["additionalProperties"].(object), path[1:])}
		}
		out := least(schema).(object)
		out[path[0]] = build(schema["properties"].(object)[path[0]].(object), path[1:])
		return out
	}
	body := build(spec, at.path[1:]).(object)
	completeSources(body)
	completePeriodic(body)
	completeQueue(body)
	completeService(body)
	completeCallers(body)
	completeTemplate(body)
	completeSchedules(body)
	completeBudget(body, at.kind)
	data, err := json.Marshal(object{
		"apiVersion": v1alpha1.GroupVersion.String(), "kind": at.kind, "metadata": object{"name": "odd"}, "spec": body,
	})
	require.NoError(t, err)
	return data
}

// completePeriodic gives each periodic entry a schedule.
func completePeriodic(spec object) {
	entries, _ := spec["periodic"].([]any)
	for _, item := range entries {
		if entry, ok := item.(object); ok && entry["every"] == nil && entry["cron"] == nil {
			entry["cron"] = "@daily"
		}
	}
}

// completeSources gives each source its kind, and the sources a queue that keeps its jobs.
func completeSources(spec object) {
	sources, _ := spec["sources"].([]any)
	for _, item := range sources {
		outbox := json.RawMessage(`{"urlSecretKeyRef":{"name":"database","key":"url"}}`)
		if source, ok := item.(object); ok && source["postgres"] == nil && source["rabbitmq"] == nil && source["sqs"] == nil {
			source["postgres"] = outbox
		}
		spec["queue"] = object{"postgres": outbox}
	}
}

// completeQueue makes the queue one that the rules of its union allow.
func completeQueue(spec object) {
	queue, ok := spec["queue"].(object)
	if !ok {
		return
	}
	if len(queue) == 0 {
		queue["memory"] = object{}
	}
	if embedded, ok := queue["embedded"].(object); ok && embedded["volumeClaimTemplate"] == nil && embedded["ephemeral"] == nil {
		embedded["volumeClaimTemplate"] = json.RawMessage(`{"spec":{"resources":{"requests":{"storage":"1Gi"}}}}`)
	}
}

// completeService gives the intake's Service the type that allows all its fields.
func completeService(spec object) {
	intake, _ := spec["intake"].(object)
	if service, ok := intake["service"].(object); ok && service["type"] == nil {
		service["type"] = "LoadBalancer"
	}
}

// completeCallers gives each caller an identity, and the API keys their Secret.
func completeCallers(spec object) {
	intake, _ := spec["intake"].(object)
	auth, _ := intake["auth"].(object)
	callers, _ := auth["callers"].([]any)
	for _, item := range callers {
		if caller, ok := item.(object); ok && caller["serviceAccount"] == nil && caller["apiKey"] == nil {
			caller["apiKey"] = "partner"
		}
		auth["apiKeysSecretName"] = "keys"
	}
}

// completeTemplate gives the template a container where it has none.
func completeTemplate(spec object) {
	if template, ok := spec["template"].(object); ok && template["spec"] == nil {
		template["spec"] = json.RawMessage(`{"containers":[{"name":"worker"}]}`)
	}
}

// completeSchedules gives schedules the times and the bound that they lack.
func completeSchedules(spec object) {
	autoscaling, _ := spec["autoscaling"].(object)
	schedules, _ := autoscaling["schedules"].([]any)
	for _, item := range schedules {
		schedule, ok := item.(object)
		if !ok {
			continue
		}
		for _, time := range []string{"start", "end"} {
			if schedule[time] == "worker" {
				schedule[time] = "0 8 * * *"
			}
		}
		if schedule["minReplicas"] == nil && schedule["maxReplicas"] == nil {
			schedule["maxReplicas"] = 1
		}
	}
}

// completeBudget gives a pool with a budget its autoscaling, and a WorkerBudget a limit that suits its resource.
func completeBudget(spec object, kind string) {
	if spec["budget"] != nil {
		spec["autoscaling"] = object{"maxReplicas": 1}
	}
	if kind == v1alpha1.WorkerBudgetKind && spec["limit"] == "1Gi" {
		spec["limit"] = 1
	}
}

// least is the smallest value that a schema takes.
func least(schema object) any {
	if enum, ok := schema["enum"].([]any); ok {
		return enum[0]
	}
	switch schema["type"] {
	case "object":
		out := object{}
		required, _ := schema["required"].([]any)
		for _, name := range required {
			out[name.(string)] = least(schema["properties"].(object)[name.(string)].(object))
		}
		if out["cidr"] != nil {
			out["cidr"] = "0.0.0.0/0"
		}
		return out
	case "array":
		return []any{least(schema["items"].(object))}
	case "string":
		return "worker" // the name of the container that a pool needs
	case "boolean":
		return true
	case "integer":
		return 1
	}
	return "1Gi" // a quantity, or a string in place of a number
}
