package intake

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/rawjson"
	"github.com/workpull/operator/internal/recurrence"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// maxEntryBytes bounds the JSON of a periodic entry. Escapes can make it several times as long as its job.
const maxEntryBytes = 8 * job.MaxPeriodicBytes

const wantedEntry = `a JSON object such as {"cron":"0 2 * * *","timeZone":"Europe/Berlin","kind":"digest","json":{"full":true}}`

// periodicHandler serves the routes of periodic entries.
type periodicHandler struct {
	jobs  *jobs.Service
	views jobViews
}

func (h *periodicHandler) list(w http.ResponseWriter, r *http.Request) {
	if page, ok := querySelection(h.views, w, r, h.jobs.ListPeriodic); ok {
		answer(w, http.StatusOK, page)
	}
}

func (h *periodicHandler) get(w http.ResponseWriter, r *http.Request) {
	described, err := h.jobs.Periodic(r.Context(), r.PathValue("id"))
	h.views.respond(w, err, http.StatusOK, described)
}

func (h *periodicHandler) put(w http.ResponseWriter, r *http.Request) {
	ctx, release := h.jobs.WithTimeout(r.Context())
	defer release()
	if err := h.jobs.Bodies.Begin(ctx); err != nil {
		h.views.refusalOf(err).write(w)
		return
	}
	e, refused := readEntry(w, r)
	h.jobs.Bodies.End()
	if refused != nil {
		refused.write(w)
		return
	}
	described, err := h.jobs.Schedule(ctx, e)
	if err == nil && described.Warning != "" {
		answerWith(w, http.StatusOK, described, Remarks{Warnings: warnings{described.Warning}})
		return
	}
	h.views.respond(w, err, http.StatusOK, described)
}

func (h *periodicHandler) remove(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("id")
	h.views.respond(w, h.jobs.Unschedule(r.Context(), name), http.StatusOK, map[string]string{"name": name})
}

func (h *periodicHandler) run(w http.ResponseWriter, r *http.Request) {
	id, err := h.jobs.RunPeriodic(r.Context(), r.PathValue("id"))
	h.views.respond(w, err, http.StatusAccepted, job.Submitted{ID: id, State: job.Waiting})
}

func readEntry(w http.ResponseWriter, r *http.Request) (*jobs.Entry, *reply) {
	if refused := checkEncoding(r.Header); refused != nil {
		return nil, refused
	}
	text, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxEntryBytes))
	if _, beyond := errors.AsType[*http.MaxBytesError](err); beyond {
		return nil, refusal(http.StatusRequestEntityTooLarge, "the entry is too large", fmt.Sprintf("a job of at most %d bytes, including its headers", job.MaxPeriodicBytes))
	} else if err != nil {
		return nil, badInput("failed to read the request body", wantedEntry)
	}
	e, refused := parseEntry(text)
	if name := r.PathValue("id"); refused == nil && e.Name != "" && e.Name != name {
		refused = badInput(fmt.Sprintf(`"name" is %.110q, but the path has %.110q`, e.Name, name), "the name only in the path")
	} else {
		e.Name = name
	}
	return e, refused
}

// ParsePeriodic returns one entry of a manifest, from the JSON that PUT /v1/periodic/{name} takes, with the field "name".
// After an error, it still returns the name if there is one.
func ParsePeriodic(text []byte) (name string, _ workpull.PeriodicEntry, _ error) {
	e, refused := parseEntry(text)
	if refused == nil {
		checked, err := e.Checked()
		if refused = (jobViews{}).refusalOf(err); refused == nil {
			return e.Name, checked, nil
		}
	}
	return e.Name, workpull.PeriodicEntry{}, fmt.Errorf("%s; wanted %s", refused.problem.Error, refused.problem.Wanted)
}

// entryFields are the fields that an entry has beside those of a line of a batch, and notInEntry those that it lacks.
var (
	entryFields = []string{"name", "cron", "timeZone", "every", "kind"}
	notInEntry  = map[string]string{
		"id":        "no id: each run has its entry's name and its due time",
		"runAt":     "cron or every",
		"uniqueKey": "no uniqueKey: the runs of an entry have one already",
	}
)

// parseEntry parses a periodic entry. It never returns nil.
func parseEntry(text []byte) (e *jobs.Entry, refused *reply) {
	e, text = &jobs.Entry{}, bytes.TrimSpace(bytes.TrimPrefix(text, []byte("\ufeff")))
	if len(text) == 0 || checkSyntax(inputLine{text: text}) != nil {
		return e, badInput("the entry is not one JSON object in UTF-8", wantedEntry)
	}
	fields, own := map[string][]byte{}, map[string]string{}
	for m := range rawjson.Members(text) {
		problem := addEntryField(fields, own, m.Name, m.Value)
		if refused == nil {
			refused = problem
		}
	}
	if e.Name = own["name"]; refused != nil {
		return e, refused
	}
	e.Schedule = job.Schedule{Cron: own["cron"], TimeZone: own["timeZone"]}
	if every := own["every"]; every != "" && e.Schedule.Every.UnmarshalText([]byte(recurrence.InHours(every))) != nil {
		return e, badInput(fmt.Sprintf(`"every" is %.64q`, every), recurrence.Wanted)
	}
	if e.StartBy, refused = afterDueTime(own, "startBy"); refused != nil {
		return e, refused
	}
	if e.Lifetime, refused = afterDueTime(own, "deadline"); refused != nil {
		return e, refused
	}
	return e, addEntryJob(e, fields, own["kind"])
}

// afterDueTime parses a field that counts from each run's due time. It returns 0 for a missing one.
func afterDueTime(own map[string]string, name string) (time.Duration, *reply) {
	d, _ := time.ParseDuration(recurrence.InHours(own[name]))
	if own[name] != "" && (d < time.Second || d > job.MaxAhead) {
		return 0, badInput(fmt.Sprintf("%q is %.64q", name, own[name]), "a duration from the due time, from 1s to 366 days, such as 30m")
	}
	return d, nil
}

// addEntryField adds a field either to those of the entry's job, or to its own.
func addEntryField(fields map[string][]byte, own map[string]string, name string, raw []byte) (refused *reply) {
	_, isOwn := own[name]
	switch {
	case isOwn || fields[name] != nil:
		return badInput(fmt.Sprintf("the field %q appears twice", name), "each field once")
	case notInEntry[name] != "" && present(raw):
		return badInput(fmt.Sprintf("a periodic entry has no field %q", name), notInEntry[name])
	case (name == "cron" || name == "timeZone") && present(raw): // YAML's > and | end a value with a line break
		value, refused := stringOf(`"`+name+`"`, raw)
		own[name] = strings.TrimSpace(value)
		return refused
	case name == "startBy" || name == "deadline" || slices.Contains(entryFields, name):
		if own[name] = ""; present(raw) {
			own[name], refused = headerValue(`"`+name+`"`, raw)
		}
	case joboption.IsBatchField(name):
		fields[name] = raw
	default:
		return badInput(fmt.Sprintf("unknown field %.64q", name),
			`only "`+strings.Join(entryFields[1:], `", "`)+`", and the fields of a line of POST /v1/batch without "id", "runAt" and "uniqueKey"`)
	}
	return refused
}

// addEntryJob gives an entry its job. Unlike a line of a batch, that may have no body.
func addEntryJob(e *jobs.Entry, fields map[string][]byte, kind string) *reply {
	if fields["json"] == nil && !present(fields["text"]) && !present(fields["base64"]) {
		fields["base64"] = []byte(`""`)
	}
	var line parsedLine
	if refused := line.parseJob(fields, job.Options{}); refused != nil {
		return refused
	}
	if kindHeader := FieldPrefix + "Kind"; kind != "" {
		if other := line.header.Get(kindHeader); other != "" && other != kind {
			return badInput(fmt.Sprintf(`"kind" is %.64q, but the header kind is %.64q`, kind, other), "only one of them")
		}
		if line.header == nil {
			line.header = http.Header{}
		}
		line.header.Set(kindHeader, kind)
	}
	payload, refused := payloadFromHeaders(line.contentType, line.header, line.options)
	if refused == nil {
		payload.Body, e.Payload, e.Options = line.body, payload, line.options
	}
	return refused
}
