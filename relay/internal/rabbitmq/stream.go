package rabbitmq

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
)

// stream reads a body that is too large for memory from the frames of a consumer's socket.
type stream struct {
	in         *bufio.Reader
	size, left int64
	inFrame    int64 // unread bytes of the present frame's payload
	begun      atomic.Bool
}

func (s *stream) Read(p []byte) (n int, err error) {
	s.begun.Store(true)
	if s.left == 0 {
		return 0, io.EOF
	}
	for s.inFrame == 0 && err == nil {
		err = s.nextFrame()
	}
	if err == nil {
		n, err = s.in.Read(p[:min(int64(len(p)), s.inFrame)])
		s.inFrame, s.left = s.inFrame-int64(n), s.left-int64(n)
	}
	if err == nil && s.inFrame == 0 {
		_, err = s.in.Discard(1) // frameEnd
	}
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	return n, err
}

func (s *stream) nextFrame() error {
	frame, err := s.in.Peek(frameStart)
	if err != nil {
		return err
	}
	switch payload := frameLength(frame) - frameStart - 1; {
	case payload == 0 && (frame[0] == heartbeatFrame || frame[0] == bodyFrame):
		_, err = s.in.Discard(frameStart + 1)
	case frame[0] == bodyFrame && payload <= s.left:
		s.inFrame = payload
		_, err = s.in.Discard(frameStart)
	default:
		err = errors.New("the broker has interrupted the body of a message")
	}
	return err
}

// splicedFrame is the payload of the body frames that a splicer writes. Each broker accepts frames of 4,096 bytes.
const splicedFrame = 4096 - frameStart - 1

// splicer is the socket of a publisher. The library can publish only a body that is in memory. So it is given an empty
// one, and the splicer puts a stream in its place.
type splicer struct {
	net.Conn

	mu      sync.Mutex
	body    *stream // of the next message, or nil
	pending []byte  // the beginning of a frame
}

// splice sets the body of the next message that the library writes.
func (s *splicer) splice(body *stream) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.body = body
}

func (s *splicer) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.body == nil {
		return s.Conn.Write(p)
	}
	s.pending = append(s.pending, p...)
	for len(s.pending) >= frameStart && int64(len(s.pending)) >= frameLength(s.pending) {
		frame := s.pending[:frameLength(s.pending)]
		if s.pending = s.pending[len(frame):]; frame[0] == headerFrame {
			return len(p), s.writeContent(frame)
		}
		if _, err := s.Conn.Write(frame); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

func (s *splicer) writeContent(header []byte) error {
	body, following := s.body, s.pending // a heartbeat can follow
	s.body, s.pending = nil, nil
	setBodySize(header, body.size)
	out := bufio.NewWriterSize(s.Conn, 64<<10)
	_, err := out.Write(header)
	frame := make([]byte, frameStart+splicedFrame+1)
	frame[0], frame[1], frame[2] = bodyFrame, header[1], header[2]
	for left := body.size; left > 0 && err == nil; left -= splicedFrame {
		n := min(left, splicedFrame)
		binary.BigEndian.PutUint32(frame[3:], uint32(n))
		frame[frameStart+n] = frameEnd
		if _, err = io.ReadFull(body, frame[frameStart:frameStart+n]); err == nil {
			_, err = out.Write(frame[:frameStart+n+1])
		}
	}
	if err != nil {
		return err
	}
	_, _ = out.Write(following) // Flush returns its error
	return out.Flush()
}
