package ended

import (
	"errors"
	"time"
	"unsafe"

	"google.golang.org/protobuf/encoding/protowire"
)

// errDamaged means that a stored value cannot be decoded.
var errDamaged = errors.New("a record of ended jobs is damaged")

// fields writes or reads a message in the wire format of Protocol Buffers. One method describes each message for both
// directions, by naming its fields in the order of their numbers. A reader skips the fields that it does not know, so a
// later release can add some. Generated code would cost several allocations for each job, and refuses ids that are not UTF-8.
type fields struct {
	data    []byte // what was written, or is left to read
	reads   bool
	shares  bool // the texts that it reads refer to the data, which must never change
	damaged bool
}

type fieldNumber = protowire.Number

func reader(data []byte) *fields { return &fields{data: data, reads: true} }

func (f *fields) err() error {
	if f.damaged {
		return errDamaged
	}
	return nil
}

// skip takes n bytes off the data. A negative n is an error of protowire.
func (f *fields) skip(n int) {
	if n < 0 {
		f.damaged, n = true, len(f.data)
	}
	f.data = f.data[n:]
}

// next reports whether the message has a further field with a number, and moves to its value.
func (f *fields) next(number protowire.Number) bool {
	for len(f.data) > 0 {
		found, kind, n := protowire.ConsumeTag(f.data)
		if found > number {
			break
		}
		if f.skip(n); found == number {
			return true
		}
		f.skip(protowire.ConsumeFieldValue(found, kind, f.data))
	}
	return false
}

func (f *fields) number(number protowire.Number, v *uint64) {
	switch {
	case !f.reads && *v != 0:
		f.data = protowire.AppendVarint(protowire.AppendTag(f.data, number, protowire.VarintType), *v)
	case f.reads && f.next(number):
		var n int
		*v, n = protowire.ConsumeVarint(f.data)
		f.skip(n)
	}
}

func (f *fields) count(number protowire.Number, v *int) {
	n := uint64(*v)
	if f.number(number, &n); f.reads {
		*v = int(n)
	}
}

func (f *fields) flag(number protowire.Number, v *bool) {
	n := protowire.EncodeBool(*v)
	if f.number(number, &n); f.reads {
		*v = n != 0
	}
}

// time stores the nanoseconds since an origin, which take few bytes if the origin is near.
func (f *fields) time(number protowire.Number, t *time.Time, origin time.Time) {
	var n uint64
	if !t.IsZero() {
		n = protowire.EncodeZigZag(int64(t.Sub(origin))) + 1
	}
	if f.number(number, &n); f.reads && n != 0 {
		*t = origin.Add(time.Duration(protowire.DecodeZigZag(n - 1))).UTC()
	}
}

// bytes reads without a copy.
func (f *fields) bytes(number protowire.Number, v *[]byte) {
	switch {
	case !f.reads && len(*v) > 0:
		f.data = protowire.AppendBytes(protowire.AppendTag(f.data, number, protowire.BytesType), *v)
	case f.reads && f.next(number):
		var n int
		*v, n = protowire.ConsumeBytes(f.data)
		f.skip(n)
	}
}

func (f *fields) text(number protowire.Number, v *string) {
	if f.reads {
		var b []byte
		f.bytes(number, &b)
		if f.shares {
			*v = unsafe.String(unsafe.SliceData(b), len(b))
		} else {
			*v = string(b)
		}
	} else if *v != "" {
		f.data = protowire.AppendString(protowire.AppendTag(f.data, number, protowire.BytesType), *v)
	}
}

// messages returns the values of a repeated field.
func (f *fields) messages(number protowire.Number) (all [][]byte) {
	for f.next(number) {
		v, n := protowire.ConsumeBytes(f.data)
		f.skip(n)
		all = append(all, v)
	}
	return all
}
