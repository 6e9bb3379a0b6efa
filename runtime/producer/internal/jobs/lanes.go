package jobs

import (
	"fmt"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
)

// SetLanes tells the service which lanes the controller follows.
func (s *Service) SetLanes(table *lanes.Table) { s.acceptor.lanes.Store(table) }

// route gives a submission its kind and its lane. It refuses an option that names no lane.
func (a *acceptor) route(s *submission) error {
	table, named := a.lanes.Load(), s.Options.Lane
	s.Options = joboption.WithHeaders(s.Options, s.Payload.GetHeader())
	lane := table.Of(&s.Options)
	k := table.Known(lane)
	s.lane, s.noPool, s.hold = k.Name, !table.Served(lane), lanes.HoldOf(k.Reserved, k.Removed, k.Paused)
	if queue := s.Payload.GetHeader()[joboption.QueueHeader]; queue != "" && named == "" && table.Overlooks(queue, s.Options.Kind) {
		s.unknownQueue = fmt.Sprintf("%.64s", queue)
	}
	if named != "" && !table.Accepts(named) {
		return refuse(Invalid, fmt.Sprintf("the lane %q does not exist", named), wantedLanes(table))
	}
	return nil
}

// checkLane refuses a selection by a lane that does not exist, which would look like an empty one.
func (s *Service) checkLane(filter *job.Filter) error {
	if table := s.acceptor.lanes.Load(); filter.Lane != "" && !table.Has(filter.Lane) {
		return &job.FilterError{Problem: fmt.Sprintf("the lane %.64q does not exist", filter.Lane), Wanted: wantedLanes(table)}
	}
	return nil
}

func wantedLanes(table *lanes.Table) string {
	return "one of the Producer's lanes: " + strings.Join(table.Names(), ", ")
}

// bodyField is the number of jobpb.Job.Body.
const bodyField = 1

// Classify returns a stored job's options with what they take from the headers in its encoded payload.
func Classify(o job.Options, payload []byte) job.Options {
	if field, _, size := protowire.ConsumeField(payload); field == bodyField && size > 0 { // the body need not be copied
		payload = payload[size:]
	}
	var j jobpb.Job
	if proto.Unmarshal(payload, &j) != nil { // its worker will report that
		return o
	}
	return joboption.WithHeaders(o, j.GetHeader())
}
