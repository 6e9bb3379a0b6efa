package goaktcompat

import (
	"bytes"
	"encoding/binary"
)

// FrameLengthBytes is the size of the length with which each request to the remoting server begins.
const FrameLengthBytes = 4

// FrameLength returns the size of a request, which includes the length itself, and whether GoAkt allows that size.
func FrameLength(length [FrameLengthBytes]byte) (size int, valid bool) {
	n := binary.BigEndian.Uint32(length[:])
	return int(n), n >= 8 && n <= 16<<20
}

// FrameSender returns the host and port of the first actor address in the beginning of a request, or "". In a request
// that delivers messages, that is the sender of the first one.
func FrameSender(head []byte) string {
	_, address, _ := bytes.Cut(head, []byte("goakt://"))
	_, address, _ = bytes.Cut(address, []byte("@"))
	if host, _, found := bytes.Cut(address, []byte("/")); found {
		return string(host)
	}
	return ""
}
