package rabbitmq

import "encoding/binary"

// An AMQP frame has a type, a channel and the length of its payload, then the payload, and then the byte frameEnd.
// A message is a method frame, a header frame, and as many body frames as the size in its header needs.
const (
	headerFrame, bodyFrame, heartbeatFrame = 2, 3, 8

	frameStart = 7 // bytes before the payload
	frameEnd   = 0xce

	// The size of a message's body is at these places of its header frame.
	sizeStart, sizeEnd = frameStart + 4, frameStart + 12
)

// frameLength returns the length of a whole frame from its first frameStart bytes.
func frameLength(frame []byte) int64 {
	return frameStart + int64(binary.BigEndian.Uint32(frame[3:])) + 1
}

func bodySize(header []byte) int64 {
	return int64(binary.BigEndian.Uint64(header[sizeStart:]) &^ (1 << 63))
}

func setBodySize(header []byte, size int64) {
	binary.BigEndian.PutUint64(header[sizeStart:], uint64(size))
}
