package rabbittest

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAServerKeepsItsSettingsAndQueuesOverAStopAndAKill(t *testing.T) {
	for _, version := range []Version{V3, V4} {
		t.Run(string(version), func(t *testing.T) {
			s := New(t, version, Options{Settings: []string{"heartbeat = 17"}, Plugins: []string{"rabbitmq_random_exchange"}})
			host := s.VirtualHost(t)
			for _, kind := range []string{"classic", "quorum"} {
				s.Eval(t, fmt.Sprintf(`{new, _} = rabbit_amqqueue:declare(rabbit_misc:r(<<%q>>, queue, <<%[2]q>>), true, false,
					[{<<"x-queue-type">>, longstr, <<%[2]q>>}], none, <<"test">>), ok`, host.Name, kind))
			}
			s.Stop(t)
			s.Start(t)
			s.Kill(t)
			s.Start(t)
			require.Contains(t, s.Ctl(t, "list_vhosts"), host.Name)
			require.Equal(t, "{ok, 17}", s.Eval(t, "application:get_env(rabbit, heartbeat)"))
			require.Contains(t, s.Eval(t, "rabbit_plugins:active()"), "rabbitmq_random_exchange")
			require.Zero(t, host.Messages(t, "classic"))
			require.Zero(t, host.Messages(t, "quorum"))
		})
	}
}
