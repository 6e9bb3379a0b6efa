package stall

import (
	"net"
	"time"

	"github.com/workpull/operator/internal/goaktcompat"
)

// TCP is a connection of GoAkt, which may have TLS and compression. Its progress is known only on Linux.
type TCP struct{ net.Conn }

// Progress implements Connection. A write is no measure: it returns when the kernel has taken megabytes.
func (c TCP) Progress() uint64 { return c.info().acknowledged }

// RoundTrip returns the shortest one that the kernel has measured, or 0. A busy process does not lengthen it.
func (c TCP) RoundTrip() time.Duration { return c.info().roundTrip }

// info is zero if it is unknown.
type info struct {
	acknowledged uint64 // bytes
	roundTrip    time.Duration
}

func (c TCP) info() info {
	if tcp := goaktcompat.TCPConn(c.Conn); tcp != nil {
		return infoOf(tcp)
	}
	return info{}
}

// Interrupt implements Connection.
func (c TCP) Interrupt() { _ = c.SetDeadline(time.Now()) } // it fails only if the connection is closed
