package node_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/internal/node"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

func TestAPodUsesItsIPv4Address(t *testing.T) {
	for _, c := range []struct{ name, ip, ips, want string }{
		{"IPv4 only", "10.0.0.1", "10.0.0.1", "10.0.0.1"},
		{"IPv4 first", "10.0.0.1", "10.0.0.1,fd00::1", "10.0.0.1"},
		{"IPv6 first", "fd00::1", "fd00::1,10.0.0.1", "10.0.0.1"},
		{"an operator that lists no addresses", "10.0.0.1", "", "10.0.0.1"},
		{"a flag names another address", "10.0.0.2", "10.0.0.1", "10.0.0.2"},
		{"IPv4 written as IPv6", "::ffff:10.0.0.1", "", "10.0.0.1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := new(producer.Settings)
			require.NoError(t, node.Parse(s, map[string]string{podenv.Producer: "thumbs", podenv.PodIP: c.ip, podenv.PodIPs: c.ips}))
			require.Equal(t, c.want, s.PodIP)
		})
	}
}

func TestIPv6AloneIsRefused(t *testing.T) {
	const long = "2001:db8:1234:5678:9abc:def0:1234:5678"
	for _, c := range []struct {
		name string
		set  map[string]string
		want string
	}{
		{"the pod has no other address", map[string]string{podenv.PodIP: long, podenv.PodIPs: long},
			"setting WORKPULL_POD_IP (--pod-ip) cannot be used: the pod has no IPv4 address, and Workpull does not support IPv6. " +
				"Use an IPv4 or dual-stack cluster. The address is " + long},
		{"no addresses are listed", map[string]string{podenv.PodIP: "::1"},
			"setting WORKPULL_POD_IP (--pod-ip) cannot be used: Workpull does not support IPv6. Use an IPv4 address. " +
				"In a dual-stack cluster, upgrade the operator and then replace this pod, which gets WORKPULL_POD_IPS. The address is ::1"},
		{"a seed", map[string]string{node.Seeds: "[::1]:9001"},
			`setting WORKPULL_SEEDS (--seeds) is "[::1]:9001": want IPv4 addresses, because Workpull does not support IPv6`},
		{"the producer", map[string]string{podenv.ProducerHost: "::1"},
			`setting WORKPULL_PRODUCER_HOST (--producer-host) is "::1": want a DNS name or an IPv4 address, because Workpull does not support IPv6`},
		{"the producer in brackets", map[string]string{podenv.ProducerHost: "[::1]"},
			`setting WORKPULL_PRODUCER_HOST (--producer-host) is "[::1]": want a DNS name or an IPv4 address, because Workpull does not support IPv6`},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.set[podenv.Producer] = "thumbs"
			if c.set[podenv.ProducerHost] == "" {
				c.set[podenv.ProducerHost] = "thumbs"
			}
			err := node.Parse(new(worker.Settings), c.set)
			require.EqualError(t, err, c.want)
			require.Equal(t, 2, node.ExitCode(err))
		})
	}
}
