package producer

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/workpull/operator/job"
)

// optionsOf returns the options in the headers of a request, or refuses them.
func optionsOf(header http.Header) (job.Options, *reply) {
	var options job.Options
	for _, option := range job.AllOptions() {
		switch values := header[option.Header]; {
		case len(values) > 1:
			return options, badInput(fmt.Sprintf("the header %s appears %d times", option.Header, len(values)), "one header with "+option.Wanted)
		case len(values) == 1 && !option.Set(&options, values[0]):
			return options, badInput(fmt.Sprintf("the header %s is %.64q", option.Header, values[0]), option.Wanted)
		}
	}
	return options, nil
}

// optionsOfLine returns the options of a batch with those in the fields of a line, or refuses them.
func optionsOfLine(fields map[string][]byte, options job.Options) (job.Options, *reply) {
	for _, option := range job.AllOptions() {
		raw := fields[option.Field]
		if !present(raw) {
			continue
		}
		text, refused := string(raw), (*reply)(nil)
		if raw[0] == '"' {
			text, refused = stringOf(`"`+option.Field+`"`, raw)
		}
		if refused != nil || !option.Set(&options, text) {
			return options, badInput(fmt.Sprintf("%q is %.64s", option.Field, raw), option.Wanted)
		}
	}
	return options, nil
}

func isOptionHeader(name string) bool {
	return slices.ContainsFunc(job.AllOptions(), func(o job.Option) bool { return o.Header == name })
}

// nearestOption returns the option that an unknown header or parameter probably means.
func nearestOption(name string) (job.Option, bool) {
	letters := strings.NewReplacer("-", "", "_", "", ".", "").Replace(strings.ToLower(name))
	for _, option := range job.AllOptions() {
		if strings.Contains(letters, strings.ToLower(option.Field)) {
			return option, true
		}
	}
	return job.Option{}, false
}
