package node

import (
	"context"
	"io"
	"log/slog"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/workpull/operator/runtime/internal/node"
	"github.com/workpull/operator/workpull"
)

// Settings are shared by producers and workers. [node.Settings] lists the fields.
type Settings = node.Settings

// SettingError refuses a setting. [node.SettingError] lists the fields.
type SettingError = node.SettingError

type (
	// Health is [node.Health].
	Health = node.Health
	// Hello is [node.Hello].
	Hello = node.Hello
	// Link is [node.Link].
	Link = node.Link
	// LinkOptions is [node.LinkOptions].
	LinkOptions = node.LinkOptions
	// LinkServer is [node.LinkServer].
	LinkServer = node.LinkServer
	// Node is [node.Node].
	Node = node.Node
	// Options is [node.Options].
	Options = node.Options
	// Peer is [node.Peer].
	Peer = node.Peer
	// Role is [node.Role].
	Role = node.Role
	// Setting is [node.Setting].
	Setting = node.Setting
	// TLS is [node.TLS].
	TLS = node.TLS
)

// Roles of a node.
const (
	Worker   = node.Worker
	Producer = node.Producer
)

// Environment variables that the operator does not set.
const (
	Seeds        = node.Seeds
	ProducerPort = node.ProducerPort
	ListenIP     = node.ListenIP
	LogLevel     = node.LogLevel
)

// PIDHeader has the process ID in the answer to a readiness probe.
const PIDHeader = node.PIDHeader

// Describe calls [node.Describe].
func Describe(settings any) []Setting { return node.Describe(settings) }

// ExitCode calls [node.ExitCode].
func ExitCode(err error) int { return node.ExitCode(err) }

// ExplainPort calls [node.ExplainPort].
func ExplainPort(err error) error { return node.ExplainPort(err) }

// FlagName calls [node.FlagName].
func FlagName(variable string) string { return node.FlagName(variable) }

// IPv4 calls [node.IPv4].
func IPv4(addresses ...string) []string { return node.IPv4(addresses...) }

// LeaveReason calls [node.LeaveReason].
func LeaveReason(err error) { node.LeaveReason(err) }

// LoadTLS calls [node.LoadTLS].
func LoadTLS(s *Settings, logger *slog.Logger) (*TLS, error) { return node.LoadTLS(s, logger) }

// NewLogger calls [node.NewLogger].
func NewLogger(w io.Writer, level slog.Level) *slog.Logger { return node.NewLogger(w, level) }

// NewRegistry calls [node.NewRegistry].
func NewRegistry() *prometheus.Registry { return node.NewRegistry() }

// Parse calls [node.Parse].
func Parse(settings any, environment map[string]string) error {
	return node.Parse(settings, environment)
}

// ServeHealth calls [node.ServeHealth].
func ServeHealth(s *Settings, registry *prometheus.Registry, ready func(context.Context) error, logger *slog.Logger) (*Health, error) {
	return node.ServeHealth(s, registry, ready, logger)
}

// ServeLinks calls [node.ServeLinks].
func ServeLinks(address string, o LinkOptions) (*LinkServer, error) {
	return node.ServeLinks(address, o)
}

// SpawnOptions calls [node.SpawnOptions].
func SpawnOptions() []workpull.SpawnOption { return node.SpawnOptions() }

// Start calls [node.Start].
func Start(ctx context.Context, s *Settings, o Options) (*Node, error) { return node.Start(ctx, s, o) }

// SystemName calls [node.SystemName].
func SystemName(namespace, producer string) string { return node.SystemName(namespace, producer) }

// WithoutFlag calls [node.WithoutFlag].
func WithoutFlag(err error) error { return node.WithoutFlag(err) }
