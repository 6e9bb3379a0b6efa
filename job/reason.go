package job

import (
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Reasons is the answer of GET /v1/reasons.
type Reasons struct {
	// Reasons are the most frequent reasons, the most frequent first.
	Reasons []Reason `json:"reasons"`
	// Others counts the selected jobs that have other reasons.
	Others int `json:"others,omitempty"`
	// PastDeadline is how many of all selected jobs are past their deadline, so that a redrive skips them.
	PastDeadline int `json:"pastDeadline,omitempty"`
	// Began is when the count began, by the producer's clock. As Filter.Until, it keeps a change to the
	// jobs that were counted.
	Began time.Time `json:"began,omitzero"`
	// Next is set if only a part of the jobs was examined. It is the Filter.After of the next part.
	Next string `json:"next,omitempty"`
}

// Total returns the number of jobs.
func (r Reasons) Total() int {
	total := r.Others
	for i := range r.Reasons {
		total += r.Reasons[i].Count
	}
	return total
}

// Reason counts the jobs whose reasons have one pattern.
type Reason struct {
	// Pattern selects exactly these jobs as Filter.Pattern, with the same other fields.
	Pattern string `json:"pattern"`
	Count   int    `json:"count"`
	// PastDeadline is how many of these jobs are past their deadline.
	PastDeadline int `json:"pastDeadline,omitempty"`
	// Reason and ID are those of the job that failed last, and Last is the time of that failure.
	Reason string    `json:"reason"`
	ID     string    `json:"id"`
	Last   time.Time `json:"last,omitzero"`
}

// NoReason is the pattern of a delayed or dead job whose reason is empty.
const NoReason = "(no reason)"

// SnoozedPattern is the pattern of a job that its handler has snoozed, whether or not it has failed before.
const SnoozedPattern = "(snoozed)"

// minID is the length of the shortest id that is replaced in a reason. A shorter one is probably a word there.
const minID = 4

const digits, capitals = "0123456789", "ABCDEFGHIJKLMNOPQRSTUVWXYZ"

// beforeStatus are the words after which a number of up to three digits names a kind of failure. After those of
// beforeCode, it can have five characters, as the codes of databases do.
var (
	beforeStatus = []string{"answered", "http", "responded", "returned", "status"}
	beforeCode   = []string{"code", "errno", "error", "sqlstate"}
)

// Pattern returns the reason of a delayed or dead job without the parts that differ from job to
// job. A * replaces the job's id, mail addresses, and the words that have a digit. Of those words,
// names such as EC2 stay, and so do the codes of errors, as in "status 503" and "ORA-00060".
// Jobs in other states have the empty pattern.
func (j *Info) Pattern() string { return string(j.AppendPattern(make([]byte, 0, len(j.Reason)))) }

// AppendPattern appends the job's Pattern to a buffer, and returns the result.
func (j *Info) AppendPattern(pattern []byte) []byte {
	if j.State != Delayed && j.State != Dead {
		return pattern
	}
	if j.Detail == Snoozed {
		return append(pattern, SnoozedPattern...)
	}
	rest, start, before := strings.TrimSpace(j.Reason), len(pattern), ""
	if rest == "" {
		return append(pattern, NoReason...)
	}
	if strings.ContainsFunc(j.ID, unicode.IsSpace) { // any white space may stand between the words of the id
		rest = strings.Join(strings.Fields(rest), " ")
	}
	for rest != "" {
		token, varies := nextToken(rest, j.ID)
		if rest = rest[len(token):]; token == "" {
			token, rest = " ", strings.TrimLeftFunc(rest, unicode.IsSpace)
		}
		n := len(pattern)
		inAddress := n > start && pattern[n-1] == ':' // as db8 is in 2001:db8::7
		switch {
		case !varies || isCode(token, before, rest) || token != j.ID && !inAddress && (isName(token) || isVendorCode(token, before)):
			pattern = append(pattern, token...)
		case n > start+1 && pattern[n-2] == '*' && strings.IndexByte(":,/", pattern[n-1]) >= 0: // as in 10.0.0.7:25
			pattern = pattern[:n-1]
		default:
			pattern = append(pattern, '*')
		}
		if token != " " && token != "=" && token != "[" {
			before = token
		}
	}
	return pattern
}

// hasPattern reports whether the job has a pattern. It allocates nothing for a reason of up to 1 KiB.
func (j *Info) hasPattern(pattern string) bool {
	return string(j.AppendPattern(make([]byte, 0, 1<<10))) == pattern
}

// isCode reports whether a token between another token and the rest of a reason is a status code or an exit code.
func isCode(token, before, rest string) bool {
	status := len(token) <= 3 && strings.Trim(token, digits) == ""
	if before == "" {
		return status && len(token) == 3 && (rest == "" || rest[0] == ':')
	}
	return status && isAmong(before, beforeStatus) || len(token) <= 5 && strings.Trim(token, digits+capitals) == "" && isAmong(before, beforeCode)
}

// isVendorCode reports whether a token is a code such as ORA-00060 or E11000. The numbers of orders look the same, so it
// must begin a message, or follow a word such as "error".
func isVendorCode(token, before string) bool {
	numbered := strings.TrimLeft(token, capitals)
	number := strings.TrimPrefix(numbered, "-")
	return numbered != token && len(number) >= 3 && len(number) <= 5 && strings.Trim(number, digits) == "" &&
		(before == "" || before == ":" || before == "(" || before == ")" || isAmong(before, beforeCode))
}

// isName reports whether a word is a name that has a digit, such as EC2, address1 or psycopg2.OperationalError. Apart
// from exceptions, a name has only one digit, so numbered things such as user7 add at most ten patterns.
func isName(word string) bool {
	at := strings.IndexAny(word, digits)
	switch {
	case at <= 0 || strings.Contains(word, "@"):
		return false
	case strings.HasSuffix(word, "Error") || strings.HasSuffix(word, "Exception"):
		return true
	}
	rest := word[at+1:]
	return word[at-1] != '-' && word[at-1] != '.' && !strings.ContainsAny(rest, digits) && (rest == "" || strings.IndexByte("._-", rest[0]) >= 0)
}

func isAmong(word string, words []string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(w, word) })
}

// nextToken returns the id, the word or the other byte at the beginning of a text. It returns "" for white space.
func nextToken(text, id string) (token string, varies bool) {
	if len(id) >= minID && text[0] == id[0] && strings.HasPrefix(text, id) {
		if next, _ := word(text[len(id):]); next == "" {
			return id, true
		}
	}
	switch r, _ := utf8.DecodeRuneInString(text); {
	case unicode.IsSpace(r):
		return "", false
	case unicode.IsLetter(r) || unicode.IsDigit(r):
		return word(text)
	}
	return text[:1], false
}

// word returns the letters, digits and joining marks at the beginning of a text. It begins and ends with no mark. It
// varies if it has an ASCII digit or an @.
func word(text string) (_ string, varies bool) {
	end, address := 0, false
	for i, r := range text {
		switch {
		case unicode.IsLetter(r) || unicode.IsDigit(r):
			end, varies = i+utf8.RuneLen(r), varies || address || '0' <= r && r <= '9'
		case end == 0 || r != '-' && r != '_' && r != '.' && r != '+' && r != '@':
			return text[:end], varies
		case r == '@':
			address = true
		}
	}
	return text[:end], varies
}
