//go:build !linux

package stall

import "net"

func infoOf(*net.TCPConn) info { return info{} }
