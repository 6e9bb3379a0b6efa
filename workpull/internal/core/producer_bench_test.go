package core

import (
	"strconv"
	"testing"
	"time"
)

// BenchmarkOneJob measures all that the producer controller does for a job, with a queue and 64 workers.
func BenchmarkOneJob(b *testing.B) {
	p, err := NewProducer(ProducerConfig{Name: "jobs", Actor: self, RetryInterval: time.Second, StoreAhead: 100, Packed: true, Durable: true, Complete: true})
	if err != nil {
		b.Fatal(err)
	}
	p.Start(0, session1, &LoadedQueue{Epoch: 1})
	for id := uint64(1); id <= 64; id++ {
		peer := strconv.FormatUint(id, 10)
		p.Verified(0, Peer(peer), Registration{Identity: peer, Host: strconv.FormatUint(id/8, 10)}, true, id)
		p.Control(0, Peer(peer), &Control{Session: session1, Binding: id, Number: 1, Kind: Request, RequestedUpTo: 10})
	}
	var now time.Duration
	var outcomes []StoreOutcome
	payload, control := Payload{TypeURL: "job", Value: make([]byte, 100)}, &Control{}
	b.ReportAllocs()
	for sequence := uint64(0); p.Totals().Confirmed < uint64(b.N); now += time.Microsecond {
		for _, e := range p.Take() {
			switch e.Kind {
			case RequestNext:
				p.Produced(now, self, session1, e.Token, strconv.FormatUint(e.Token, 10), payload, nil)
			case Commit:
				outcomes = outcomes[:0]
				for range e.Operation.Stores {
					sequence++
					outcomes = append(outcomes, StoreOutcome{Sequence: sequence})
				}
				p.Committed(now, session1, e.Operation.Number, outcomes, nil, 0)
			case Stored:
				p.StoredAck(now, self, session1, e.Token)
			case Dispatch:
				*control = Control{Session: session1, Binding: e.Binding, Number: e.Sequence + 1, Kind: Request, Confirmed: e.Sequence, RequestedUpTo: e.Sequence + 10}
				p.Control(now, e.Peer, control)
			}
		}
	}
}
