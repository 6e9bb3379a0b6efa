package control

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"
)

// codec copies values to the fields of a message, or back. So one list of fields serves both directions. An absent
// field is decoded as zero. Users' own programs may be producers, so each received value is checked.
type codec struct {
	encodes bool
	err     error // about the first received value that is out of range
}

func (c *codec) check(valid bool, value any) {
	if !valid {
		c.err = cmp.Or(c.err, fmt.Errorf("the number %v is out of range", value))
	}
}

func plain[T any](c *codec, value *T, field **T) {
	switch {
	case c.encodes:
		*field = value
	case *field != nil:
		*value = **field
	}
}

func (c *codec) total(n *uint64, field **uint64) { plain(c, n, field) }

func (c *codec) flag(b *bool, field **bool) { plain(c, b, field) }

func (c *codec) real(x *float64, field **float64) {
	plain(c, x, field)
	c.check(*x >= 0 && *x <= math.MaxFloat64, *x)
}

func (c *codec) count(n *int, field **uint64) {
	switch {
	case c.encodes:
		*field = new(uint64(max(0, *n)))
	case *field != nil:
		c.check(**field <= 1<<53, **field) // so that no sum overflows
		*n = int(**field)
	}
}

func (c *codec) text(s *string, field **string, bytes int) {
	switch {
	case c.encodes && *s != "":
		*field = new(Cut(*s, bytes))
	case *field != nil:
		*s = Cut(**field, bytes)
	}
}

func (c *codec) time(t *time.Time, field **int64) {
	switch {
	case c.encodes && !t.IsZero():
		*field = new(t.UnixMilli())
	case *field != nil:
		*t = time.UnixMilli(**field)
	}
}

func (c *codec) millis(d *time.Duration, field **uint64) { c.duration(d, field, time.Millisecond) }

func (c *codec) duration(d *time.Duration, field **uint64, unit time.Duration) {
	switch {
	case c.encodes && *d > 0:
		*field = new(uint64(*d / unit))
	case *field != nil:
		c.check(**field <= uint64(math.MaxInt64/unit), **field)
		*d = time.Duration(**field) * unit
	}
}

// rate and mean are for values that are nil until they are measured. Zero is a measurement.
func (c *codec) rate(x, field **float64) {
	switch {
	case c.encodes:
		*field = *x
	case *field != nil:
		*x = new(float64)
		c.real(*x, field)
	}
}

func (c *codec) mean(d **time.Duration, micros **uint64) {
	switch {
	case c.encodes && *d != nil:
		*micros = new(uint64(max(0, (*d).Microseconds())))
	case *micros != nil:
		*d = new(time.Duration)
		c.duration(*d, micros, time.Microsecond)
	}
}

// valid makes a text one that protobuf can carry: a queue may hold jobs whose
// MessageID another program wrote.
func valid(s string) string { return strings.ToValidUTF8(s, "\uFFFD") }

// Cut returns the first bytes of a text, and no broken character.
func Cut(s string, bytes int) string {
	if len(s) > bytes {
		return strings.ToValidUTF8(s[:bytes], "")
	}
	return valid(s)
}
