package stall

import (
	"net"
	"time"

	"golang.org/x/sys/unix"
)

func infoOf(c *net.TCPConn) (known info) {
	if raw, err := c.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) {
			if i, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
				known = info{i.Bytes_acked, time.Duration(i.Min_rtt) * time.Microsecond}
			}
		})
	}
	return known
}
