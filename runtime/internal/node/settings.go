package node

import (
	"fmt"
	"log/slog"
	"net/netip"
	"strings"

	"github.com/workpull/operator/internal/podenv"
)

// Environment variables that the operator does not set.
const (
	// Seeds lists gossip addresses (host:port) of members to join outside
	// Kubernetes.
	Seeds = "WORKPULL_SEEDS"
	// ProducerPort is the remoting port of the producer; 0 means the same as
	// the worker's own.
	ProducerPort = "WORKPULL_PRODUCER_PORT"
	// ListenIP restricts the intake, the control service and the health port to one address.
	ListenIP = "WORKPULL_LISTEN_IP"
	// LogLevel is debug, info, warn or error.
	LogLevel = "WORKPULL_LOG_LEVEL"
)

// Settings of a process in a pod, shared by all roles. The tags are read by
// Parse; a role embeds Settings in its own struct.
//
// docs/reference/environment.md is generated from the tags. The tag from is only
// for that page. It says where the operator gets the value: a field of the
// manifest, "pod" for the downward API, or "operator" for a value of its own.
type Settings struct {
	Producer string `env:"WORKPULL_PRODUCER" required:"true" want:"the name of a Producer in this environment variable. The operator sets it in pods, and 'kubectl workpull dev' sets it on your machine, for a Go worker with --handler go or in a pool without a handler" from:"pod" usage:"name of the Producer, and of its endpoint in the actor system"`
	System   string `env:"WORKPULL_SYSTEM" from:"operator" usage:"name of the GoAkt actor system; if unset, workpull-<namespace>-<producer>"`

	PodName      string   `env:"WORKPULL_POD_NAME" from:"pod" usage:"name of this pod"`
	PodNamespace string   `env:"WORKPULL_POD_NAMESPACE" envDefault:"default" from:"pod" usage:"namespace of this pod"`
	PodUID       string   `env:"WORKPULL_POD_UID" from:"pod" usage:"UID of this pod; with a random suffix, it identifies a worker process"`
	PodIP        string   `env:"WORKPULL_POD_IP" envDefault:"127.0.0.1" want:"an IP address of this machine" from:"pod" usage:"IPv4 address that the actor system listens on and advertises"`
	PodIPs       []string `env:"WORKPULL_POD_IPS" from:"pod" usage:"all IP addresses of this pod, separated by commas; if WORKPULL_POD_IP is an IPv6 address, the IPv4 address among them replaces it"`
	NodeName     string   `env:"WORKPULL_NODE_NAME" from:"pod" usage:"name of the Kubernetes node"`

	RemotingPort int `env:"WORKPULL_REMOTING_PORT" envDefault:"9000" min:"1" max:"65535" from:"operator" usage:"port for messages between the producer and its workers (GoAkt remoting)"`
	GossipPort   int `env:"WORKPULL_GOSSIP_PORT" envDefault:"9001" min:"1" max:"65535" from:"operator" usage:"port for the GoAkt cluster's gossip, TCP and UDP; Attached workers do not use it"`
	PeersPort    int `env:"WORKPULL_PEERS_PORT" envDefault:"9002" min:"1" max:"65535" from:"operator" usage:"port for the GoAkt cluster's registry; Attached workers do not use it"`
	LinkPort     int `env:"WORKPULL_LINK_PORT" envDefault:"9003" min:"1" max:"65535" from:"operator" usage:"port of the producer to which every worker keeps a connection open"`
	HealthPort   int `env:"WORKPULL_HEALTH_PORT" envDefault:"8081" min:"0" max:"65535" from:"operator" usage:"port for probes and metrics; 0 picks a free port"`

	TLSDir string `env:"WORKPULL_TLS_DIR" from:"operator" usage:"folder with identity.pem and ca.pem, which turn on mutual TLS between the producer and its workers; set for spec.security.transport MutualTLS"`

	ListenIP string   `env:"WORKPULL_LISTEN_IP" want:"an IP address of this machine" usage:"IP address that the intake, the control service and the health port listen on; if unset, all addresses"`
	Seeds    []string `env:"WORKPULL_SEEDS" usage:"gossip addresses (IP:port, separated by commas) of cluster members to join; used only outside Kubernetes"`
	LogLevel string   `env:"WORKPULL_LOG_LEVEL" envDefault:"info" oneof:"debug,info,warn,error" usage:"lowest level that is logged"`
}

// Complete sets derived values and checks the rules that tags cannot
// express.
func (s *Settings) Complete() error {
	if _, err := netip.ParseAddr(s.PodIP); err != nil {
		return refuse(podenv.PodIP, s.PodIP, "an IP address of this machine")
	}
	if err := s.chooseIP(); err != nil {
		return err
	}
	if _, err := netip.ParseAddr(s.ListenIP); err != nil && s.ListenIP != "" {
		return refuse(ListenIP, s.ListenIP, "an IP address of this machine")
	}
	for _, seed := range s.Seeds {
		address, err := netip.ParseAddrPort(seed)
		if err != nil {
			return refuse(Seeds, seed, "addresses such as 10.0.0.7:9001, separated by commas")
		}
		if !address.Addr().Unmap().Is4() {
			return refuse(Seeds, seed, "IPv4 addresses, because Workpull does not support IPv6")
		}
	}
	if s.System == "" {
		s.System = SystemName(s.PodNamespace, s.Producer)
	}
	if s.System != allowed(s.System) {
		return refuse(podenv.System, s.System, "letters, digits, - and _, with a letter or digit first")
	}
	return nil
}

// Level returns LogLevel as a slog.Level.
func (s *Settings) Level() slog.Level {
	var level slog.Level
	if err := level.UnmarshalText([]byte(s.LogLevel)); err != nil {
		return slog.LevelInfo // Parse has refused anything else
	}
	return level
}

// Endpoint is the name of the producer endpoint in the actor system: the
// Producer's name, as far as GoAkt allows its characters.
func (s *Settings) Endpoint() string { return allowed(s.Producer) }

// SystemName is the name of the actor system of a producer: what GoAkt allows
// in a name, each other character turned into "-".
func SystemName(namespace, producer string) string {
	return allowed(fmt.Sprintf("workpull-%s-%s", namespace, producer))
}

func allowed(name string) string {
	name = strings.Map(func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z', r >= '0' && r <= '9', r == '-', r == '_':
			return r
		}
		return '-'
	}, name)
	return strings.TrimLeft(name, "-_")
}
