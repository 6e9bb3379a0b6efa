package main

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
)

const (
	conditionsFile = "api/v1alpha1/conditions.go"
	limitsFile     = "controllers/scaling/decision.go"
	limitedByPath  = "status.lastDecision.limitedBy"
)

// term is a condition type, a reason or a scaling limit.
type term struct {
	Name, Meaning string
	// Kinds are the kinds on which it appears. Places says where it appears on each of them.
	Kinds  []string
	Places map[string][]string
}

// reserved reports whether the operator never uses the term. The page leaves such terms out.
func (t term) reserved() bool { return strings.HasPrefix(t.Meaning, "Reserved") }

// reasons are the reasons of one const block.
type reasons struct {
	Heading string
	Terms   []term
}

type conditions struct {
	Kinds                 []string
	Types, Events, Limits []term
	Reasons               []reasons
}

func readConditions(repo fs.FS, kinds []*kind) (*conditions, error) {
	all, err := constants(repo, conditionsFile)
	if err != nil {
		return nil, err
	}
	var page conditions
	for _, k := range kinds {
		page.Kinds = append(page.Kinds, k.Name)
	}
	for _, c := range all {
		t, err := parseTerm(c, page.Kinds)
		switch {
		case err != nil, t.reserved():
		case strings.HasPrefix(c.name, "Condition"):
			page.Types = append(page.Types, t)
		case strings.HasPrefix(c.name, "Event"):
			page.Events = append(page.Events, t)
		default:
			err = page.addReason(c.group, t)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %s: %w", conditionsFile, c.name, err)
		}
	}
	byName := func(a, b term) int { return cmp.Compare(a.Name, b.Name) }
	slices.SortFunc(page.Events, byName)
	for _, group := range page.Reasons {
		slices.SortFunc(group.Terms, byName)
	}
	page.Limits, err = readLimits(repo, kinds)
	return &page, err
}

// aboutMessage matches a last sentence that only describes the message, which the page's reader has before them.
var aboutMessage = regexp.MustCompile(`\sThe\smessage\s[^.]*\.$`)

// parseTerm reads a comment: the meaning, an empty line, and a line "Kind: place, place" for each kind.
func parseTerm(c constant, kinds []string) (term, error) {
	meaning, places, _ := strings.Cut(c.doc, "\n\n")
	t := term{Name: c.value, Meaning: aboutMessage.ReplaceAllString(meaning, ""), Places: map[string][]string{}}
	if meaning == "" {
		return t, fmt.Errorf("no description: want a comment that begins with %q", c.name+": ")
	}
	if places == "" && !t.reserved() {
		return t, fmt.Errorf("the comment does not say where %s appears: want a line for each kind that has it", t.Name)
	}
	for line := range strings.Lines(places) {
		kind, list, _ := strings.Cut(strings.TrimSpace(line), ": ")
		if !slices.Contains(kinds, kind) {
			return t, fmt.Errorf("want one of %s at the start of the line %q", strings.Join(kinds, ", "), line)
		}
		t.Kinds, t.Places[kind] = append(t.Kinds, kind), strings.Split(list, ", ")
	}
	return t, nil
}

func (c *conditions) addReason(group string, reason term) error {
	for _, place := range slices.Concat(slices.Collect(maps.Values(reason.Places))...) {
		name, status, _ := strings.Cut(place, "=")
		if !slices.ContainsFunc(c.Types, func(t term) bool { return t.Name == name }) || !slices.Contains([]string{"True", "False", "Unknown"}, status) {
			return fmt.Errorf("want a condition and its status, such as Ready=False, got %q", place)
		}
	}
	heading := strings.TrimRight(group, ".\n")
	if len(c.Reasons) == 0 || c.Reasons[len(c.Reasons)-1].Heading != heading {
		c.Reasons = append(c.Reasons, reasons{Heading: heading})
	}
	last := &c.Reasons[len(c.Reasons)-1]
	last.Terms = append(last.Terms, reason)
	return nil
}

// readLimits reads the list in the description of limitedBy. It must have exactly the limits that a status can show.
func readLimits(repo fs.FS, kinds []*kind) ([]term, error) {
	var limits []term
	var described, declared []string
	for _, k := range kinds {
		for _, item := range strings.Split(k.descriptions[limitedByPath], "\n  - ")[1:] {
			name, meaning, _ := strings.Cut(item, ": ")
			limits, described = append(limits, term{Name: name, Meaning: meaning}), append(described, name)
		}
	}
	all, err := constants(repo, limitsFile)
	if err != nil {
		return nil, err
	}
	for _, c := range all {
		// ExternalOwner is the limit of a pool without autoscaling, which has no lastDecision.
		if c.typeName == "Limit" && c.value != "" && c.value != "ExternalOwner" {
			declared = append(declared, c.value)
		}
	}
	for _, name := range slices.Concat(declared, described) {
		if !slices.Contains(declared, name) || !slices.Contains(described, name) {
			return nil, fmt.Errorf("the limit %s must be both in %s and in the description of %s", name, limitsFile, limitedByPath)
		}
	}
	return limits, nil
}
