// Package wanted describes the value that a field of this API takes, with an example. The CRDs and
// local mode put the description into their errors.
package wanted

import (
	"cmp"
	"regexp"
	"strings"
)

// Type is the form of a value.
type Type int

// The forms that a field can have.
const (
	Map Type = iota
	List
	String
	Boolean
	Integer
	IntegerOrString
	Duration
	Quantity
)

// QuantityPattern matches the strings that parse as a resource.Quantity.
// controller-gen's own pattern accepts an exponent with a fraction, which does not parse.
// An exponent has at most three digits: parsing nine digits takes minutes and gigabytes.
const QuantityPattern = `^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$`

// DurationPattern matches the durations that the CRDs accept. Go parses more.
const DurationPattern = `^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$`

var subscript = regexp.MustCompile(`\[[^\]]*\]`)

// At describes the value at a path such as spec.template.spec.containers[0].args. The result continues "must be".
func At(path string, t Type) string {
	example := Example(path)
	switch t {
	case Boolean:
		return "true or false, without quotes"
	case Integer:
		return integer(path, example)
	case IntegerOrString:
		return "a whole number or a string, such as " + cmp.Or(example, "8080 or http")
	case Duration:
		return "a duration with the unit ms, s, m or h, such as " + cmp.Or(example, "30s")
	case Quantity:
		return "a quantity such as " + cmp.Or(example, "512Mi or 2Gi for a size, or 500m or 2 for cpu")
	case String:
		if example != "" {
			example = ", such as " + example
		}
		return "a string" + example + ": put it in quotes if it is a number or a word like true, yes or off"
	case List:
		return "a list, such as " + named(path, cmp.Or(example, "[...]"))
	default:
		return "a map, such as " + named(path, cmp.Or(example, "{name: value}"))
	}
}

func integer(path, example string) string {
	unit := ""
	switch {
	case strings.HasSuffix(path, "Seconds"):
		unit, example = " of seconds", cmp.Or(example, "300")
	case strings.HasSuffix(path, "Bytes"):
		unit = " of bytes"
	case strings.HasSuffix(strings.ToLower(path), "port"):
		return "a port number without quotes, such as " + cmp.Or(example, "8080")
	}
	return "a whole number" + unit + " without a unit or quotes, such as " + cmp.Or(example, "3")
}

// named puts the name of a field before its value. An item of a list has no name.
func named(path, value string) string {
	if strings.HasSuffix(path, "]") {
		return value
	}
	return path[strings.LastIndex(path, ".")+1:] + ": " + value
}

// Example returns a value for a path in YAML, or "" if none is listed.
func Example(path string) string {
	path = strings.Replace(subscript.ReplaceAllString(path, "[]"), ".initContainers", ".containers", 1)
	table := examples
	if strings.HasPrefix(path, "spec.security") {
		table = securityExamples
	}
	for found := true; found; _, path, found = strings.Cut(path, ".") {
		if example, listed := table[path]; listed {
			return example
		}
	}
	return ""
}
