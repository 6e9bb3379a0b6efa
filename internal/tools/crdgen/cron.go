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

// cronPattern matches a name such as @daily, or a cron expression of five fields whose numbers and steps are in their ranges.
func cronPattern() string {
	const (
		space   = "[[:space:]]"
		day     = "0?[1-9]|[12][0-9]|3[01]"
		weekday = "0?[0-7]|(sun|mon|tue|wed|thu|fri|sat)[a-z]*"
	)
	field := func(value, step, special string) string {
		item := "(([*?]|(" + value + ")(-(" + value + "))?)(/0*(" + step + "))?" + special + ")"
		return item + "(," + item + ")*"
	}
	return "^(?i)" + space + "*(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|" + strings.Join([]string{
		field("[0-5]?[0-9]", "[1-9]|[1-5][0-9]|60", ""),
		field("[01]?[0-9]|2[0-3]", "[1-9]|1[0-9]|2[0-4]", ""),
		field(day, "[1-9]|[12][0-9]|30", "|l(w|-[0-9]+)?|[0-9]+w"),
		field("0?[1-9]|1[0-2]|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*", "[1-9]|1[0-2]", ""),
		field(weekday, "[1-7]", "|("+weekday+")(#[1-5l]|l)"),
	}, space+"+") + ")" + space + "*$"
}
