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
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/rawjson"
)

// Match says whether the job that has a row's id is the row's work.
type Match int

const (
	// Own is a job that the row has made, or that is shown to be the same work.
	Own Match = iota
	// OtherBody is a job with another body or kind. The producer has refused the row.
	OtherBody
	// OtherTime is a job with the same body, but only it or the row is for later. The producer has refused the row.
	OtherTime
	// Taken is a job for which the producer has refused the row for another reason, such as its group.
	Taken
	// OtherSetting is a job with the same body, of which the Ledger has other headers or another content type.
	OtherSetting
	// UnknownSetting is a job with the same body, which may lack the row's headers.
	UnknownSetting
)

// Answer is the producer's answer for a row, and what it means.
type Answer struct {
	httpapi.Outcome
	Match Match
}

// Mismatch describes a job that is not Own.
func (a *Answer) Mismatch() string {
	switch a.Match {
	case OtherSetting:
		return "the id belongs to a job with another header or content type"
	case UnknownSetting:
		return "the id belongs to a job whose headers were not compared"
	default:
		return a.Problem
	}
}

// refuse turns the answer for a job that is not Own into a refusal that names the plug-in's remedy.
func (a *Answer) refuse() {
	a.Warnings, a.Refusal = nil, httpapi.Refusal{Status: http.StatusConflict, Problem: a.Mismatch(), Wanted: "a new id, or another --id-prefix", IDTaken: true}
	if a.Match == OtherTime {
		a.Wanted = "the --run-at of the first run, or " + a.Wanted
	}
}

// noteRefusal adds the tag of a refused row to those for which no job may wait. A refusal that shows a job does not count,
// because that job exists and has ended.
func (a *Answer) noteRefusal(j *spooled, refusedTags map[string]bool) {
	if j.Ties.Tag != "" && a.Job == nil {
		refusedTags[j.Ties.Tag] = true
	}
}

// work has hashes of what a job asks its handler to do.
type work struct {
	body    uint64
	setting uint64 // the kind in its kindBits; the headers, the content type and the group in the others
}

// kindBits masks the part of a setting that depends only on the kind. Stored ledgers and the ids of renamed rows have this layout.
const kindBits = 1<<20 - 1

// rowWork is the work of a row. The kind is not among hasHeaders, because the producer compares it.
type rowWork struct {
	work
	hasHeaders bool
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
		hasHeaders: len(headers) > 0,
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
func match(j *spooled, w rowWork, o *httpapi.Outcome, earlier entry) Match {
	switch {
	case o.IDTaken && o.SameBody != nil && !*o.SameBody:
		return OtherBody
	case o.IDTaken && strings.HasSuffix(o.Problem, joboption.OnlyOneForLater):
		return OtherTime
	case o.IDTaken:
		return Taken
	case j.Shows == showsWork:
		return Own
	case earlier.body == w.body && earlier.setting != w.setting:
		return OtherSetting
	case earlier.current && earlier.work == w.work, !o.Known:
		return Own
	case j.Shows == showsNothing && w.hasHeaders:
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
