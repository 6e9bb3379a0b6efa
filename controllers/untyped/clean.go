package untyped

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// Bounds of what is said of one object: a condition's message has at most 32,768
// characters.
const (
	mostErrors  = 10
	longestText = 500
)

// hugeExponent is that of a quantity which takes minutes and gigabytes to parse.
var hugeExponent = regexp.MustCompile(`[eE][+-]?[0-9]{4,}$`)

// clean removes each value that the type of into cannot hold, and returns these values
// with what they have to be. The status is the operator's own: one that cannot
// be read is dropped and written again.
func clean(object map[string]any, into any) field.ErrorList {
	var c cleaner
	c.holds(reflect.TypeOf(into), object, nil)
	ofSpec := slices.DeleteFunc(c.errs, func(err *field.Error) bool {
		isStatus := err.Field == "status" || strings.HasPrefix(err.Field, "status.")
		if isStatus {
			delete(object, "status")
		}
		return isStatus
	})
	// In a stable order, or the condition would change from look to look.
	slices.SortFunc(ofSpec, func(a, b *field.Error) int { return strings.Compare(a.Error(), b.Error()) })
	return ofSpec[:min(len(ofSpec), mostErrors)]
}

type cleaner struct{ errs field.ErrorList }

// holds reports whether a type can hold a value, without the values within it that
// their types cannot hold. It removes those; in a list, where others would change
// their places, null replaces them.
func (c *cleaner) holds(t reflect.Type, value any, path *field.Path) bool {
	if t.Kind() == reflect.Pointer {
		return value == nil || c.holds(t.Elem(), value, path)
	}
	if value == nil {
		return reads(t, nil) // null is no error: it means the same as an absent field
	}
	if _, own := reflect.New(t).Interface().(json.Unmarshaler); !own {
		switch v := value.(type) {
		case string:
			if t == reflect.TypeFor[string]() {
				return true
			}
		case int64:
			if (t == reflect.TypeFor[int32]() || t == reflect.TypeFor[int64]()) && !t.OverflowInt(v) {
				return true
			}
		case map[string]any:
			if t.Kind() == reflect.Struct {
				c.fields(t, v, path)
				return true
			}
			if t.Kind() == reflect.Map {
				for key, item := range v {
					if !c.holds(t.Elem(), item, path.Key(key)) {
						delete(v, key)
					}
				}
				return true
			}
		case []any:
			if t.Kind() == reflect.Slice {
				for i, item := range v {
					if !c.holds(t.Elem(), item, path.Index(i)) {
						v[i] = nil
					}
				}
				return true
			}
		}
	}
	if reads(t, value) {
		return true
	}
	c.errs = append(c.errs, field.Invalid(path, shorten(fmt.Sprint(value)), "must be "+wanted(t)))
	c.errs[len(c.errs)-1].Field = shorten(path.String())
	return false
}

func (c *cleaner) fields(t reflect.Type, object map[string]any, path *field.Path) {
	types := fieldTypes(t)
	for name, value := range object {
		if t, known := types[name]; known && !c.holds(t, value, path.Child(name)) {
			delete(object, name)
		}
	}
}

// knownStructs has the results of fieldTypes, which every reconcile needs.
var knownStructs sync.Map

// fieldTypes returns the types of a struct's fields by their names in JSON.
func fieldTypes(t reflect.Type) map[string]reflect.Type {
	if types, ok := knownStructs.Load(t); ok {
		return types.(map[string]reflect.Type)
	}
	types := map[string]reflect.Type{}
	for f := range t.Fields() {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name == "" && f.Anonymous {
			maps.Copy(types, fieldTypes(f.Type))
		} else {
			types[name] = f.Type
		}
	}
	knownStructs.Store(t, types)
	return types
}

// reads reports whether the decoder reads the value into the type.
func reads(t reflect.Type, value any) bool {
	if text, ok := value.(string); ok && t == reflect.TypeFor[resource.Quantity]() && hugeExponent.MatchString(strings.TrimSpace(text)) {
		return false
	}
	data, err := json.Marshal(value)
	return err == nil && utiljson.Unmarshal(data, reflect.New(t).Interface()) == nil
}

// wanted says what a value of the type is.
func wanted(t reflect.Type) string {
	switch t {
	case reflect.TypeFor[resource.Quantity]():
		return "a quantity such as 500m or 1Gi"
	case reflect.TypeFor[intstr.IntOrString]():
		return "a string or a 32-bit integer"
	case reflect.TypeFor[metav1.Duration]():
		return "a duration such as 30s or 10m"
	case reflect.TypeFor[metav1.Time](), reflect.TypeFor[metav1.MicroTime]():
		return "a time such as 2006-01-02T15:04:05Z"
	case reflect.TypeFor[[]byte]():
		return "base64"
	}
	switch t.Kind() {
	case reflect.Int32, reflect.Int64:
		return fmt.Sprintf("a %d-bit integer", t.Bits())
	case reflect.Bool:
		return "true or false"
	case reflect.String:
		return "a string"
	case reflect.Slice:
		return "a list"
	default:
		return "an object"
	}
}

func shorten(text string) string {
	if len(text) <= longestText {
		return text
	}
	return strings.ToValidUTF8(text[:longestText], "") + "..."
}
