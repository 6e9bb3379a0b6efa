package job

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// MaxProgressBytes bounds the text of a Progress.
const MaxProgressBytes = 1 << 10

// Progress is how far an attempt has come, as its handler has reported it.
type Progress struct {
	// Fraction is from 0 to 1. It can fall, and 1 does not mean that the job is done.
	Fraction float64 `json:"fraction"`
	// Text says what the handler is doing. It may be empty.
	Text string `json:"text,omitempty"`
}

// Validate returns an error unless the fraction is from 0 to 1.
func (p Progress) Validate() error {
	if p.Fraction >= 0 && p.Fraction <= 1 { // false for NaN
		return nil
	}
	return fmt.Errorf("the fraction is %v; wanted a number from 0 to 1, such as 0.5 for 50%%", p.Fraction)
}

// Clean returns the progress as a producer shows it. Each control character of the text becomes a space, and each
// byte that is not UTF-8 becomes U+FFFD. The text ends with the last character that fits into MaxProgressBytes.
func (p Progress) Clean() Progress {
	var text strings.Builder
	text.Grow(min(len(p.Text), MaxProgressBytes))
	for _, r := range p.Text {
		if unicode.IsControl(r) {
			r = ' '
		}
		if text.Len()+utf8.RuneLen(r) > MaxProgressBytes {
			break
		}
		text.WriteRune(r)
	}
	return Progress{Fraction: max(0, p.Fraction), Text: text.String()} // max turns -0 into 0
}
