package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"io/fs"
	"regexp"
	"slices"
	"strings"
)

type metric struct {
	Name, Type, Help string
	// Labels omits namespace, producer, pool, budget and resource, which the page describes once.
	Labels []string
}

// metricTypes has the type of metric that a function declares: first the functions of this repository,
// then those of the Prometheus client.
var metricTypes = map[string]string{
	"gauge": "gauge", "optional": "gauge", "flag": "gauge", "conditions": "gauge", "counter": "counter", "summary": "summary",

	"NewGauge": "gauge", "NewGaugeVec": "gauge", "NewGaugeFunc": "gauge", "NewCounter": "counter", "NewCounterVec": "counter",
	"NewHistogram": "histogram", "NewHistogramVec": "histogram",
}

var metricName = regexp.MustCompile(`^workpull_[a-z_]+$`)

// readMetrics returns the metrics of each section of the page, sorted by name.
func readMetrics(repo fs.FS) (map[string][]metric, error) {
	sections := map[string][]metric{}
	for dir, program := range map[string]string{"controllers": "operator", "runtime/producer": "producer", "runtime/worker": "worker"} {
		declared := map[string]bool{}
		err := inspect(repo, dir, func(node ast.Node) error {
			if name := value(node); metricName.MatchString(name) && !declared[name] { // its call is visited first
				return fmt.Errorf("cannot find the type of %s: declare it with a function in metricTypes of internal/tools/refgen", name)
			}
			m, ok := declaration(node)
			if !ok || declared[m.Name] {
				return nil
			}
			if m.Help == "" {
				return fmt.Errorf("%s has no help text: want a string literal", m.Name)
			}
			section := program
			switch {
			case strings.HasPrefix(m.Name, "workpull_decision_"):
				section = "decisions"
			case strings.HasPrefix(m.Name, "workpull_budget_"):
				section = "budgets"
			}
			declared[m.Name], sections[section] = true, append(sections[section], m)
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	for _, metrics := range sections {
		slices.SortFunc(metrics, func(a, b metric) int { return cmp.Compare(a.Name, b.Name) })
	}
	return sections, nil
}

// declaration returns the metric that a call declares. The name and the help text are arguments, or fields of
// the client's options. Labels are a list of strings, follow the help text, or come from series.with.
func declaration(node ast.Node) (metric, bool) {
	call, ok := node.(*ast.CallExpr)
	if !ok || metricTypes[lastName(call.Fun)] == "" || len(call.Args) == 0 {
		return metric{}, false
	}
	m := metric{Type: metricTypes[lastName(call.Fun)], Help: value(call.Args[len(call.Args)-1])}
	if len(call.Args) > 2 && metricName.MatchString(value(call.Args[0])) && strings.Contains(value(call.Args[1]), " ") {
		m.Help = value(call.Args[1])
		for _, label := range call.Args[2:] {
			m.Labels = append(m.Labels, value(label))
		}
	}
	if lastName(call.Fun) == "conditions" {
		m.Labels = []string{"condition", "reason"}
	}
	for node := range ast.Preorder(call) {
		switch n := node.(type) {
		case *ast.BasicLit:
			if metricName.MatchString(value(n)) {
				m.Name = value(n)
			}
		case *ast.KeyValueExpr:
			if lastName(n.Key) == "Help" {
				m.Help = value(n.Value)
			}
		case *ast.CallExpr:
			if lastName(n.Fun) == "with" {
				m.Labels = append(m.Labels, value(n.Args[0]))
			}
		case *ast.CompositeLit:
			if list, ok := n.Type.(*ast.ArrayType); ok && lastName(list.Elt) == "string" {
				for _, label := range n.Elts {
					m.Labels = append(m.Labels, value(label))
				}
			}
		}
	}
	if m.Help == m.Name {
		m.Help = ""
	}
	return m, m.Name != ""
}
