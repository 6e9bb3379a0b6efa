package page

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// pauseSwitch is the button that pauses or resumes a lane or a pool.
type pauseSwitch struct {
	Paused        bool
	Name, Address string
}

// switchOf returns the button for what the pairs of an address name.
func switchOf(paused bool, name string, pairs ...any) pauseSwitch {
	if paused {
		return pauseSwitch{paused, name, link("resume", pairs...)}
	}
	return pauseSwitch{paused, name, link("pause", pairs...)}
}

// laneView is the state of the lane whose jobs are listed.
type laneView struct {
	Cause  string
	Switch *pauseSwitch
}

func loadLane(_ context.Context, p *reading, q *query) (any, error) {
	l := p.lane(q.Lane)
	if l == nil {
		return laneView{}, nil
	}
	return laneView{site.PausedBy(l), new(switchOf(l.Paused, l.Name, "producer", q.Producer, "lane", l.Name))}, nil
}

// lane returns a lane of the latest status, or nil.
func (r *reading) lane(name string) *job.LaneStatus {
	if r.status != nil {
		if i := slices.IndexFunc(r.status.Lanes, func(l job.LaneStatus) bool { return l.Name == name }); i >= 0 {
			return &r.status.Lanes[i]
		}
	}
	return nil
}

// pause returns the handler that pauses or resumes a lane or a pool. It sends the browser back to the page with the button.
func (s *server) pause(pause bool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		q, err := parse(r.URL.RawQuery)
		switch {
		case err != nil:
		case q.Pool != "":
			err = s.site.Suspend(s.ctx, q.Pool, pause)
		case q.Lane != "":
			err = s.pauseLane(q, pause)
		default:
			err = errors.New("the address names no lane and no pool")
		}
		switch {
		case err != nil:
			s.refuse(w, http.StatusConflict, q, err)
		case q.Pool != "" || q.Overview:
			seeOther(w, link("./", "producer", q.Producer))
		default:
			seeOther(w, q.Link("jobs"))
		}
	}
}

// pauseLane pauses a lane in the producer, so that no apply of a manifest undoes that. It ends a pause of either kind.
func (s *server) pauseLane(q *query, pause bool) error {
	p, err := s.watches.producer(s.ctx, q.Producer)
	if err != nil {
		return err
	}
	if pause {
		return p.PauseLane(s.ctx, q.Lane, true)
	}
	if l := p.lane(q.Lane); l != nil && l.PausedByManifest {
		if _, err := s.site.PauseLane(s.ctx, q.Producer, q.Lane, false); err != nil {
			return err
		}
	}
	return p.EndClientPause(s.ctx, q.Lane)
}
