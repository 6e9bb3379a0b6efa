package submit

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/rawjson"
)

// Match says whether the job that has a row's id is the row's work.
type Match int

const (
	// Own is a job that the row has made, or that is shown to be the same work.
	Own Match = iota
	// OtherBody is a job with another body or kind.
	OtherBody
	// OtherGroup is a job with the same body in another group.
	OtherGroup
	// OtherSetting is a job with the same body, of which the Ledger has other headers, another content type or another group.
	// It may still be the same work, because a sender can change a header when it retries.
	OtherSetting
	// UnknownBody is a job that could not be compared at all.
	UnknownBody
	// UnknownSetting is a job with the same body, which may lack the row's headers or group.
	UnknownSetting
)

// Problem describes a job that is not Own.
func (m Match) Problem() string {
	return "the id belongs to a job " + [...]string{
		OtherBody:      "with another body or kind",
		OtherGroup:     "of another group",
		OtherSetting:   "with another header, content type or group",
		UnknownBody:    "whose body was not compared",
		UnknownSetting: "whose headers or group were not compared",
	}[m]
}

// Answer is the producer's answer for a row, and what it means.
type Answer struct {
	httpapi.Outcome
	Match Match
}

// refuse turns the answer for a job that is not Own into a refusal.
func (a *Answer) refuse() {
	a.Warnings, a.Refusal = nil, httpapi.Refusal{Status: http.StatusUnprocessableEntity, Problem: a.Match.Problem(), Wanted: "a new id, or another --id-prefix"}
}

// work has hashes of what a job asks its handler to do.
type work struct {
	body    uint64
	setting uint64 // the kind in its kindBits; the headers, the content type and the group in the others
}

// kindBits masks the part of a setting that depends only on the kind. Another kind is refused, while another header may be a retry.
const kindBits = 1<<20 - 1

// rowWork is the work of a row. Its flags say what the row has beside its body. The kind is not among hasHeaders.
type rowWork struct {
	work
	hasKind, hasHeaders, hasGroup bool
}

// workOf reads a row's work. The group is that of a row without its own.
func workOf(j *spooled, group string) rowWork {
	var kind, contentType, usualType string
	var headers []string
	for f := range rawjson.Members(j.Object()) {
		switch f.Name {
		case "json":
			usualType = "application/json"
		case "text":
			usualType = "text/plain; charset=utf-8"
		case "contentType":
			contentType = textOf(f.Value)
		case "group":
			group = textOf(f.Value)
		case "header":
			for header := range rawjson.Members(f.Value) {
				switch name := strings.ToLower(header.Name); name {
				case "kind":
					kind = textOf(header.Value)
				case "traceparent", "tracestate": // they change when a sender retries
				default:
					headers = append(headers, name+":"+textOf(header.Value))
				}
			}
		}
	}
	slices.Sort(headers)
	body, _ := j.Body()
	setting := hashOf(append(headers, kind, cmp.Or(contentType, usualType), cmp.Or(j.Group, group))...)
	return rowWork{
		work:       work{hashOf(string(body)), setting&^kindBits | hashOf(kind)&kindBits},
		hasKind:    kind != "",
		hasHeaders: len(headers) > 0,
		hasGroup:   group != "", // that of --group-by is in the body
	}
}

// textOf returns the text of a JSON string, or another value as it is written.
func textOf(value []byte) string {
	if value[0] == '"' {
		return rawjson.Unquote(value)
	}
	return string(value)
}

// hashOf is the same in each run. Only the last text may have line breaks.
func hashOf(texts ...string) uint64 {
	sum := sha256.Sum256([]byte(strings.Join(texts, "\n")))
	return binary.BigEndian.Uint64(sum[:])
}

// match weighs what the producer, the id and the ledger say about the job that had a row's id.
func (l *Ledger) match(j *spooled, w rowWork, o *httpapi.Outcome, earlier entry) Match {
	compared := o.SameBody != nil
	switch {
	case o.Changed():
		return OtherBody
	case j.Shows == showsWork:
		return Own
	case slices.ContainsFunc(o.Warnings, func(text string) bool { return strings.HasPrefix(text, "the option group differs") }):
		return OtherGroup
	case earlier.body == w.body && earlier.setting&kindBits != w.setting&kindBits:
		return OtherBody
	case earlier.body == w.body && earlier.setting != w.setting:
		return OtherSetting
	case earlier.current && earlier.work == w.work, o.Comparison == "":
		return Own
	case !compared && j.Shows == showsNothing && earlier.current:
		return OtherBody
	case !compared && j.Shows == showsNothing:
		return UnknownBody
	case j.Shows == showsNothing && (w.hasHeaders || w.hasKind && !l.ComparesKinds()),
		w.hasGroup && !compared: // a producer that compares bodies also warns of another group
		return UnknownSetting
	}
	return Own
}

// rename gives a row an id that only the same work can have.
func (j *spooled) rename(group string) {
	w := workOf(j, group)
	j.rowID, j.Shows = j.ID, showsWork
	j.ID = fmt.Sprintf("%.239s~%016x", j.ID, hashOf(fmt.Sprint(w.body, w.setting), j.ID)) // an id has at most 256 characters
}
