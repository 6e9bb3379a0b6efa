package mototest

import (
	"context"
	"io"
	"net"
	"sync"
)

// proxy forwards TCP connections until it is closed.
type proxy struct {
	address net.Addr
	cancel  context.CancelFunc
	running sync.WaitGroup
}

func startProxy(address, target string) (*proxy, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	p := &proxy{address: listener.Addr(), cancel: cancel}
	p.running.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			p.running.Go(func() { forward(ctx, client, target) })
		}
	})
	return p, nil
}

// forward copies in both directions until one side or the context ends.
func forward(ctx context.Context, client net.Conn, target string) {
	defer client.Close()
	server, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	defer server.Close()
	ctx, end := context.WithCancel(ctx)
	defer end()
	pipe := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // each error ends the connection
		end()
	}
	go pipe(server, client)
	go pipe(client, server)
	<-ctx.Done()
}

// close returns when the port and all connections are closed.
func (p *proxy) close() {
	p.cancel()
	p.running.Wait()
}
