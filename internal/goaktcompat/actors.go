package goaktcompat

import "github.com/tochemey/goakt/v3/actor"

// DeathWatch returns the actor that removes stopped actors from a system's tree, or nil if it is not found.
func DeathWatch(system actor.ActorSystem) *actor.PID {
	pid, _ := follow(system, "deathWatch").(*actor.PID)
	return pid
}
