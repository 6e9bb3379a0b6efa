package manifest

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/wanted"
)

// mostMistakes is the number of mistakes that are reported for one object.
const mostMistakes = 10

// forms are the types that parse their own text.
var forms = map[reflect.Type]wanted.Type{
	reflect.TypeFor[metav1.Duration]():        wanted.Duration,
	reflect.TypeFor[resource.Quantity]():      wanted.Quantity,
	reflect.TypeFor[intstr.IntOrString]():     wanted.IntegerOrString,
	reflect.TypeFor[v1alpha1.PeriodicEntry](): wanted.Map,
}

// patterns are those of the CRDs, which accept less than Go parses.
var patterns = map[wanted.Type]*regexp.Regexp{
	wanted.Duration: regexp.MustCompile(wanted.DurationPattern),
	wanted.Quantity: regexp.MustCompile(wanted.QuantityPattern),
}

// wholeDays is what the interval of a periodic entry takes beside a duration.
var wholeDays = regexp.MustCompile(`^[1-9][0-9]{0,2}d$`)

// checkShape finds the unknown fields of a workload, and the values of the wrong type. Each error
// says what to write.
func checkShape(object map[string]any, into any) error {
	s := shape{root: reflect.TypeOf(into).Elem()}
	delete(object, "status")
	s.check(s.root, object, nil)
	return errors.Join(s.errs...)
}

type shape struct {
	root reflect.Type
	errs []error
}

func (s *shape) check(t reflect.Type, value any, path *field.Path) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	form, known := formOf(t)
	if value == nil || !known || len(s.errs) >= mostMistakes {
		return
	}
	object, isObject := value.(map[string]any)
	list, isList := value.([]any)
	switch {
	case form == wanted.Map && isObject:
		s.checkMap(t, object, path)
	case form == wanted.List && isList:
		for i, item := range list {
			s.check(t.Elem(), item, path.Index(i))
		}
	case !fits(t, form, value):
		s.errs = append(s.errs, field.Invalid(path, value, "must be "+wanted.At(path.String(), form)))
	}
}

func (s *shape) checkMap(t reflect.Type, object map[string]any, path *field.Path) {
	fields := fieldsOf(t)
	for _, name := range slices.Sorted(maps.Keys(object)) {
		switch child, known := fields[name]; {
		case t.Kind() == reflect.Map:
			s.check(t.Elem(), object[name], path.Key(name))
		case t == reflect.TypeFor[v1alpha1.PeriodicEntry]() && name == "every" && wholeDays.MatchString(fmt.Sprint(object[name])):
		case known:
			s.check(child, object[name], path.Child(name))
		case object[name] != nil && len(s.errs) < mostMistakes:
			s.errs = append(s.errs, unknownField(s.root, t, path, name))
		}
	}
}

// formOf reports false for a type that only its decoder can check, such as a time.
func formOf(t reflect.Type) (wanted.Type, bool) {
	if form, listed := forms[t]; listed {
		return form, true
	}
	if _, own := reflect.New(t).Interface().(json.Unmarshaler); own {
		return 0, false
	}
	switch t.Kind() {
	case reflect.Struct, reflect.Map:
		return wanted.Map, true
	case reflect.Slice:
		return wanted.List, true
	case reflect.String:
		return wanted.String, true
	case reflect.Bool:
		return wanted.Boolean, true
	case reflect.Int32, reflect.Int64:
		return wanted.Integer, true
	}
	return 0, false
}

func fits(t reflect.Type, form wanted.Type, value any) bool {
	if text, ok := value.(string); ok && patterns[form] != nil && !patterns[form].MatchString(text) {
		return false
	}
	data, err := json.Marshal(value)
	return err == nil && json.Unmarshal(data, reflect.New(t).Interface()) == nil
}

// fieldsOf returns the types of a struct's fields by their names in a manifest. Other types have none.
func fieldsOf(t reflect.Type) map[string]reflect.Type {
	fields := map[string]reflect.Type{}
	if t.Kind() != reflect.Struct {
		return fields
	}
	for f := range t.Fields() {
		switch name, _, _ := strings.Cut(f.Tag.Get("json"), ","); {
		case name != "":
			fields[name] = f.Type
		case f.Anonymous:
			maps.Copy(fields, fieldsOf(f.Type))
		}
	}
	return fields
}
