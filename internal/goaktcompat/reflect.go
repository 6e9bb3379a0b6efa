package goaktcompat

import "reflect"

// follow walks along a path of unexported fields, each of which holds a pointer, and returns the last pointer. It
// returns nil if a field is missing or nil.
func follow(from any, path ...string) any {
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

// addressOf returns a pointer to an unexported field of the struct that from points to, and nil if there is no such field.
func addressOf(from any, name string) any {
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
