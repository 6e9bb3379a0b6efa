package node

import "github.com/workpull/operator/internal/goaktcompat"

// wrappingLog is GoAkt's logger. It wraps the connections of the remoting server, for which GoAkt has no option.
type wrappingLog struct {
	bridge
	options *Options
	members *membership // has the actor system
}

// Infof adds the wrappers before the server's first connection.
func (l wrappingLog) Infof(format string, args ...any) {
	if format == goaktcompat.ListeningFormat {
		if l.options.TLS != nil {
			goaktcompat.WrapAcceptedConns(l.members.system, remotingHandshake{l.options.TLS})
		}
		if l.options.Arrivals != nil && !goaktcompat.WrapAcceptedConns(l.members.system, l.options.Arrivals) {
			l.options.Logger.Warn("with this version of GoAkt, the memory of arriving results has no bound")
		}
	}
	l.bridge.Infof(format, args...)
}
