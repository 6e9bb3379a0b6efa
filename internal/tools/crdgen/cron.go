package main

import "strings"

// isCron is what a rule of a marker calls. The API server has no such function.
const isCron = "isCron(self)"

// expandCron replaces isCron in the rules of a schema and below it.
func expandCron(schema map[string]any) {
	rules, _ := schema["x-kubernetes-validations"].([]any)
	for _, rule := range rules {
		if rule, ok := rule.(map[string]any); ok {
			text, _ := rule["rule"].(string)
			rule["rule"] = strings.ReplaceAll(text, isCron, "self.matches('"+cronPattern()+"')")
		}
	}
	for _, child := range children(schema) {
		expandCron(child)
	}
}

// cronPattern matches a cron expression of five fields whose numbers are in their ranges.
func cronPattern() string {
	const space = "[[:space:]]"
	field := func(value string) string {
		item := "([*?]|(" + value + ")(-(" + value + "))?)(/0*[1-9][0-9]*)?"
		return item + "(," + item + ")*"
	}
	return "^(?i)" + space + "*" + strings.Join([]string{
		field("[0-5]?[0-9]"),
		field("[01]?[0-9]|2[0-3]"),
		field("0?[1-9]|[12][0-9]|3[01]"),
		field("0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec"),
		field("0?[0-6]|sun|mon|tue|wed|thu|fri|sat"),
	}, space+"+") + space + "*$"
}
