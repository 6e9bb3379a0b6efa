// Package hidden reaches what GoAkt does not export. Decisions 1, 16, 31 and 33 in docs/decisions give the reasons.
package hidden

import "reflect"

// Field follows unexported fields that hold pointers, and returns nil if there is no such path.
func Field(from any, path ...string) any {
	for _, name := range path {
		value := reflect.Indirect(reflect.ValueOf(from))
		if value.Kind() != reflect.Struct {
			return nil
		}
		field := value.FieldByName(name)
		if field.Kind() == reflect.Interface {
			field = field.Elem()
		}
		if field.Kind() != reflect.Pointer || field.IsNil() {
			return nil
		}
		from = reflect.NewAt(field.Type().Elem(), field.UnsafePointer()).Interface()
	}
	return from
}

// Address returns a pointer to an unexported field of the struct that from points to, and nil if there is no such field.
func Address(from any, name string) any {
	value := reflect.Indirect(reflect.ValueOf(from))
	if value.Kind() != reflect.Struct {
		return nil
	}
	field := value.FieldByName(name)
	if !field.CanAddr() {
		return nil
	}
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Interface()
}
