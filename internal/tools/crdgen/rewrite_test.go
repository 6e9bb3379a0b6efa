package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/internal/wanted"
)

const crd = `
spec:
  versions:
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        description: the kind
        properties:
          spec:
            description: the spec
            properties:
              size: {description: the size}
              template:
                description: the template
                properties:
                  description: {type: string, description: a property of that name}
                  list:
                    description: a list
                    items: {type: string, description: an item}
                  map:
                    additionalProperties: {anyOf: [{type: string, description: one way}]}
`

func TestRewriteRemovesDescriptionsBelowTemplateOnly(t *testing.T) {
	out, err := Rewrite([]byte(crd))
	require.NoError(t, err)

	want := `
spec:
  versions:
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        description: the kind
        properties:
          spec:
            description: the spec
            properties:
              size: {description: the size, nullable: true}
              template:
                description: the template
                nullable: true
                properties:
                  description: {type: string, nullable: true}
                  list: {items: {type: string}, nullable: true}
                  map: {additionalProperties: {anyOf: [{type: string}]}, nullable: true}
`
	require.YAMLEq(t, want, string(out))

	again, err := Rewrite(out)
	require.NoError(t, err)
	require.Equal(t, string(out), string(again), "a second run must change nothing")
}

// controller-gen's schema of a quantity: its exponent may have a fraction or any
// number of digits.
const quantity = `{anyOf: [{type: integer}, {type: string}], pattern: '^[0-9]+(e[0-9.]+)?$', x-kubernetes-int-or-string: true}`

func TestRewriteCorrectsTheSchemasOfNumbers(t *testing.T) {
	// Fields of a status get no examples.
	const head = "spec: {versions: [{name: v1alpha1, schema: {openAPIV3Schema: {properties: {status: {properties: "
	out, err := Rewrite([]byte(head + "{limits: {additionalProperties: " + quantity + "}, port: {x-kubernetes-int-or-string: true}}}}}}}]}"))
	require.NoError(t, err)
	require.YAMLEq(t, head+`{port: {x-kubernetes-int-or-string: true, minimum: -2147483648, maximum: 2147483647}, limits: {additionalProperties: {
		x-kubernetes-preserve-unknown-fields: true,
		pattern: '`+wanted.QuantityPattern+`',
		minProperties: 1, maxProperties: 0, minItems: 1, maxItems: 0, not: {enum: [true, false]}}}}}}}}}]}`, string(out))
	again, err := Rewrite(out)
	require.NoError(t, err)
	require.Equal(t, string(out), string(again), "a second run must change nothing")

	// A rule in CEL needs a type.
	out, err = Rewrite([]byte(head + "{storage: " + strings.TrimSuffix(quantity, "}") + ", x-kubernetes-validations: [{rule: 'true'}]}}}}}}}]}"))
	require.NoError(t, err)
	require.Contains(t, string(out), "x-kubernetes-int-or-string: true")
	require.Contains(t, string(out), wanted.QuantityPattern)
}

// The template of a Deployment has null where a chart's value is empty, and in
// creationTimestamp.
func TestRewriteLetsTemplatesBeThoseOfADeployment(t *testing.T) {
	const head = "spec: {versions: [{name: v1alpha1, schema: {openAPIV3Schema: {properties: {spec: {properties: {size: {enum: [1]}, template: {nullable: true, properties: "
	out, err := Rewrite([]byte(head + `{metadata: {properties: {name: {type: string}}}, spec: {required: [name],
		properties: {name: {type: string}, protocol: {type: string, default: TCP}, image: {type: string}}}}}}}}}}}]}`))
	require.NoError(t, err)
	require.YAMLEq(t, head+`{metadata: {nullable: true, properties: {name: {type: string, nullable: true}, creationTimestamp: {type: string, format: date-time, minItems: 1, maxItems: 0, pattern: '^[0-9TZ:.+-]+$', nullable: true}}},
		spec: {nullable: true, required: [name], properties: {name: {type: string}, protocol: {type: string, default: TCP}, image: {type: string, nullable: true}}}}}}}}}}}]}`, string(out))
}

func TestRewriteJoinsTheLinesOfAParagraph(t *testing.T) {
	const head, tail = "spec: {versions: [{name: v1alpha1, schema: {openAPIV3Schema: {properties: {spec: {description: ", "}}}}}]}"
	out, err := Rewrite([]byte(head + `"It is\n-1 at\nfirst.\n\n  - One: a long\n    item.\n  - Two"` + tail))
	require.NoError(t, err)
	require.YAMLEq(t, head+`"It is -1 at first.\n\n  - One: a long item.\n  - Two"`+tail, string(out))
}

func TestRewriteRefusesWhatIsNoCRD(t *testing.T) {
	_, err := Rewrite([]byte("kind: ConfigMap"))
	require.ErrorContains(t, err, "no spec.versions")
}

// The limit of kubectl apply is 262,144 bytes for the annotation that holds
// the last applied object; 245 KB leaves room for labels that a chart adds.
func TestGeneratedCRDsFitClientSideApply(t *testing.T) {
	files, err := filepath.Glob("../../../config/crd/bases/*.yaml")
	require.NoError(t, err)
	require.Len(t, files, 3, "one CRD for each kind")
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			data, err := os.ReadFile(file)
			require.NoError(t, err)
			asJSON, err := yaml.YAMLToJSON(data)
			require.NoError(t, err)
			require.Less(t, len(asJSON), 245_000)
			if strings.HasSuffix(file, "_workerbudgets.yaml") {
				return // it has no pod template
			}

			var doc map[string]any
			require.NoError(t, json.Unmarshal(asJSON, &doc))
			versions, _, err := unstructured.NestedSlice(doc, "spec", "versions")
			require.NoError(t, err)
			schema, _, err := unstructured.NestedMap(versions[0].(map[string]any), "schema", "openAPIV3Schema")
			require.NoError(t, err)
			spec := property(schema, "spec")
			require.NotEmpty(t, property(spec, "template")["description"])
			pod := property(property(spec, "template"), "spec")
			require.NotContains(t, pod, "description")
			require.Contains(t, property(property(spec, "template"), "metadata")["properties"], "labels",
				"labels of a template must not be pruned")
		})
	}
}
