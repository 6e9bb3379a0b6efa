package main

import (
	"go/scanner"
	"go/token"
	"path"
	"regexp"
	"strings"
)

var (
	prose = regexp.MustCompile(`(^|/)Makefile$|\.(go|md|yaml|tpl|json|proto|mk)$|/NOTES\.txt$`)
	// Test data, copies of checked text, and the evidence, which lists tests by their rules.
	skipped = regexp.MustCompile(`(^|/)testdata/|\.pb\.go$|_test\.go$|^evidence/|^config/crd/bases/|^charts/workpull-crds/files/`)
	// The strings of these Go files reach users, unless they belong to a test rig.
	product = regexp.MustCompile(`^(api|cmd|controllers|runtime|queue|examples|plugin/dev|test/demo|test/cluster/cmd|tools/(mkimage|release|internal/release))/`)
	rig     = regexp.MustCompile(`^(queue/(queuetest|internal)|controllers/scaling/sim|runtime/control/controltest)/`)
	// The comments of these Go files are API descriptions or examples.
	described = regexp.MustCompile(`^(api|examples)/`)
	// Inline code and the targets of links are not prose.
	markup = regexp.MustCompile("`[^`\n]+`|\\]\\([^)\n]*\\)")
	// A phrase can go on in the next line of a comment.
	commentMark = regexp.MustCompile(`(?m)^[ \t]*(#|//)`)
)

// A passage is a piece of prose in a file.
type passage struct {
	text     string
	line     int // of its start
	forUsers bool
}

func checked(file string) bool { return prose.MatchString(file) && !skipped.MatchString(file) }

func passages(file, source string) []passage {
	switch path.Ext(file) {
	case ".go":
		return goPassages(file, source)
	case ".md":
		return []passage{{markup.ReplaceAllString(source, "_"), 1, true}}
	default:
		return []passage{{commentMark.ReplaceAllString(source, ""), 1, path.Ext(file) != ".proto"}}
	}
}

// goPassages returns the comments and the string literals. Comments on consecutive lines are one passage.
func goPassages(file, source string) []passage {
	var s scanner.Scanner
	lines := token.NewFileSet().AddFile(file, -1, len(source))
	s.Init(lines, []byte(source), nil, scanner.ScanComments)
	var all []passage
	continues := 0 // the line on which a comment continues the last passage
	for {
		at, kind, text := s.Scan()
		line := lines.Line(at)
		switch {
		case kind == token.EOF:
			return all
		case kind == token.STRING:
			all = append(all, passage{text, line, product.MatchString(file) && !rig.MatchString(file)})
			continues = 0
		case kind == token.COMMENT && line == continues:
			all[len(all)-1].text += "\n" + strings.TrimPrefix(text, "//")
			continues++
		case kind == token.COMMENT:
			all = append(all, passage{strings.TrimPrefix(text, "//"), line, described.MatchString(file)})
			continues = line + 1
		}
	}
}
