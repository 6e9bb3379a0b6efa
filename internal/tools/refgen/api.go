package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

type schema = apiextensionsv1.JSONSchemaProps

// kind is one CRD.
type kind struct {
	Name, APIVersion, Description string
	// Resources are the names that kubectl accepts.
	Resources []string
	Rules     []string
	Tables    []*table
	// descriptions has the description of each field by its path.
	descriptions map[string]string
	// rows has the fields that the page lists, by their paths.
	rows map[string]listed
}

// listed is a field's row and its schema.
type listed struct {
	field
	schema *schema
}

// table lists the fields of one object, and those of the small objects in it.
type table struct {
	Path, Description string
	Status, Required  bool
	Fields            []field
	// Tables are those of the large objects in it.
	Tables []*table
}

// field is one row. Type, Default and Description are Markdown.
type field struct{ Path, Type, Default, Description string }

// foreign are the fields of Kubernetes' own types. The page does not list their fields.
var foreign = map[string]string{
	"spec.template":           "[PodTemplateSpec](https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/pod-template-v1/#PodTemplateSpec)",
	"spec.sources[].template": "[PodTemplateSpec](https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/pod-template-v1/#PodTemplateSpec)",
	"status.conditions":       "list of [conditions](conditions.md)",

	"spec.queue.embedded.volumeClaimTemplate.metadata":        "object with `labels` and `annotations`",
	"spec.queue.embedded.volumeClaimTemplate.spec.dataSource": "object with `apiGroup`, `kind` and `name`",

	"spec.security.networkPolicy.intakeFrom":  peers,
	"spec.security.networkPolicy.metricsFrom": peers,
}

const peers = "list of [clients](../operate/security.md#clients-of-a-networkpolicy)"

// hasOwnTable reports whether an object is a main part of the spec, or has many fields.
func hasOwnTable(path string, s *schema) bool {
	mainPart := strings.HasPrefix(path, "spec.") && strings.Count(path, ".") == 1 && countFields(s) >= 3
	return foreign[path] == "" && (mainPart || len(s.Properties) >= 8)
}

// kindOrder is the order in which the pages list the kinds.
var kindOrder = []string{"Producer", "WorkerPool", "WorkerBudget"}

func readKinds(repo fs.FS) ([]*kind, error) {
	files, err := fs.Glob(repo, "config/crd/bases/*.yaml")
	if err != nil || len(files) == 0 {
		return nil, errors.New("no CRD in config/crd/bases: run this in the repository's root")
	}
	var kinds []*kind
	for _, file := range files {
		text, err := fs.ReadFile(repo, file)
		if err != nil {
			return nil, err
		}
		k, err := parseKind(text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		kinds = append(kinds, k)
	}
	slices.SortStableFunc(kinds, func(a, b *kind) int {
		return cmp.Compare(slices.Index(kindOrder, a.Name), slices.Index(kindOrder, b.Name))
	})
	return kinds, nil
}

func parseKind(text []byte) (*kind, error) {
	var crd apiextensionsv1.CustomResourceDefinition
	if err := yaml.Unmarshal(text, &crd); err != nil {
		return nil, err
	}
	if len(crd.Spec.Versions) != 1 || crd.Spec.Versions[0].Schema == nil {
		return nil, errors.New("want a CRD with one version that has a schema")
	}
	version, names := crd.Spec.Versions[0], crd.Spec.Names
	root := version.Schema.OpenAPIV3Schema
	k := &kind{
		Name: names.Kind, APIVersion: crd.Spec.Group + "/" + version.Name, Description: root.Description,
		Resources: append([]string{names.Plural}, names.ShortNames...), descriptions: map[string]string{}, rows: map[string]listed{},
	}
	for _, r := range root.XValidations {
		k.Rules = append(k.Rules, r.Message)
	}
	for _, part := range []string{"spec", "status"} {
		s := root.Properties[part]
		if err := k.addTable(&table{Path: part}, &s); err != nil {
			return nil, err
		}
	}
	return k, nil
}

func (k *kind) addTable(t *table, s *schema) error {
	t.Description, t.Status = summary(s), strings.HasPrefix(t.Path, "status")
	k.Tables = append(k.Tables, t)
	return k.addFields(t, t.Path, s)
}

// addFields adds the fields of an object, or of a list's items: required fields first, then by name.
func (k *kind) addFields(t *table, path string, s *schema) error {
	if s.Items != nil {
		path, s = path+"[]", s.Items.Schema
	}
	names := slices.Concat(slices.Sorted(slices.Values(s.Required)), slices.DeleteFunc(slices.Sorted(maps.Keys(s.Properties)),
		func(name string) bool { return slices.Contains(s.Required, name) }))
	for _, name := range names {
		child := s.Properties[name]
		if err := k.addField(t, path+"."+name, &child, slices.Contains(s.Required, name)); err != nil {
			return err
		}
	}
	return nil
}

func (k *kind) addField(t *table, path string, s *schema, required bool) error {
	if s.Description == "" {
		return fmt.Errorf("%s has no description: add a comment to the field", path)
	}
	k.descriptions[path] = s.Description
	if hasOwnTable(path, s) {
		own := &table{Path: path, Required: required}
		t.Tables = append(t.Tables, own)
		return k.addTable(own, s)
	}
	f := field{Path: path, Type: cmp.Or(foreign[path], typeOf(s))}
	f.Default, f.Description = describe(path, s, required)
	if values := allowedValues(s); len(values) > 0 {
		f.Type += ": " + strings.Join(values, "; ")
	}
	same := k.sameType(s)
	if same != "" {
		f.Description += " It has the same fields as " + code(same) + "."
	}
	t.Fields = append(t.Fields, f)
	if same != "" || foreign[path] != "" {
		return nil
	}
	k.rows[path] = listed{f, s}
	return k.addFields(t, path, s)
}

// sameType returns the path under which the page already lists the fields of an object's type, or "".
func (k *kind) sameType(s *schema) string {
	for path, row := range k.rows {
		if len(s.Properties) > 0 && reflect.DeepEqual(row.schema.Properties, s.Properties) {
			return path
		}
	}
	return ""
}

// countFields counts the fields in and below an object or a list's items.
func countFields(s *schema) int {
	if s.Items != nil {
		return countFields(s.Items.Schema)
	}
	n := len(s.Properties)
	for _, child := range s.Properties {
		n += countFields(&child)
	}
	return n
}

func typeOf(s *schema) string {
	switch {
	case s.Type == "" && s.Pattern != "":
		return "quantity"
	case s.Type == "" && !s.XIntOrString:
		return "any JSON value"
	case s.XIntOrString:
		return "integer or percentage"
	case s.Items != nil:
		return "list of " + typeOf(s.Items.Schema) + "s"
	case s.AdditionalProperties != nil:
		return "map of " + typeOf(s.AdditionalProperties.Schema) + "s"
	case s.Format == "date-time":
		return "timestamp"
	case s.Type == "string" && len(s.XValidations) > 0 && strings.Contains(s.XValidations[0].Rule, "duration(self)"):
		return "duration"
	}
	return s.Type
}

// boundsMessages match the messages that only state a field's bounds, and give the short form of each.
var boundsMessages = []struct {
	pattern *regexp.Regexp
	short   string
}{
	{regexp.MustCompile(`^[^;]* must be (?:a duration )?between (\w+) and (\w+)[^;]*$`), "$1 to $2"},
	{regexp.MustCompile(`^\S+ must be between (\d+) and (\d+); leave [^;]*$`), "$1 to $2"},
	{regexp.MustCompile(`^[^;]* must be (at least \w+)(?:, [^;]*)?$`), "$1"},
	{regexp.MustCompile(`^[^;]*, (\d+ to \d+ characters)$`), "$1"},
	{regexp.MustCompile(`^[^;]* must be a number from (\d+ to \d+) or a percentage from (\S+ to \S+%)(?:, [^;]*)?$`), "$1, or $2"},
}

// bounds returns the bounds that a rule's message states, or "".
func bounds(message string) string {
	for _, b := range boundsMessages {
		if b.pattern.MatchString(message) {
			return b.pattern.ReplaceAllString(message, b.short)
		}
	}
	return ""
}

// enum returns the values that a field, or the items of a list, can have.
func enum(s *schema) []string {
	if s.Items != nil {
		return enum(s.Items.Schema)
	}
	var values []string
	for _, v := range s.Enum {
		values = append(values, strings.Trim(string(v.Raw), `"`))
	}
	return values
}

// nameLengths are Kubernetes' own limits for the name of an object and for a qualified name. The page leaves them out.
var nameLengths = []int64{253, 317}

func allowedValues(s *schema) []string {
	var out []string
	for _, r := range s.XValidations {
		if b := bounds(r.Message); b != "" {
			out = append(out, b)
		}
	}
	if values := enum(s); len(values) > 0 {
		out = append(out, codes(", ", values))
	}
	switch {
	case s.Type == "": // a quantity, whose bounds on items only refuse lists
	case s.MinItems != nil && s.MaxItems != nil:
		out = append(out, fmt.Sprintf("%d to %d items", *s.MinItems, *s.MaxItems))
	case s.MaxItems != nil:
		out = append(out, fmt.Sprintf("at most %d items", *s.MaxItems))
	case s.MaxLength != nil && len(out) == 0 && !slices.Contains(nameLengths, *s.MaxLength):
		out = append(out, fmt.Sprintf("at most %d characters", *s.MaxLength))
	}
	return out
}

// statedDefault matches the last sentence of a description that states a default which the schema lacks.
var statedDefault = regexp.MustCompile(`\sDefaults\sto\s(\S+)\.$`)

const noLimit = " Defaults to no limit."

// durationExample matches an example of a duration. The page explains durations once.
var durationExample = regexp.MustCompile(", such as `\\w+`( or `\\w+`)?")

// summary returns the first paragraph of a description. Only kubectl explain shows the others.
func summary(s *schema) string {
	first, _, _ := strings.Cut(s.Description, "\n\n")
	return strings.Join(strings.Fields(first), " ")
}

// describe returns the default and the description of a field.
func describe(path string, s *schema, required bool) (defaultValue, description string) {
	text := summary(s)
	if path == limitedByPath {
		return "", prose(text) + " See [Scaling limits](conditions.md#scaling-limits)."
	}
	if typeOf(s) == "duration" {
		text = durationExample.ReplaceAllString(text, "")
	}
	switch stated := statedDefault.FindStringSubmatch(text); {
	case required:
		defaultValue = "required"
	case s.Default != nil && s.Type != "object":
		defaultValue = code(strings.Trim(string(s.Default.Raw), `"`))
	case strings.HasSuffix(text, noLimit):
		defaultValue, text = "no limit", strings.TrimSuffix(text, noLimit)
	case stated != nil:
		defaultValue, text = code(stated[1]), strings.TrimSuffix(text, stated[0])
	case strings.Contains(text, "Defaults to "):
		defaultValue = "see description"
	case s.Type == "boolean":
		defaultValue = code("false")
	}
	if values := enum(s); s.Items == nil && len(values) > 0 {
		text = regexp.MustCompile(`\b(`+strings.Join(values, "|")+`)\b`).ReplaceAllString(text, "`$1`")
	}
	return defaultValue, prose(text)
}
