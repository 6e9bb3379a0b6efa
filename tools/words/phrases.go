package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
)

// A phrase is a line of phrases.txt.
type phrase struct {
	pattern *regexp.Regexp
	advice  string
}

// A finding is a phrase at a place in a file.
type finding struct {
	file         string
	line         int
	text, advice string
	forUsers     bool
}

func (f finding) String() string {
	return fmt.Sprintf("%s:%d: %q: %s", f.file, f.line, f.text, f.advice)
}

func readPhrases(file string) ([]phrase, error) {
	var phrases []phrase
	err := eachLine(file, func(line string) error {
		expression, advice, ok := strings.Cut(line, " => ")
		if !ok {
			return fmt.Errorf("got %q, want EXPRESSION => ADVICE", line)
		}
		pattern, err := regexp.Compile(`(?i)\b(?:` + strings.ReplaceAll(expression, " ", `\s+`) + `)\b`)
		phrases = append(phrases, phrase{pattern, advice})
		return err
	})
	return phrases, err
}

// eachLine calls parse for each line of file that is neither empty nor a comment.
func eachLine(file string, parse func(line string) error) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	for i, line := range strings.Split(string(data), "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		if err := parse(line); err != nil {
			return fmt.Errorf("%s:%d: %w", file, i+1, err)
		}
	}
	return nil
}

func find(phrases []phrase, file string, in passage) []finding {
	var found []finding
	for _, p := range phrases {
		for _, at := range p.pattern.FindAllStringIndex(in.text, -1) {
			found = append(found, finding{
				file:     file,
				line:     in.line + strings.Count(in.text[:at[0]], "\n"),
				text:     strings.Join(strings.Fields(in.text[at[0]:at[1]]), " "),
				advice:   p.advice,
				forUsers: in.forUsers,
			})
		}
	}
	return found
}
