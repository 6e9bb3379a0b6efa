package manifest

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/workpull/operator/internal/wanted"
)

// synonyms are the fields that do the job of a field of KEDA, an HPA or a Job, by its folded name.
var synonyms = map[string]string{
	"minreplicacount": "minReplicas",
	"maxreplicacount": "maxReplicas",
	"cooldownperiod":  "idleTimeoutSeconds",
	"backofflimit":    "maxAttempts",
	"maxretries":      "maxAttempts",
	"retries":         "maxAttempts",
	"timeout":         "jobTimeout",
	"size":            "storage",
}

// unknownField names the field that was probably meant: one beside it with a similar name, or one of the same name
// below it or elsewhere. Otherwise it lists the fields that the place has.
func unknownField(root, owner reflect.Type, parent *field.Path, name string) error {
	path, names := parent.Child(name), slices.Sorted(maps.Keys(fieldsOf(owner)))
	folded := fold(cmp.Or(synonyms[fold(name)], name))
	meant := ""
	if i := slices.IndexFunc(names, func(known string) bool { return fold(known) == folded }); i >= 0 {
		meant = parent.Child(names[i]).String()
	} else if i := slices.IndexFunc(names, func(known string) bool { return wanted.Similar(fold(known), folded) }); i >= 0 {
		meant = parent.Child(names[i]).String()
	} else if meant = find(owner, parent, folded); meant == "" {
		meant = find(root, nil, folded)
	}
	switch {
	case meant != "":
		return fmt.Errorf("unknown field %q: did you mean %s?", path, meant)
	case len(names) == 0:
		return fmt.Errorf("unknown field %q: write {}, because %s has no fields", path, parent)
	default:
		return fmt.Errorf("unknown field %q: want one of %s", path, strings.Join(names, ", "))
	}
}

var separators = strings.NewReplacer("_", "", "-", "", " ", "")

func fold(name string) string { return separators.Replace(strings.ToLower(name)) }

// find returns the path of the least nested field below a type that has a folded name, or "". It does not search the
// parts of a pod template that few manifests have.
func find(t reflect.Type, at *field.Path, folded string) string {
	type place struct {
		path string
		t    reflect.Type
	}
	first := place{at.String(), t}
	if at == nil {
		first = place{"spec", fieldsOf(t)["spec"]}
	}
	for places := []place{first}; len(places) > 0; places = places[1:] {
		path, t := places[0].path, places[0].t
		for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
			if t.Kind() == reflect.Slice {
				path += "[]"
			}
			t = t.Elem()
		}
		fields := fieldsOf(t)
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			child := path + "." + name
			if fold(name) == folded {
				return child
			}
			if !strings.HasPrefix(path, "spec.template.spec") || name != "volumes" && wanted.Example(child) != "" {
				places = append(places, place{child, fields[name]})
			}
		}
	}
	return ""
}
