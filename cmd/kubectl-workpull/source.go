package main

import (
	"slices"
	"strconv"
	"strings"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/plugin/site"
)

// describeSources shows the sources of these Producers in one table, after an empty line. It is "" if they have none.
// The message is the last column, so that a long or right-to-left text moves no other.
func describeSources(readings ...reading) string {
	var all []v1alpha1.SourceStatus
	for i := range readings {
		all = append(all, readings[i].Sources...)
	}
	if len(all) == 0 {
		return ""
	}
	headings, first := []string{"NAMESPACE", "PRODUCER", "SOURCE", "STATE", "WAITING", "SET ASIDE"}, 0
	if readings[0].Namespace == "" {
		first = 1
	}
	if slices.ContainsFunc(all, func(s v1alpha1.SourceStatus) bool { return s.Message != "" }) {
		headings = append(headings, "MESSAGE")
	}
	var text strings.Builder
	display.Table(&text, headings[first:], func(row func(...string)) {
		for i := range readings {
			for _, s := range readings[i].Sources {
				row([]string{
					readings[i].Namespace, readings[i].Producer, display.Cell(s.Name, nameWidth), display.Cell(string(s.State), nameWidth),
					site.SourceCount(s.Waiting, strconv.Itoa, "?"), site.SourceCount(s.SetAside, strconv.Itoa, "?"), display.Cell(s.Message, 1000),
				}[first:len(headings)]...)
			}
		}
	})
	return "\n" + text.String()
}
