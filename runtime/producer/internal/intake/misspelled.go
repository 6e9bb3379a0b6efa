package intake

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/wanted"
	"github.com/workpull/operator/job"
)

// A submission is refused for a name that seems to be meant for Workpull. Ignoring it could run a job early, twice or
// with the wrong handler. Other unknown names come from proxies and libraries.

var (
	// headerTail captures what follows Workpull- or Workpull-Header-, however these are spelled.
	headerTail = regexp.MustCompile(`(?i)work-?pull[-_.]*(headers?[-_.]*)?(.{0,64})`)
	idName     = regexp.MustCompile(`(?i)^(workpull)?[-_.]*(job|task|message)?[-_.]*id$|idempotency`)
	// bareOption matches the headers without a prefix that no proxy or browser sends, unlike Priority or X-Tenant-Id.
	bareOption = regexp.MustCompile(`(?i)^(x[-_])?(run[-_]?at|delay|max[-_]?attempts)$`)
	// timeWord matches the parameters that mean a run-at time only if they have a time or a duration.
	timeWord = regexp.MustCompile(`(?i)^(at|in|after|when)$`)
	// timeValue also matches forms that the option refuses, such as 2d, 3600, or a time whose + has become a space.
	timeValue = regexp.MustCompile(`(?i)^ ?(([\d.]+ ?([smhdw][a-z]*)?)+$|\d{4}-\d\d-\d\d|\d\d?:\d\d)`)
)

// meantParameter returns what a submission needs in place of an unknown query parameter, or "" if it resembles nothing.
func (in input) meantParameter(name, value string) string {
	option, isOption := nearestOption(name)
	isID, isKind := idName.MatchString(name), strings.EqualFold(name, "kind")
	switch {
	case timeWord.MatchString(name) && timeValue.MatchString(value):
		return "the header " + runAtHeader
	case isOption:
		return "the header " + option.Header
	case in == batchInput && (isID || isKind):
		return wantedInLines
	case isID:
		return "the parameter id"
	case isKind:
		return "the header " + FieldPrefix + "Kind"
	case in == jobInput && strings.EqualFold(name, waitParameter):
		return "the parameter " + waitParameter
	}
	return ""
}

const wantedInLines = `the fields "id" and "header" in each line`

// meantHeader returns what a submission needs in place of an unknown header, or "" if it resembles nothing.
func (in input) meantHeader(name string) string {
	first, rest, _ := strings.Cut(name, "-")
	if first != "Workpull" && wanted.Similar("Workpull", first) {
		name = "Workpull-" + rest
	}
	if !meantForWorkpull(name) && !bareOption.MatchString(name) {
		return ""
	}
	option, isOption := nearestOption(name)
	switch tail := headerTail.FindStringSubmatch(name); {
	case tail != nil && tail[1] != "" && in == jobInput:
		return "the header " + FieldPrefix + tail[2]
	case isOption:
		return "the header " + option.Header
	case tail == nil && in == batchInput: // libraries add a key to every request
		return ""
	case tail == nil:
		return "the header " + keyHeader + " or " + IDHeader
	case !strings.HasPrefix(name, "Work") && !idName.MatchString(tail[2]): // a gateway's, such as X-Workpull-Token
		return ""
	case in == batchInput:
		return wantedInLines
	case tail[2] == "", idName.MatchString(tail[2]):
		return "the header " + IDHeader
	case name == joboption.DurableHeader, name == joboption.SourceHeader, name == joboption.CombineHeader:
		return "POST /v1/batch for this header"
	case strings.EqualFold(tail[2], waitParameter):
		return "the parameter " + waitParameter
	default:
		return "the header " + FieldPrefix + tail[2] + " if the value is for the handler"
	}
}

// meantForWorkpull reports whether an unknown header has a part of the name of one of Workpull's. The patterns omit the
// first letter, because that is the only one whose case can vary in a canonical name.
func meantForWorkpull(name string) bool {
	return strings.Contains(name, "orkpull") || strings.Contains(name, "ork-Pull") || strings.Contains(name, "dempotency")
}

// checkFields refuses a header for the handler, such as workpull-delay, that seems meant as an option which the job
// lacks. A relay passes on a message's misspelled option in that way.
func checkFields(fields map[string]string, options job.Options) *reply {
	for name, value := range fields {
		if value == "" || !strings.Contains(name, "workpull") {
			continue
		}
		if option, ok := nearestOption(name); ok && option.Text(options) == "" {
			return badInput(fmt.Sprintf("the job's header %.64q sets no option", name),
				fmt.Sprintf("the option %s, which is the header %s of a request or of a broker's message, and a column in an outbox", option.Field, option.Header))
		}
	}
	return nil
}

// nearestOption returns the option that an unknown header or parameter probably means.
func nearestOption(name string) (joboption.Option, bool) {
	const shortPart = 3  // letters; such a part occurs in unrelated words, as ttl does in settle
	const shortField = 4 // letters; such a name resembles unrelated words, as lane does line
	words := strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return r == '-' || r == '_' || r == '.' })
	letters := strings.Join(words, "")
	if _, tail, ok := strings.Cut(letters, "workpull"); ok {
		letters = tail
	}
	for _, option := range joboption.All() {
		near := slices.ContainsFunc(option.Near, func(part string) bool {
			return slices.Contains(words, part) || len(part) > shortPart && strings.Contains(letters, part)
		})
		field := strings.ToLower(option.Field)
		if near || letters == field || len(field) > shortField && field != "after" && (strings.Contains(letters, field) || wanted.Similar(field, letters)) {
			return option, true
		}
	}
	return joboption.Option{}, false
}
