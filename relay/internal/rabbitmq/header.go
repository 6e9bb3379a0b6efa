package rabbitmq

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
)

const (
	// copyRoom is the part of a frame that a message's headers must leave free: for its other properties,
	// and for the reason, the exchange and the routing key that its copy gains.
	copyRoom = 4096
	// copyHeaders is the number of headers that a copy can gain, from the relay and from its queue.
	copyHeaders = 8
	// The library ends its connection at a table or an array that is nested deeper, or has more elements.
	deepest, mostElements = 32, 8192

	// The flags of a header frame say which properties follow, in this order.
	hasContentType, hasContentEncoding, hasHeaders = 1 << 15, 1 << 14, 1 << 13
)

// fixedSizes has the number of bytes for each type of value whose size is not stated.
var fixedSizes = map[byte]int{'V': 0, 't': 1, 'b': 1, 'B': 1, 's': 2, 'u': 2, 'I': 4, 'i': 4, 'f': 4, 'D': 5, 'l': 8, 'L': 8, 'd': 8, 'T': 8}

var errHeader = errors.New("the broker has sent a message with invalid properties")

// header is a header frame that the library can read, and that the broker accepts for a copy. RabbitMQ also delivers
// frames that fail one of these tests. Unchanged, such a frame would end the connection at each delivery.
type header struct {
	frame   []byte
	leftOut string // the name of the first header that the frame lacks, in quotes
}

// readHeader reads a header frame of any size. It leaves out the headers that do not fit into frameSize.
func readHeader(in *bufio.Reader, frameSize int) (h header, _ error) {
	start, err := in.Peek(frameStart)
	if err != nil {
		return h, err
	}
	r := &fieldReader{in: in, left: int(frameLength(start))}
	r.out = make([]byte, 0, min(r.left, frameSize))
	r.take(sizeEnd)
	flags := r.number(2)
	for _, flag := range []int{hasContentType, hasContentEncoding} {
		if flags&flag != 0 {
			r.take(r.number(1))
		}
	}
	if flags&hasHeaders != 0 {
		h.leftOut = r.table(max(frameSize-copyRoom, copyRoom/2))
	}
	if r.left > copyRoom {
		return h, errHeader
	}
	if r.take(r.left); r.err == nil {
		binary.BigEndian.PutUint32(r.out[3:], uint32(len(r.out)-frameStart-1))
	}
	h.frame = r.out
	return h, r.err
}

func (h header) flaw() error {
	if h.leftOut == "" {
		return nil
	}
	return fmt.Errorf("the headers are too large or too many; the copy lacks %s and any other that did not fit", h.leftOut)
}

// fieldReader copies the fields of one frame. After an error it does nothing.
type fieldReader struct {
	in   *bufio.Reader
	left int // unread bytes of the frame
	out  []byte
	err  error
}

// advance reports whether n more bytes can be read.
func (r *fieldReader) advance(n int) bool {
	if r.left -= n; r.left < 0 && r.err == nil {
		r.err = errHeader
	}
	return r.err == nil
}

// take copies n bytes, and returns them.
func (r *fieldReader) take(n int) []byte {
	if !r.advance(n) {
		return nil
	}
	r.out = slices.Grow(r.out, n)[:len(r.out)+n]
	_, r.err = io.ReadFull(r.in, r.out[len(r.out)-n:])
	return r.out[len(r.out)-n:]
}

// number copies an unsigned integer of n bytes, and returns it.
func (r *fieldReader) number(n int) (value int) {
	for _, b := range r.take(n) {
		value = value<<8 | int(b)
	}
	return value
}

// table copies a message's headers, as far as they fit into room bytes. It returns the quoted name of the first other one.
func (r *fieldReader) table(room int) (leftOut string) {
	size := r.number(4)
	begin, after := len(r.out), r.left-size
	for count := 0; r.left > after && r.err == nil; {
		entry := len(r.out)
		name := r.take(r.number(1))
		at := len(r.out)
		size, fixed := fixedSizes[byte(r.number(1))]
		if !fixed {
			size = r.number(4)
		}
		if len(r.out)+size-begin <= room && count < mostElements-copyHeaders {
			if r.take(size); r.err == nil && mend(r.out[at:], 0) < 0 {
				r.out[at] = 'x' // bytes, which have the same layout
			}
			count++
			continue
		}
		if leftOut == "" {
			leftOut = fmt.Sprintf("%.64q", name)
		}
		if r.out = r.out[:entry]; r.advance(size) {
			_, r.err = r.in.Discard(size)
		}
	}
	if r.err == nil {
		binary.BigEndian.PutUint32(r.out[begin-4:], uint32(len(r.out)-begin))
	}
	return leftOut
}

// mend returns the length of the value at the beginning of b, or -1 if the library cannot read it.
// It changes the specification's tag for a 64-bit integer, L, into the one that the library knows.
func mend(b []byte, depth int) int {
	if len(b) == 0 {
		return -1
	}
	if b[0] == 'L' {
		b[0] = 'l'
	}
	if size, fixed := fixedSizes[b[0]]; fixed && size < len(b) {
		return 1 + size
	}
	if len(b) < 5 || int(binary.BigEndian.Uint32(b[1:])) > len(b)-5 {
		return -1
	}
	content := b[5:][:binary.BigEndian.Uint32(b[1:])]
	if b[0] == 'S' || b[0] == 'x' || (b[0] == 'A' || b[0] == 'F') && depth < deepest && mendAll(content, b[0] == 'F', depth+1) {
		return 5 + len(content)
	}
	return -1
}

// mendAll reports whether the library can read the elements of an array, or the named ones of a table.
func mendAll(b []byte, named bool, depth int) bool {
	for range mostElements {
		if len(b) == 0 {
			break
		}
		if named {
			b = b[min(1+int(b[0]), len(b)):]
		}
		length := mend(b, depth)
		if length < 0 {
			return false
		}
		b = b[length:]
	}
	return len(b) == 0
}
