// Package node reads pods with client-go. It also exports the parts of runtime/internal/node that
// programs in pods share: settings, the actor system, links and the health server.
//
// This package is the operator's own, and is not meant for other programs.
// They need only [Settings] and [SettingError], which the packages worker and producer use.
package node
