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
	// Reason and ID are those of the job that failed last, and Last is the time of that failure.
	Reason string    `json:"reason"`
	ID     string    `json:"id"`
	Last   time.Time `json:"last,omitzero"`
}

// NoReason is the pattern of a delayed or dead job whose reason is empty.
const NoReason = "(no reason)"

// minID is the length of the shortest id that is replaced in a reason. A shorter one is probably a word there.
const minID = 4

// beforeCode are the words after which a number of up to three digits names a kind of failure.
var beforeCode = []string{"answered", "code", "errno", "error", "http", "responded", "returned", "status"}

// Pattern returns the reason of a delayed or dead job without the parts that differ from job to
// job. A * replaces the job's id, mail addresses, and every word that has a digit. A number of up to
// three digits stays after a word such as "status" or "code", and so does a status code at the
// beginning. Jobs in other states have the empty pattern.
func (j *Info) Pattern() string { return string(j.AppendPattern(make([]byte, 0, len(j.Reason)))) }

// AppendPattern appends the job's Pattern to a buffer, and returns the result.
func (j *Info) AppendPattern(pattern []byte) []byte {
	if j.State != Delayed && j.State != Dead {
		return pattern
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
		switch n := len(pattern); {
		case !varies || isCode(token, before, rest):
			pattern = append(pattern, token...)
		case n > start+1 && pattern[n-2] == '*' && strings.IndexByte(":,/", pattern[n-1]) >= 0: // as in 10.0.0.7:25
			pattern = pattern[:n-1]
		default:
			pattern = append(pattern, '*')
		}
		if token != " " && token != "=" {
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
	if len(token) > 3 || strings.Trim(token, "0123456789") != "" {
		return false
	}
	if before == "" {
		return len(token) == 3 && (rest == "" || rest[0] == ':')
	}
	return slices.ContainsFunc(beforeCode, func(w string) bool { return strings.EqualFold(w, before) })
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
