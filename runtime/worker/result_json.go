package worker

import (
	"encoding/json"
	"errors"
	"math"
	"reflect"
)

// maxDepth ends the copying of a value that contains itself.
const maxDepth = 1000

// marshalResult is json.Marshal, but writes NaN and infinities as null. Package json has no hook for them. So two copies
// are encoded, with 1 and with 2 in their place, and the texts differ exactly where null belongs.
func marshalResult(value any) ([]byte, error) {
	text, refusal := json.Marshal(value)
	if _, ok := errors.AsType[*json.UnsupportedValueError](refusal); !ok {
		return text, refusal
	}
	var texts [2][]byte
	for i := range texts {
		copied, err := value, error(nil)
		if !replaceNonFinite(reflect.ValueOf(&copied).Elem(), float64(i+1), maxDepth) {
			return nil, refusal
		}
		if texts[i], err = json.Marshal(copied); err != nil {
			return nil, err
		}
	}
	if len(texts[0]) != len(texts[1]) {
		return nil, refusal
	}
	for i, b := range texts[0] {
		if b == texts[1][i] {
			text = append(text, b)
		} else {
			text = append(text, "null"...)
		}
	}
	return text, nil
}

// replaceNonFinite sets the NaNs and infinities in v to a number. It first copies whatever v refers to, which the handler
// may still use. It leaves a value alone that encodes itself. It returns false if v is nested too deeply.
func replaceNonFinite(v reflect.Value, with float64, depth int) bool {
	ok := depth > 0
	if !ok || reflect.PointerTo(v.Type()).Implements(reflect.TypeFor[json.Marshaler]()) {
		return ok
	}
	replaced := func(part reflect.Value) reflect.Value {
		copied := reflect.New(part.Type()).Elem()
		copied.Set(part)
		ok = ok && replaceNonFinite(copied, with, depth-1)
		return copied
	}
	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		for field, part := range v.Fields() {
			if (field.IsExported() || field.Anonymous) && field.Tag.Get("json") != "-" {
				ok = ok && replaceNonFinite(part, with, depth-1)
			}
		}
	case !v.CanSet() || v.IsZero():
	case v.CanFloat() && (math.IsNaN(v.Float()) || math.IsInf(v.Float(), 0)):
		v.SetFloat(with)
	case kind == reflect.Pointer:
		v.Set(replaced(v.Elem()).Addr())
	case kind == reflect.Interface:
		v.Set(replaced(v.Elem()))
	case kind == reflect.Map:
		copied := reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, part := range v.Seq2() {
			copied.SetMapIndex(key, replaced(part))
		}
		v.Set(copied)
	case kind == reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		fallthrough
	case kind == reflect.Array:
		for i := 0; ok && i < v.Len(); i++ {
			ok = replaceNonFinite(v.Index(i), with, depth-1)
		}
	}
	return ok
}
