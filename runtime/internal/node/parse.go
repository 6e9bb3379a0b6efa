package node

import (
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/caarlos0/env/v11"
)

// SettingError refuses a setting. Its text is one line that names the setting,
// the value it had and the value it wanted.
type SettingError struct {
	// Setting is the environment variable, and the flag that stands for it.
	Setting string
	// Value is what it was set to; empty when it was not set.
	Value string
	// Want says which values are taken.
	Want string
	// Cause is why the value is refused. It stands in place of Value and Want where the
	// value may hold a password, or where the remedy is not another value.
	Cause string
}

func (e *SettingError) Error() string {
	flag := FlagName(e.Setting)
	if e.Cause != "" {
		return fmt.Sprintf("setting %s (--%s) cannot be used: %s", e.Setting, flag, e.Cause)
	}
	if e.Value == "" {
		return fmt.Sprintf("setting %s (--%s) is missing: want %s", e.Setting, flag, e.Want)
	}
	return fmt.Sprintf("setting %s (--%s) is %q: want %s", e.Setting, flag, e.Value, e.Want)
}

// WithoutFlag wraps an error of [Parse] for a program that has no flags. Its text names only the variable.
func WithoutFlag(err error) error { return withoutFlag{err} }

type withoutFlag struct{ error }

func (e withoutFlag) Unwrap() error { return e.error }

func (e withoutFlag) Error() string {
	text := e.error.Error()
	if refused, ok := errors.AsType[*SettingError](e.error); ok {
		return strings.Replace(text, " (--"+FlagName(refused.Setting)+")", "", 1)
	}
	return text
}

func refuse(setting, value, want string) error {
	return &SettingError{Setting: setting, Value: value, Want: want}
}

// Setting describes one field of a settings struct.
type Setting struct {
	// Name is the environment variable.
	Name string
	// Default applies when it is not set; empty means none.
	Default string
	// Want says which values are taken.
	Want string
	// Usage says what it is for.
	Usage string
	// Required settings have no default and must be set.
	Required bool

	field    string
	min, max string
	oneof    []string
	index    []int
	free     bool // takes any text, and blanks at its ends are part of it
	folder   bool // the text is a path
	whole    bool // takes a whole number
}

// FlagName is the command-line flag that stands for an environment variable:
// WORKPULL_MAX_PENDING becomes max-pending.
func FlagName(variable string) string {
	return strings.ReplaceAll(strings.ToLower(strings.TrimPrefix(variable, "WORKPULL_")), "_", "-")
}

// Describe lists the settings of a struct in the order of its fields, those of
// embedded structs included. The tags are env (the variable), envDefault,
// required, min and max (of whole numbers and durations), oneof (a list), folder
// (its path), want and usage.
func Describe(settings any) []Setting {
	return describe(reflect.Indirect(reflect.ValueOf(settings)).Type(), nil)
}

func describe(t reflect.Type, path []int) []Setting {
	var all []Setting
	for i := range t.NumField() {
		field := t.Field(i)
		index := append(slices.Clone(path), i)
		if field.Anonymous {
			all = append(all, describe(field.Type, index)...)
			continue
		}
		name := field.Tag.Get("env")
		if name == "" {
			continue
		}
		s := Setting{
			Name: name, Default: field.Tag.Get("envDefault"), Want: field.Tag.Get("want"), Usage: field.Tag.Get("usage"),
			Required: field.Tag.Get("required") == "true",
			field:    field.Name, min: field.Tag.Get("min"), max: field.Tag.Get("max"), index: index,
		}
		if list := field.Tag.Get("oneof"); list != "" {
			s.oneof = strings.Split(list, ",")
		}
		s.free, s.folder = field.Type.Kind() == reflect.String && s.oneof == nil, field.Tag.Get("folder") == "true"
		s.whole = field.Type == reflect.TypeFor[int]() || field.Type == reflect.TypeFor[int64]()
		if s.Want == "" {
			s.Want = s.want(field.Type)
		}
		all = append(all, s)
	}
	return all
}

// Parse fills settings, a pointer to a struct, from the environment. An empty
// value counts as unset, and so does the address that Kubernetes sets for a
// Service. Line breaks at the ends of a value are left out. It
// returns a *SettingError for the first setting that is refused, in the order of
// the fields.
func Parse(settings any, environment map[string]string) error {
	all := Describe(settings)
	given := make(map[string]string, len(all))
	for _, s := range all {
		if value := s.tidy(environment[s.Name]); value != "" && !serviceLink(s.Name, value) {
			given[s.Name] = value
		}
	}
	// The library's own parser of an int takes only 32 bits.
	parsers := map[reflect.Type]env.ParserFunc{reflect.TypeFor[int](): func(text string) (any, error) { return strconv.Atoi(text) }}
	err := env.ParseWithOptions(settings, env.Options{Environment: given, FuncMap: parsers})
	if err != nil {
		return firstRefused(all, given, err)
	}
	root := reflect.ValueOf(settings).Elem()
	for _, s := range all {
		if err := s.check(root.FieldByIndex(s.index), given[s.Name]); err != nil {
			return err
		}
	}
	if completer, ok := settings.(interface{ Complete() error }); ok {
		return completer.Complete()
	}
	return nil
}

// serviceLink reports whether Kubernetes has set a variable. For a Service named workpull-producer, each pod of the
// namespace gets WORKPULL_PRODUCER_PORT=tcp://10.0.0.7:80. The Service's other variables have names that no setting has.
func serviceLink(name, value string) bool {
	protocol, _, found := strings.Cut(value, "://")
	return found && strings.HasSuffix(name, "_PORT") && slices.Contains([]string{"tcp", "udp", "sctp"}, protocol)
}

// tidy removes line breaks and byte-order marks from the ends of a value, and blanks
// too where they mean nothing.
func (s *Setting) tidy(value string) string {
	tidied := strings.Trim(value, "\r\n\ufeff")
	if !s.free {
		return strings.TrimSpace(tidied)
	}
	if s.folder && tidied != value {
		// An earlier release took the value as it was, and may have jobs in that folder.
		if _, err := os.Stat(value); err == nil {
			return value
		}
	}
	return tidied
}

// firstRefused turns the parser's errors, which know fields and types only,
// into one about a setting.
func firstRefused(all []Setting, given map[string]string, err error) error {
	for _, s := range all {
		for _, cause := range flatten(err) {
			var parse env.ParseError
			if errors.As(cause, &parse) && parse.Name == s.field {
				return refuse(s.Name, given[s.Name], s.Want+s.withoutUnit(given[s.Name]))
			}
		}
	}
	return fmt.Errorf("read the settings: %w", err)
}

// withoutUnit continues Want for a whole number that was typed as 1Mi, 10k, 1e6 or 10,000.
func (s *Setting) withoutUnit(value string) string {
	if !s.whole || s.Default == "" || !strings.ContainsAny(value, "0123456789") {
		return ""
	}
	return ", in digits only, such as " + s.Default
}

func flatten(err error) []error {
	var aggregate env.AggregateError
	if errors.As(err, &aggregate) {
		return aggregate.Errors
	}
	return []error{err}
}

func (s *Setting) check(value reflect.Value, given string) error {
	if s.Required && value.IsZero() {
		return refuse(s.Name, given, s.Want)
	}
	if len(s.oneof) > 0 && !value.IsZero() && !slices.Contains(s.oneof, value.String()) {
		return refuse(s.Name, value.String(), s.Want)
	}
	if !value.CanInt() {
		return nil
	}
	if (s.min != "" && value.Int() < s.bound(s.min, value)) || (s.max != "" && value.Int() > s.bound(s.max, value)) {
		return refuse(s.Name, fmt.Sprint(value.Interface()), s.Want)
	}
	return nil
}

var durationType = reflect.TypeFor[time.Duration]()

// bound reads a bound from a tag; a tag that cannot be read is a mistake in
// this program.
func (s *Setting) bound(tag string, value reflect.Value) int64 {
	if value.Type() == durationType {
		d, err := time.ParseDuration(tag)
		if err != nil {
			panic(fmt.Sprintf("setting %s: bound %q: %v", s.Name, tag, err))
		}
		return int64(d)
	}
	n, err := strconv.ParseInt(tag, 10, 64)
	if err != nil {
		panic(fmt.Sprintf("setting %s: bound %q: %v", s.Name, tag, err))
	}
	return n
}

func (s *Setting) want(t reflect.Type) string {
	what := "a string"
	switch {
	case len(s.oneof) > 0:
		return "one of " + strings.Join(s.oneof, ", ")
	case t == durationType:
		what = "a duration such as 30s or 5m"
		if most, err := time.ParseDuration(s.max); err == nil && most < 5*time.Minute {
			what = "a duration such as 500ms or 2s"
		}
	case t.Kind() == reflect.Int || t.Kind() == reflect.Int64:
		what = "a whole number"
	case t.Kind() == reflect.Bool:
		what = "true or false"
	case t.Kind() == reflect.Slice:
		what = "a comma-separated list"
	}
	switch {
	case s.min != "" && s.max != "":
		return fmt.Sprintf("%s from %s to %s", what, s.min, s.max)
	case s.min != "":
		return fmt.Sprintf("%s of at least %s", what, s.min)
	}
	return what
}
