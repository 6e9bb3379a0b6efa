package model

import (
	"runtime"
	_ "unsafe" // for go:linkname

	"google.golang.org/protobuf/proto"
)

//go:linkname pooledResponses github.com/tochemey/goakt/v3/actor.responseCh
var pooledResponses chan chan proto.Message

// emptyPools removes the channels and timers that GoAkt keeps for reuse. Those of one virtual time are fatal in the next.
func emptyPools() {
	for len(pooledResponses) > 0 {
		<-pooledResponses
	}
	runtime.GC() // a sync.Pool outlasts one collection
	runtime.GC()
}
