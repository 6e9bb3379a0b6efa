package intake

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// optionsOf returns the options in the headers of a request, or refuses them.
func optionsOf(header http.Header) (job.Options, *reply) {
	var options job.Options
	now := time.Now()
	for _, option := range joboption.All() {
		values, ok := header[option.Header], false
		switch {
		case len(values) == 0:
			continue
		case len(values) > 1:
			return options, badInput(fmt.Sprintf("the header %s appears %d times", option.Header, len(values)), "one header with "+option.Wanted)
		}
		if options, ok = option.Parse(options, values[0], now); !ok {
			return options, badInput(fmt.Sprintf("the header %s is %.64q", option.Header, values[0]), option.Wanted)
		}
	}
	var refused *reply
	options.Parent, refused = workerJobOf(header)
	return options, refused
}

// workerJobOf returns the job that a request names as its sender, in the form of job.Options.Parent.
func workerJobOf(header http.Header) (string, *reply) {
	text := header.Get(joboption.WorkerJobHeader)
	id, err := joboption.Parent(text)
	if err != nil {
		return "", badInput(fmt.Sprintf("the header %s is %.64q", joboption.WorkerJobHeader, text), "the id of the running job, with %25 for %")
	}
	return id, nil
}

// optionsOfLine returns the options of one line of a batch, or refuses them. The line's fields override the given
// options of the batch.
func optionsOfLine(fields map[string][]byte, options job.Options) (_ job.Options, first *reply) {
	now := time.Now()
	for _, option := range joboption.All() {
		raw := fields[option.Field]
		if !present(raw) {
			continue
		}
		text, refused := string(raw), (*reply)(nil)
		if raw[0] == '"' {
			text, refused = stringOf(`"`+option.Field+`"`, raw)
		}
		var ok bool
		scalar := strings.IndexByte(`"-0123456789`, raw[0]) >= 0 // a string or a number
		if options, ok = option.Parse(options, text, now); first == nil && (refused != nil || !ok || !scalar) {
			first = badInput(fmt.Sprintf("%q is %.64s", option.Field, raw), option.Wanted)
		}
	}
	return options, first
}

// optionFields returns the names of the options' fields for an error message. Each name is quoted and follows a comma.
func optionFields() (list string) {
	for _, option := range joboption.All() {
		list += fmt.Sprintf(", %q", option.Field)
	}
	return list
}

func isOptionHeader(name string) bool {
	return slices.ContainsFunc(joboption.All(), func(o joboption.Option) bool { return o.Header == name })
}
