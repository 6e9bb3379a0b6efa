package v1alpha1

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

const (
	maxHandlerPath = 1024
	maxStatusCodes = 32
	maxFailOnText  = 128
	// All headers go into one variable, which Linux limits to 128 KiB. An escaped character has up to six bytes.
	maxHeaders, maxHeaderValue = 16, 1024
)

// handlerPath has no "$", because the kubelet would expand $(NAME) in the agent's environment.
var handlerPath = regexp.MustCompile(`^/([-A-Za-z0-9._~!&()*+,;=:@/?]|%[0-9A-Fa-f]{2})*$`)

var (
	headerName       = regexp.MustCompile(`^[-A-Za-z0-9_.]{1,128}$`)
	reservedHeader   = regexp.MustCompile(`^(?i:connection|content-length|transfer-encoding|upgrade|workpull-.*)$`)
	controlCharacter = regexp.MustCompile(`[[:cntrl:]]`)
	// failOnField refuses the forms of jq, JSONPath and JSON Pointer. They would never match, so failed jobs would be confirmed.
	failOnField = regexp.MustCompile(`^[^.$/[][^.[]*([.][^.[]+)*$`)
	arrayIndex  = regexp.MustCompile(`(^|[.])[0-9*]+([.]|$)`)
)

func (h *HTTPHandler) validate(path *field.Path) field.ErrorList {
	errs := between(path.Child("port"), h.Port, 1, 65535)
	if slices.Contains(agentPorts, h.Port) {
		errs = append(errs, field.Invalid(path.Child("port"), h.Port, reservedPort))
	}
	errs = append(errs, validateURLPath(path.Child("path"), h.Path, "/jobs")...)
	if h.ReadyPath != "" {
		errs = append(errs, validateURLPath(path.Child("readyPath"), h.ReadyPath, "/health")...)
	}
	if h.UnavailableOn != nil {
		errs = append(errs, validateStatusCodes(path.Child("unavailableOn"), *h.UnavailableOn)...)
	}
	if h.FailOn != nil {
		errs = append(errs, h.FailOn.validate(path.Child("failOn"))...)
	}
	if h.Headers != nil {
		errs = append(errs, validateHeaders(path.Child("headers"), *h.Headers)...)
	}
	return errs
}

func validateURLPath(path *field.Path, value, example string) field.ErrorList {
	switch {
	case len(value) > maxHandlerPath:
		return field.ErrorList{field.TooLong(path, "", maxHandlerPath)}
	case !handlerPath.MatchString(value):
		return field.ErrorList{field.Invalid(path, value,
			"must be a URL path that begins with a slash, such as "+example+", with special characters percent-encoded")}
	}
	return nil
}

func validateStatusCodes(path *field.Path, codes []int32) field.ErrorList {
	switch {
	case len(codes) > maxStatusCodes:
		return field.ErrorList{field.TooMany(path, len(codes), maxStatusCodes)}
	case slices.ContainsFunc(codes, func(code int32) bool { return code < 400 || code > 599 }):
		return field.ErrorList{field.Invalid(path, codes, "each status code must be between 400 and 599, such as [503, 409]")}
	}
	return nil
}

func (f *FailOn) validate(path *field.Path) field.ErrorList {
	switch {
	case utf8.RuneCountInString(f.Field) > maxFailOnText:
		return field.ErrorList{field.TooLong(path.Child("field"), "", maxFailOnText)}
	case !failOnField.MatchString(f.Field), arrayIndex.MatchString(f.Field):
		return field.ErrorList{field.Invalid(path.Child("field"), f.Field, "must be a name such as status, or names with dots between them such as result.status, with no index: all items of an array are searched")}
	case utf8.RuneCountInString(f.Value) > maxFailOnText:
		return field.ErrorList{field.TooLong(path.Child("value"), "", maxFailOnText)}
	}
	return nil
}

// validateHeaders quotes no value, because it may be a key.
func validateHeaders(path *field.Path, headers map[string]HeaderValue) (errs field.ErrorList) {
	if len(headers) > maxHeaders {
		return field.ErrorList{field.TooMany(path, len(headers), maxHeaders)}
	}
	seen := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		switch value := string(headers[name]); {
		case !headerName.MatchString(name):
			errs = append(errs, field.Invalid(path, name, "a name must be at most 128 letters, digits, hyphens, underscores and dots, such as X-Forwarded-Proto"))
		case reservedHeader.MatchString(name):
			errs = append(errs, field.Invalid(path, name, "Connection, Content-Length, Transfer-Encoding, Upgrade and Workpull-* are reserved for the agent: remove the header"))
		case seen[strings.ToLower(name)]:
			errs = append(errs, field.Invalid(path, name, "two names differ only in case: remove one"))
		case strings.EqualFold(name, "Host") && (value == "" || strings.ContainsAny(value, "/ ")):
			errs = append(errs, field.Invalid(path, name, "Host must be a name without a scheme or path, such as shop.example.com"))
		case utf8.RuneCountInString(value) > maxHeaderValue:
			errs = append(errs, field.TooLong(path.Key(name), "", maxHeaderValue))
		case controlCharacter.MatchString(value):
			errs = append(errs, field.Invalid(path.Key(name), field.OmitValueType{}, "a value must be one line without control characters"))
		}
		seen[strings.ToLower(name)] = true
	}
	return errs
}
