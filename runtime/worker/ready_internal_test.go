package worker

import (
	"context"
	"errors"
	"fmt"
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
)

func TestLinkErrorsNameTheRemedy(t *testing.T) {
	s := &Settings{ProducerPort: 9000}
	s.LinkPort = 9003
	dropped := &net.OpError{Op: "dial", Net: "tcp", Addr: &net.TCPAddr{IP: net.IPv4(10, 0, 0, 7), Port: 9003}, Err: errors.New("i/o timeout")}
	for want, err := range map[string]error{
		"DNS has no IPv4 address for jobs; if the producer runs, check the pod's dnsPolicy": &net.DNSError{Name: "jobs", IsNotFound: true},
		"DNS does not answer for jobs; allow port 53 in your NetworkPolicy, or check the cluster's DNS": &net.DNSError{
			Name: "jobs", IsTimeout: true, UnwrapErr: context.DeadlineExceeded},
		"dial tcp 10.0.0.7:9003: i/o timeout; if the producer runs, allow ports 9000 and 9003 from the worker to the producer in your NetworkPolicy or firewall": dropped,
		"find the producer: another producer": errors.New("another producer"),
	} {
		require.Equal(t, want, explainLink(fmt.Errorf("find the producer: %w", err), s))
	}
}

// A member has no link until it has joined, and it finds the cluster through the API server.
func TestMemberThatHasNotJoinedNamesTheAPIServer(t *testing.T) {
	p := &process{settings: &Settings{Membership: podenv.MembershipMember, Concurrency: 1}}
	p.gate = newGate(p, nil)
	require.ErrorContains(t, p.ready(t.Context()), "allow it to reach the API server")
}
