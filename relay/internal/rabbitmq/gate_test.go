package rabbitmq

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const testFrameSize = 128 << 10

// tape is a socket that reads from a reader, and records what is written.
type tape struct {
	net.Conn
	in  io.Reader
	out bytes.Buffer
}

func (s *tape) Read(p []byte) (int, error)  { return s.in.Read(p) }
func (s *tape) Write(p []byte) (int, error) { return s.out.Write(p) }
func (*tape) Close() error                  { return nil }

func sized(data []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(data))), data...)
}

func frameOf(kind byte, payload []byte) []byte {
	return slices.Concat([]byte{kind, 0, 1}, sized(payload), []byte{frameEnd})
}

func entryOf(name string, value ...[]byte) []byte {
	return slices.Concat(append([][]byte{{byte(len(name))}, []byte(name)}, value...)...)
}

// headerFrameOf has a content type before its table, and a delivery mode after it.
func headerFrameOf(size int, entries ...[]byte) []byte {
	return frameOf(headerFrame, slices.Concat(
		binary.BigEndian.AppendUint64([]byte{0, 60, 0, 0}, uint64(size)), []byte{0xb0, 0}, entryOf("text/plain"), sized(slices.Concat(entries...)), []byte{2}))
}

var methodBytes, heartbeatBytes = frameOf(1, []byte("method")), frameOf(heartbeatFrame, nil)

// framesOf returns a message whose body frames have at most chunk bytes, each followed by gap.
func framesOf(body []byte, chunk int, gap []byte) []byte {
	frames := slices.Concat(methodBytes, headerFrameOf(len(body)))
	for part := range slices.Chunk(body, chunk) {
		frames = append(append(frames, frameOf(bodyFrame, part)...), gap...)
	}
	return frames
}

func gateOn(in io.Reader, largest int64) *gate {
	g := newGate(&tape{in: in}, largest)
	g.setFrameSize(testFrameSize)
	return g
}

func requireNext(t *testing.T, in io.Reader, wanted []byte) {
	t.Helper()
	got := make([]byte, len(wanted))
	_, err := io.ReadFull(in, got)
	require.NoError(t, err)
	require.True(t, bytes.Equal(wanted, got))
}

func TestALargeBodyPassesFromTheGateToTheSplicerAtAnyBoundaries(t *testing.T) {
	small, large, empty := framesOf([]byte("small"), 2, heartbeatBytes), random(3*splicedFrame+1), framesOf(nil, 1, nil)
	for _, cut := range []func(io.Reader) io.Reader{iotest.OneByteReader, iotest.HalfReader} {
		for _, chunk := range []int{1, 7, 1000, len(large)} {
			g := gateOn(cut(bytes.NewReader(slices.Concat(small, framesOf(large, chunk, heartbeatBytes), framesOf(large, chunk, nil), small))), 5)
			requireNext(t, cut(g), slices.Concat(small, empty))
			require.NoError(t, g.admissionOf(1).flaw)
			require.ErrorContains(t, g.admissionOf(2).flaw, "wanted at most 5")

			out := new(tape)
			s := &splicer{Conn: out}
			s.splice(g.admissionOf(2).stream)
			for part := range slices.Chunk(slices.Concat(heartbeatBytes, empty, heartbeatBytes, small), chunk) {
				n, err := s.Write(part)
				require.NoError(t, err)
				require.Len(t, part, n)
			}
			require.True(t, bytes.Equal(slices.Concat(heartbeatBytes, framesOf(large, splicedFrame, nil), heartbeatBytes, small), out.out.Bytes()))

			require.EqualValues(t, 1, g.release(2), "the oldest unsettled message")
			requireNext(t, cut(g), slices.Concat(heartbeatBytes, empty))
			g.release(3) // with its body unread
			requireNext(t, cut(g), small)
		}
	}
}

func TestAnIncompleteBodyIsNotPublished(t *testing.T) {
	frames := framesOf(random(100), 50, nil)
	for _, end := range [][]byte{nil, methodBytes, frameOf(bodyFrame, random(51))} {
		g := gateOn(bytes.NewReader(slices.Concat(frames[:len(frames)-58], end)), 5)
		requireNext(t, g, framesOf(nil, 1, nil))
		out := new(tape)
		s := &splicer{Conn: out}
		s.splice(g.admissionOf(1).stream)
		_, err := s.Write(framesOf(nil, 1, nil))
		require.Error(t, err)
		assert.Equal(t, methodBytes, out.out.Bytes())
	}
}

func TestTheGateStopsAtItsBytes(t *testing.T) {
	message := framesOf(make([]byte, gateBytes/2), testFrameSize, nil)
	for name, c := range map[string]struct {
		then func(*gate)
		next []byte
		err  error
	}{
		"until a message is released": {func(g *gate) { g.release(1) }, message, nil},
		"until it drains":             {(*gate).drain, framesOf(nil, 1, nil), nil},
		"until it is closed":          {func(g *gate) { _ = g.Close() }, methodBytes, net.ErrClosed},
		"but not for ever":            {func(*gate) {}, methodBytes, errStopped},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := gateOn(io.MultiReader(bytes.NewReader(message), bytes.NewReader(message)), gateBytes)
				requireNext(t, g, message)
				go func() {
					<-g.stopped()
					assert.EqualValues(t, 1, g.unsettled())
					c.then(g)
				}()
				next, err := io.ReadAll(g)
				require.ErrorIs(t, err, c.err)
				assert.True(t, bytes.Equal(c.next, next))
			})
		})
	}
}

func TestAHeaderFrameIsMadeReadable(t *testing.T) {
	deep := func(depth int) []byte {
		value := []byte{'V'}
		for range depth {
			value = append([]byte{'A'}, sized(value)...)
		}
		return value
	}
	tenant, long := entryOf("tenant", []byte{'S'}, sized([]byte("acme"))), sized(bytes.Repeat([]byte{'V'}, mostElements+1))
	for name, c := range map[string]struct {
		sent, wanted []byte
		leftOut      string
	}{
		"as deep as allowed": {entryOf("a", deep(deepest)), entryOf("a", deep(deepest)), ""},
		"too deep":           {entryOf("a", deep(deepest+1)), entryOf("a", []byte{'x'}, deep(deepest + 1)[1:]), ""},
		"too long":           {entryOf("a", []byte{'A'}, long), entryOf("a", []byte{'x'}, long), ""},
		"an unknown type":    {entryOf("a", []byte{'F'}, sized(entryOf("b", []byte("?")))), entryOf("a", []byte{'x'}, sized(entryOf("b", []byte("?")))), ""},
		"the other long":     {entryOf("a", []byte("L12345678")), entryOf("a", []byte("l12345678")), ""},
		"too large":          {entryOf("a", []byte{'S'}, sized([]byte(strings.Repeat("x", testFrameSize)))), nil, `"a"`},
	} {
		in := bufio.NewReader(iotest.HalfReader(bytes.NewReader(slices.Concat(headerFrameOf(7, c.sent, tenant), methodBytes))))
		h, err := readHeader(in, testFrameSize)
		require.NoError(t, err, name)
		assert.Equal(t, header{headerFrameOf(7, c.wanted, tenant), c.leftOut}, h, name)
		requireNext(t, in, methodBytes)
	}
}

func TestADamagedHeaderFrameCausesNoPanic(t *testing.T) {
	frame := headerFrameOf(7, entryOf("a", []byte{'F'}, sized(entryOf("b", []byte{'A'}, sized([]byte("t1V"))))))
	for i := range frame {
		_, err := readHeader(bufio.NewReader(bytes.NewReader(frame[:i])), testFrameSize)
		require.Error(t, err)
		for _, b := range []byte{0, 1, 'l', 0xff} {
			damaged := slices.Clone(frame)
			damaged[i] = b
			if h, err := readHeader(bufio.NewReader(bytes.NewReader(damaged)), testFrameSize); err == nil {
				require.Len(t, h.frame, int(frameLength(h.frame)))
			}
		}
	}
}
