package outbox

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/relay/internal/relay"
)

// These match folded names. startName leaves out those that usually describe the business, such as due_date and starts_at.
var (
	startName = regexp.MustCompile(`^(eta|due|notbefore|schedule|scheduled|next(run|try|retry|attempt)` +
		`|(next|earliest|scheduled)?(run|exec|execute|execution|perform|process|send|publish|dispatch|enqueue|fire|trigger|remind|notify|try|retry|attempt|schedule|scheduled)(at|after|on|for|time|date|datetime|timestamp)` +
		`|(start|deliver|due|available|visible|ready)(at|after)|(available|visible)(from|on)|deliveron` +
		`|(delay|delayed|defer|deferred|hold|wait|snooze|snoozed|postpone|postponed|donotrun)until)(utc|ms)?$`)
	delayName = regexp.MustCompile(`^(delay|countdown|runin)(ms|millis|s|sec|secs|seconds|minutes|hours|days)?$`)
	// hasYear matches a value that is probably a date.
	hasYear = regexp.MustCompile(`20\d\d|\d[/.]\d+[/.]\d\d`)
	// otherName matches the times that are plainly not a start. delete_at and create_invoice_at may be one.
	otherName = regexp.MustCompile(`(creat|updat|modifi|delet|insert)ed|creation|modification|^(gmt|last)?(create|update|modify|insert)(time|date|datetime|timestamp|ts)?$` +
		`|expir|(valid|lock|locked)(until|to)|deadline`)
	// recordName matches the times that usually say when something has happened.
	recordName = regexp.MustCompile(`^(event|order|message)?(timestamp|ts|time|date|datetime)$|occur|happened|recorded|logged|emitted|raised|received|queued` +
		`|added|saved|stored|submitted|placed|ordered|registered|generated|issued|captured|changed|(sent|paid|seen)(at|on)$`)
	// timeSuffix matches the unfolded name of a text or a number that may be a time.
	timeSuffix = regexp.MustCompile(`(_(at|on|after|until|date|time|timestamp|ts)|[a-z](At|On|After|Until|Date|Time|Timestamp|Ts))"?$`)
)

const (
	// clockSlack allows for clocks that differ, and for the time between the start of a transaction and its INSERT.
	clockSlack = time.Minute
	// westmostOffset is how far a local time can be behind UTC.
	westmostOffset = 12 * time.Hour
	// eastmostOffset is how far a local time can be ahead of UTC.
	eastmostOffset = 14 * time.Hour
)

// timeColumn is a column other than run_at that may say that a row is meant for later.
type timeColumn struct {
	attribute
	meaning timeMeaning
}

type timeMeaning int

const (
	meansRunAt   timeMeaning = iota // another spelling of run_at
	meansStart                      // see startName
	meansDelay                      // see delayName
	meansRecord                     // see recordName
	meansUnknown                    // any other time
)

func timeColumnOf(a attribute) (_ timeColumn, ok bool) {
	isTime := a.Type == zonedTime || a.isLocal()
	readable := isTime || slices.Contains([]string{"text", "interval", "smallint", "integer", "bigint", "numeric", "real", "double precision"}, a.Type)
	switch name := fold(a.Name); {
	case name == fold(runAtColumn):
		return timeColumn{a, meansRunAt}, readable
	case startName.MatchString(name) && a.Type != "interval":
		return timeColumn{a, meansStart}, readable
	case delayName.MatchString(name), startName.MatchString(name) && strings.HasSuffix(name, "after"):
		return timeColumn{a, meansDelay}, readable
	default:
		meaning := meansUnknown
		if recordName.MatchString(name) {
			meaning = meansRecord
		}
		return timeColumn{a, meaning}, (isTime || a.Type == "interval" || readable && timeSuffix.MatchString(a.Name)) && !otherName.MatchString(name)
	}
}

// unexplained reports whether the column's name leaves open what a later time in it means.
func (c timeColumn) unexplained() bool { return c.meaning == meansRecord || c.meaning == meansUnknown }

func (a attribute) isLocal() bool { return a.Type == localTime || a.Type == "date" }

// localNow returns the SQL for the time without a zone that a row's writer means by "at once". A created_at without a
// zone shows that. Otherwise the writer probably uses UTC or the database's zone.
func (t *table) localNow() string {
	if !slices.ContainsFunc(t.times, func(c timeColumn) bool { return c.isLocal() || c.Type == "text" }) {
		return "''"
	}
	now := "(SELECT greatest(localtimestamp, now() AT TIME ZONE reset_val) FROM pg_catalog.pg_settings WHERE name = 'TimeZone')"
	if created := t.columns[createdColumn]; created.Type == localTime {
		now = fmt.Sprintf("coalesce(%s, %s)", created.Name, now)
	}
	return attribute{Name: now, Type: localTime}.text()
}

// schedule gives a message the latest future time that its row has in the columns. If the row is meant for later but its
// time is uncertain, the message gets a flaw. A row with a value in any spelling of run_at needs no column of another name.
func schedule(m *relay.Message, columns []timeColumn, values [][]byte, localNow string, now time.Time) {
	field := joboption.RunAt().Field
	stated := m.Options[field] != ""
	for i, c := range columns {
		stated = stated || c.meaning == meansRunAt && len(values[i]) > 0
	}
	for i, c := range columns {
		value := strings.TrimSpace(string(values[i]))
		if value == "" || stated && c.meaning != meansRunAt {
			continue
		}
		start := c.start
		if c.unexplained() {
			start = c.unexplainedStart
		}
		switch at, err := start(value, localNow, now); {
		case err != nil:
			m.Flaw = cmp.Or(m.Flaw, err)
		case at.After(now):
			if other, _ := parseTime(m.Options[field]); at.After(other) {
				m.SetOption(field, at.UTC().Format(time.RFC3339Nano))
			}
		}
	}
}

// start returns the time that a value stands for, or the zero time. An error means that the row is for some later time.
func (c timeColumn) start(value, localNow string, now time.Time) (time.Time, error) {
	delay, _ := time.ParseDuration(value)
	number, _ := strconv.ParseFloat(value, 64)
	if delay > 0 || number > 0 && c.meaning == meansDelay {
		return time.Time{}, fmt.Errorf("the column %s has the delay %s; wanted a time in a column %s of type timestamptz", c.Name, value, runAtColumn)
	}
	at, zoned := parseTime(value)
	if at.IsZero() && c.Type == "text" && hasYear.MatchString(value) {
		return at, fmt.Errorf("the column %s has %q, which may be a later time; wanted a time such as 2027-03-01T09:00:00Z", c.Name, value)
	}
	if !zoned && at.After(now.Add(-westmostOffset)) {
		if reference, _ := parseTime(localNow); at.Sub(reference) > clockSlack {
			return at, fmt.Errorf("the column %s has the later time %s without a zone, so the job could run hours early; wanted the type timestamptz", c.Name, value)
		}
		if at.Sub(now) > clockSlack { // the writer's zone is east of UTC
			return time.Time{}, nil
		}
	}
	return at, nil
}

// unexplainedStart is start for a column that may or may not be meant to delay the job. A time that is only slightly
// ahead may come from a fast clock, so the job waits for it. A record's time may also be a local one from any zone.
func (c timeColumn) unexplainedStart(value, localNow string, now time.Time) (time.Time, error) {
	if c.Type == "interval" {
		return c.start(value, localNow, now)
	}
	if at, _ := parseTime(value); at.IsZero() || c.meaning == meansRecord && at.Sub(now) <= eastmostOffset+clockSlack {
		return time.Time{}, nil
	}
	at, err := c.start(value, localNow, now)
	if err != nil || at.Sub(now) > clockSlack {
		return at, fmt.Errorf("the column %s has the later time %s, so the job could run early; wanted a column %s of type timestamptz, "+
			"with that time to wait for it, or with NULL to run at once", c.Name, value, runAtColumn)
	}
	return at, nil
}

// parseTime reads a time, or a number of seconds, milliseconds, microseconds or nanoseconds since 1970.
// It returns a time without a zone as if it were in UTC, and the zero time for any other text.
func parseTime(text string) (_ time.Time, zoned bool) {
	const lastSecond = 1e11 // in the year 5138, which as milliseconds is in 1973
	if text == "infinity" {
		return time.Unix(lastSecond, 0), true
	}
	if seconds, err := strconv.ParseFloat(text, 64); err == nil && seconds > 0 && seconds < 1e19 {
		for seconds > lastSecond {
			seconds /= 1000
		}
		return time.UnixMilli(int64(seconds * 1000)), true
	}
	return relay.ParseTime(text)
}
