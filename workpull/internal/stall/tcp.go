package stall

import (
	"crypto/tls"
	"net"
	"time"

	"github.com/workpull/operator/internal/hidden"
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
	var inner any = c.Conn
	for {
		switch layer := inner.(type) {
		case nil:
			return info{}
		case *net.TCPConn:
			return infoOf(layer)
		case *tls.Conn:
			inner = layer.NetConn()
		default:
			inner = hidden.Field(layer, "raw")
		}
	}
}

// Interrupt implements Connection.
func (c TCP) Interrupt() { _ = c.SetDeadline(time.Now()) } // it fails only if the connection is closed
