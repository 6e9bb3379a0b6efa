package worker

import (
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/internal/node"
)

// Settings of a worker's process. Run reads them from the environment.
// The embedded type is [github.com/workpull/operator/runtime/node.Settings].
type Settings struct {
	node.Settings

	Pool              string        `env:"WORKPULL_POOL" from:"pod" usage:"name of the WorkerPool"`
	Revision          string        `env:"WORKPULL_REVISION" from:"pod" usage:"revision of the pool's template, for the history of finished jobs"`
	Membership        string        `env:"WORKPULL_MEMBERSHIP" envDefault:"Attached" oneof:"Attached,Member" from:"spec.worker.membership" usage:"whether the worker only connects to the producer, or joins its GoAkt cluster"`
	ProducerHost      string        `env:"WORKPULL_PRODUCER_HOST" want:"a DNS name or an address of the producer" from:"operator" usage:"DNS name or IPv4 address of the producer's pods; required for Attached workers"`
	ProducerPort      int           `env:"WORKPULL_PRODUCER_PORT" envDefault:"0" min:"0" max:"65535" usage:"remoting port of the producer; 0 means the same as WORKPULL_REMOTING_PORT"`
	Concurrency       int           `env:"WORKPULL_CONCURRENCY" envDefault:"1" min:"1" max:"2000" from:"spec.worker.concurrency" usage:"number of jobs that this process runs at once (its slots)"`
	FlowControlWindow int           `env:"WORKPULL_FLOW_CONTROL_WINDOW" envDefault:"50" min:"1" max:"10000" from:"spec.worker.flowControlWindow" usage:"maximum number of jobs that are dispatched to one slot, including the running job"`
	Weight            int           `env:"WORKPULL_WEIGHT" envDefault:"0" min:"0" max:"1000" from:"spec.weight" usage:"priority of the worker; workers with a greater weight get jobs first"`
	DrainTimeout      time.Duration `env:"WORKPULL_DRAIN_TIMEOUT" envDefault:"30s" min:"0s" max:"24h" from:"spec.drain.timeout" usage:"how long running jobs may continue after SIGTERM"`
}

// Complete sets derived values and checks the settings that depend on each other.
func (s *Settings) Complete() error {
	if err := s.Settings.Complete(); err != nil {
		return err
	}
	if s.Membership == podenv.MembershipAttached && s.ProducerHost == "" {
		return &node.SettingError{Setting: podenv.ProducerHost, Want: "a DNS name or an address of the producer"}
	}
	if ip, err := netip.ParseAddr(strings.Trim(s.ProducerHost, "[]")); err == nil && !ip.Unmap().Is4() {
		return &node.SettingError{Setting: podenv.ProducerHost, Value: s.ProducerHost, Want: "a DNS name or an IPv4 address, because Workpull does not support IPv6"}
	}
	if s.ProducerPort == 0 {
		s.ProducerPort = s.RemotingPort
	}
	return nil
}

// otherProducer returns the error for a producer at host that belongs to another
// actor system than this worker. It names the setting that makes the systems differ.
func (s *Settings) otherProducer(host, system string) error {
	wanted, reached, setting := s.System, system, podenv.System
	if s.System == node.SystemName(s.PodNamespace, s.Producer) { // derived from two other settings
		if name, ok := strings.CutPrefix(system, node.SystemName(s.PodNamespace, "")); ok {
			wanted, reached, setting = s.Producer, name, podenv.Producer
		} else if strings.HasSuffix(system, "-"+s.Endpoint()) {
			setting = podenv.PodNamespace
		}
	}
	return fmt.Errorf("this worker wants producer %q, but the producer at %s is %q: change %s, or %s and the ports if the address is wrong",
		wanted, net.JoinHostPort(host, strconv.Itoa(s.LinkPort)), reached, setting, podenv.ProducerHost)
}
