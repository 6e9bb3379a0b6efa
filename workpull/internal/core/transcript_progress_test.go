package core

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/workpull/operator/job"
)

// percent returns the progress that a command names, or nil.
func (a args) percent() *job.Progress {
	if !a.has("percent") {
		return nil
	}
	return &job.Progress{Fraction: float64(a.num("percent", 0)) / 100, Text: a.str("text", "")}
}

func describeProgress(p *job.Progress) string {
	if p == nil {
		return ""
	}
	return strings.TrimSuffix(fmt.Sprintf(" progress=%v:%s", p.Fraction, p.Text), ":")
}

// progress reports for a sequence, and returns a line if the report must be repeated later.
func (s *consumerScript) progress(a args) string {
	sequence, _ := strconv.ParseUint(a.first(), 10, 64)
	if wait := s.c.Progress(s.now, a.num("session", s.handedSession), a.num("binding", s.handedBind), sequence, Report{Progress: a.percent()}); wait > 0 {
		return fmt.Sprintf("wait %v\n", wait)
	}
	return ""
}
