package node

import (
	"bufio"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// recordedPeer is a connection whose other end has already said everything.
type recordedPeer struct {
	net.Conn
	says  *strings.Reader
	hears strings.Builder
}

func (p *recordedPeer) Read(b []byte) (int, error)  { return p.says.Read(b) }
func (p *recordedPeer) Write(b []byte) (int, error) { return p.hears.Write(b) }
func (*recordedPeer) SetDeadline(time.Time) error   { return nil }

// FuzzLink gives the same bytes to both ends of a link.
func FuzzLink(f *testing.F) {
	f.Add(`{"system":"ours","port":1,"process":"a/b","askDeleted":true}` + "\n")
	f.Add(`{"system":"other"}` + "\n")
	f.Add("ok\n" + strings.Repeat(`{"deleted":true}`+"\n", 2))
	f.Add(strings.Repeat(" ", greetBytes) + `{"system":"ours"}` + "\n")
	f.Fuzz(func(t *testing.T, text string) {
		peer, server := &recordedPeer{says: strings.NewReader(text)}, LinkServer{options: LinkOptions{System: "ours"}}
		hello, err := server.greet(peer)
		require.Equal(t, err == nil, peer.hears.String() == "ok\n")
		require.True(t, err != nil || hello.System == "ours")
		require.LessOrEqual(t, len(text)-peer.says.Len(), greetBytes)

		deletions := 0
		link, answers := Link{Deleted: func() { deletions++ }}, bufio.NewReaderSize(strings.NewReader(text), greetBytes)
		other, err := link.greet(peer, answers)
		require.Equal(t, strings.HasPrefix(text, "ok\n"), err == nil && other == "")
		require.NoError(t, link.attend(answers))
		require.LessOrEqual(t, deletions, 1)
	})
}
