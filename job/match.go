package job

import (
	"encoding/json"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	// cellWidth is how many characters of a reason the narrowest list shows.
	cellWidth = 120
	// maxGrowth bounds the bytes that are shown for one byte of a reason, as in \u001b.
	maxGrowth = 6
)

// reasonHas reports whether a text is a part of a reason, as it is stored, escaped in JSON or shown in a list.
func reasonHas(reason, text string) bool {
	if strings.Contains(reason, text) {
		return true
	}
	if len(text) > maxGrowth*len(reason) {
		return false
	}
	if plain := unescape(text); hasWords(reason, plain) && strings.Contains(reason, plain) {
		return true
	}
	// No list shows a line break or a tab at an end of the text. As a space, it would select unrelated jobs.
	if !hasWords(reason, text) || strings.Trim(text, "\t\r\n") != text {
		return false
	}
	// A cell that is not full has only lost stack frames, whose … stands alone. Any other belongs to the text, as in "loading…".
	gap := "…"
	if utf8.RuneCountInString(text) < cellWidth {
		gap = " … "
	}
	text = printable(squeeze(text))
	line := printable(squeeze(reason))
	// The two differ for white space that is also a control character, such as a form feed.
	for _, form := range []string{line, squeeze(printable(reason))} {
		if strings.Contains(form, text) || len(reason) > cellWidth && abbreviates(text, form, gap) {
			return true
		}
	}
	return false
}

// hasWords reports whether a text has words, and the reason contains each. A text of only marks could match any reason.
func hasWords(reason, text string) (found bool) {
	for w := range strings.FieldsFuncSeq(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
		if found = strings.Contains(reason, w); !found {
			break
		}
	}
	return found
}

// abbreviates reports whether a list's cell is the whole line, with a gap in place of some parts.
func abbreviates(cell, line, gap string) bool {
	parts := strings.Split(" "+cell+" ", gap)
	last := len(parts) - 1
	rest, ok := strings.CutPrefix(strings.TrimSpace(line), strings.TrimSpace(parts[0]))
	for i := 1; ok && i < last; i++ {
		_, rest, ok = strings.Cut(rest, strings.TrimSpace(parts[i]))
	}
	return ok && last > 0 && strings.HasSuffix(rest, strings.TrimSpace(parts[last]))
}

// unescape decodes a part of a JSON string. It returns "" if the text is none, or has no escape.
func unescape(text string) string {
	if !strings.Contains(text, `\`) {
		return ""
	}
	var plain string
	_ = json.Unmarshal([]byte(`"`+text+`"`), &plain) // An error leaves it empty.
	return plain
}

// squeeze replaces each run of white space with one space, also at the ends: "code 1 " must not match "code 12".
func squeeze(text string) string {
	inRun := false
	return strings.Map(func(r rune) rune {
		was := inRun
		switch inRun = unicode.IsSpace(r); {
		case !inRun:
			return r
		case was:
			return -1
		}
		return ' '
	}, text)
}

// printable replaces the characters that the plug-in does not print, as it does.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && !strings.ContainsRune("\t\r\n", r) || r > unicode.MaxLatin1 && unicode.In(r, unicode.Zl, unicode.Zp, unicode.Bidi_Control) {
			return unicode.ReplacementChar
		}
		return r
	}, text)
}
