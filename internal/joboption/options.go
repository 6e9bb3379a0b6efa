package joboption

import (
	"math"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/workpull/operator/job"
)

var all = []Option{Timeout(), RunAt(), StartBy(), Deadline(), MaxAttempts(), Priority(), Group(), Lane(), UniqueKey(), Tag(), After()}

// All lists the options. The caller must not change the list.
func All() []Option { return all }

// Timeout describes job.Options.Timeout.
func Timeout() Option {
	return Option{
		Field: "timeout", Header: "Workpull-Timeout", Wanted: "a duration from 1s to 168h with its unit, such as 30s, 5m or 1h30m",
		set: func(o job.Options, text string, _ time.Time) (job.Options, bool) {
			d, err := time.ParseDuration(text)
			o.Timeout = job.Duration(d)
			return o, err == nil && d >= job.MinTimeout && d <= job.MaxTimeout
		},
		get: func(o job.Options) string { return unlessZero(o.Timeout, job.Duration.String) },
	}
}

const wantedTime = "an RFC 3339 time with seconds and zone, such as 2027-03-01T09:00:00Z, or a duration from now in s, m or h, such as 90s or 48h; at most 366 days ahead"

// OnlyOneForLater ends the refusal of a known id if either the submission or the earlier job lacks a run-at time.
const OnlyOneForLater = "only one of the two is for later"

// RunAt describes job.Options.RunAt.
func RunAt() Option {
	return Option{
		Field: "runAt", Header: "Workpull-Run-At", Wanted: wantedTime, Near: []string{
			"delay", "schedul", "notbefore", "countdown", "eta", "runin", "runafter", "startat", "startafter", "executeat", "processat", "performat", "performin",
		},
		set: func(o job.Options, text string, now time.Time) (_ job.Options, ok bool) {
			o.RunAt, ok = parseTime(text, now)
			return o, ok
		},
		get: func(o job.Options) string { return formatTime(o.RunAt) },
	}
}

// StartBy describes job.Options.StartBy.
func StartBy() Option {
	return Option{
		Field: "startBy", Header: "Workpull-Start-By", Wanted: wantedTime, Near: []string{"expir", "ttl", "startbefore"},
		set: func(o job.Options, text string, now time.Time) (_ job.Options, ok bool) {
			o.StartBy, ok = parseTime(text, now)
			return o, ok && !o.StartBy.IsZero()
		},
		get: func(o job.Options) string { return formatTime(o.StartBy) },
	}
}

// Deadline describes job.Options.Deadline.
func Deadline() Option {
	return Option{
		Field: "deadline", Header: "Workpull-Deadline", Wanted: wantedTime,
		set: func(o job.Options, text string, now time.Time) (_ job.Options, ok bool) {
			o.Deadline, ok = parseTime(text, now)
			return o, ok && !o.Deadline.IsZero()
		},
		get: func(o job.Options) string { return formatTime(o.Deadline) },
	}
}

// MaxAttempts describes job.Options.MaxAttempts.
func MaxAttempts() Option {
	return Option{
		Field: "maxAttempts", Header: "Workpull-Max-Attempts", Wanted: "a whole number from 1 to 1000", Near: []string{"attempts", "retries"},
		set: func(o job.Options, text string, _ time.Time) (job.Options, bool) {
			n, err := strconv.Atoi(text)
			o.MaxAttempts = n
			return o, err == nil && n >= 1 && n <= job.MaxAttempts
		},
		get: func(o job.Options) string { return unlessZero(o.MaxAttempts, strconv.Itoa) },
	}
}

// Priority describes job.Options.Priority.
func Priority() Option {
	return Option{
		Field: "priority", Header: "Workpull-Priority", Wanted: "high, normal or low", Near: []string{"prio"},
		set: func(o job.Options, text string, _ time.Time) (job.Options, bool) {
			for _, known := range [...]job.Priority{job.High, job.Normal, job.Low} {
				if strings.EqualFold(text, string(known)) {
					o.Priority = known
					return o, true
				}
			}
			return o, false
		},
		get: func(o job.Options) string { return string(o.Priority) },
	}
}

// Group describes job.Options.Group.
func Group() Option {
	return Option{
		Field: "group", Header: "Workpull-Group", Wanted: "1 to 128 bytes of printable UTF-8 text, such as a tenant's name", Near: []string{"tenant", "fairness", "partition"},
		set: func(o job.Options, text string, _ time.Time) (job.Options, bool) {
			o.Group = strings.Clone(text) // the text may be a small part of a large string
			return o, text != "" && len(text) <= job.MaxGroupBytes && !strings.ContainsFunc(text, unprintable)
		},
		get: func(o job.Options) string { return o.Group },
	}
}

// Lane describes job.Options.Lane.
func Lane() Option {
	return Option{
		Field: "lane", Header: "Workpull-Lane", Wanted: "the name of a lane, which has " + job.WantedLane,
		set: func(o job.Options, text string, _ time.Time) (job.Options, bool) {
			o.Lane = strings.Clone(text)
			return o, job.ValidLane(text)
		},
		get: func(o job.Options) string { return o.Lane },
	}
}

// UniqueKey describes job.Options.UniqueKey.
func UniqueKey() Option {
	p := named(Option{Field: "uniqueKey", Header: "Workpull-Unique-Key", Near: []string{"unique", "debounce", "singleton"}}, "reindex-7",
		func(o job.Options, text string) job.Options { o.UniqueKey = text; return o }, func(o job.Options) string { return o.UniqueKey })
	p.Wanted += `, that does not begin with "` + job.PeriodicKeyPrefix + `"`
	set := p.set
	p.set = func(o job.Options, text string, now time.Time) (job.Options, bool) {
		o, ok := set(o, text, now)
		return o, ok && !strings.HasPrefix(text, job.PeriodicKeyPrefix)
	}
	return p
}

// Tag describes job.Options.Tag.
func Tag() Option {
	return named(Option{Field: "tag", Header: "Workpull-Tag"}, "import-7",
		func(o job.Options, text string) job.Options { o.Tag = text; return o }, func(o job.Options) string { return o.Tag })
}

// After describes job.Options.After.
func After() Option {
	return named(Option{Field: "after", Header: "Workpull-After", Near: []string{"dependson", "waitfor"}}, "the tag import-7",
		func(o job.Options, text string) job.Options { o.After = text; return o }, func(o job.Options) string { return o.After })
}

// named completes an option whose value is a name that the client chooses.
func named(p Option, example string, set func(job.Options, string) job.Options, get func(job.Options) string) Option {
	p.Wanted, p.get = "1 to 128 bytes of printable UTF-8 text, such as "+example, get
	p.set = func(o job.Options, text string, _ time.Time) (job.Options, bool) {
		return set(o, strings.Clone(text)), text != "" && len(text) <= job.MaxKeyBytes && !strings.ContainsFunc(text, unprintable)
	}
	return p
}

func unprintable(r rune) bool { return !unicode.IsGraphic(r) || r == unicode.ReplacementChar }

func unlessZero[T ~int | ~int64](value T, format func(T) string) string {
	if value == 0 {
		return ""
	}
	return format(value)
}

// parseTime takes a duration from now, or RFC 3339. It also takes a space before the hour, and a zone
// such as +0100 or +01, as Python, date and PostgreSQL write them. It returns the time in UTC.
func parseTime(text string, now time.Time) (time.Time, bool) {
	if d, err := time.ParseDuration(text); err == nil {
		return now.Add(d).UTC(), d <= job.MaxAhead
	}
	text = strings.Replace(strings.ToUpper(text), " ", "T", 1)
	for _, layout := range [...]string{time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05Z07"} {
		if at, err := time.Parse(layout, text); err == nil {
			at = at.UTC()
			return at, at.Year() >= 0 && at.Sub(now) <= job.MaxAhead // JSON has no form for an earlier year
		}
	}
	return time.Time{}, false
}

// WantedPast says what ParsePast takes.
const WantedPast = "a duration ago in s, m, h or d, such as 90m or 2d, or an RFC 3339 time such as 2027-03-01T09:00:00Z"

// ParsePast takes a time as the options do, or a duration before now. That may have a minus, or be a number of days.
func ParsePast(text string, now time.Time) (time.Time, bool) {
	ago, unit := strings.TrimPrefix(text, "-"), time.Duration(1)
	if days, ok := strings.CutSuffix(ago, "d"); ok && strings.Trim(days, "0123456789.") == "" {
		ago, unit = days+"h", 24
	}
	if d, err := time.ParseDuration(ago); err == nil {
		return now.Add(-d * unit).UTC(), d >= 0 && d <= math.MaxInt64/unit && ago[0] != '+'
	}
	at, ok := parseTime(text, now)
	return at, ok && !at.IsZero()
}

func formatTime(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return at.UTC().Format(time.RFC3339Nano)
}
