// Package lanes says in which lane a job waits, and which pools serve that lane. The operator writes a Config, and the
// producer follows it (docs/decisions/047-lanes.md).
//
// This package is the operator's own, and is not meant for other programs.
package lanes

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/workpull/operator/job"
)

// Limits of a Config.
const (
	MaxLanes = 128
	// MaxKinds bounds the kinds that one lane lists.
	MaxKinds = 256
	// MaxAliases bounds the aliases of one lane.
	MaxAliases = 16
)

// Config has the lanes of a Producer, and the lanes that its pools name.
type Config struct {
	// Lanes are in the order in which their kinds are matched. The default lane exists even if it is not listed.
	Lanes []Lane `json:"lanes,omitempty"`
	// Pools has the lanes of each pool. A pool with an empty list serves the lanes that are not reserved, and a pool that
	// is not listed serves none. If Pools is nil, every worker serves every lane.
	Pools map[string][]string `json:"pools,omitzero"`
	// Missing has the names that are paused or that a periodic entry names, although no lane has them. Their jobs wait.
	Missing []Lane `json:"missing,omitempty"`
}

// missing returns an item of Missing, or nil.
func (c Config) missing(name string) *Lane {
	if i := slices.IndexFunc(c.Missing, func(l Lane) bool { return l.Name == name }); i >= 0 {
		return &c.Missing[i]
	}
	return nil
}

// Lane is a part of a producer's jobs with its own backlog. A zero setting leaves the choice to the producer.
type Lane struct {
	Name string `json:"name"`
	// Kinds are the kinds of job that it takes. A * stands for any text.
	Kinds []string `json:"kinds,omitempty"`
	// Concurrency bounds its jobs at workers.
	Concurrency int       `json:"concurrency,omitempty"`
	RateLimit   RateLimit `json:"rateLimit,omitzero"`
	MaxAttempts int       `json:"maxAttempts,omitempty"`
	Backoff     Backoff   `json:"backoff,omitzero"`
	// JobTimeout bounds one attempt.
	JobTimeout job.Duration `json:"jobTimeout,omitempty"`
	// Paused is set if none of its jobs may start.
	Paused bool `json:"paused,omitempty"`
	// Aliases are further names by which jobs choose it.
	Aliases []string `json:"aliases,omitempty"`
	// Dedicated says whether it stays reserved while no pool names it. If it is nil, it does once a pool has named it.
	Dedicated *bool `json:"dedicated,omitempty"`
}

// RateLimit lets at most Jobs attempts start in any Interval.
type RateLimit struct {
	Jobs     int          `json:"jobs"`
	Interval job.Duration `json:"interval"`
}

// Backoff is a delay that doubles from Initial up to Max.
type Backoff struct {
	Initial job.Duration `json:"initial,omitempty"`
	Max     job.Duration `json:"max,omitempty"`
}

// JSON returns the text that Parse takes.
func (c Config) JSON() []byte {
	text, _ := json.Marshal(c) // no field can fail
	return text
}

// Version identifies a Config. It is "" for the zero value.
func (c Config) Version() string {
	if len(c.Lanes)+len(c.Missing) == 0 && c.Pools == nil {
		return ""
	}
	return fmt.Sprintf("%.8x", sha256.Sum256(c.JSON()))
}

// Parse returns the table for the JSON of a Config. It ignores unknown fields, because the operator is upgraded before
// its producers.
func Parse(text []byte) (*Table, error) {
	var c Config
	if err := json.Unmarshal(text, &c); err != nil {
		return nil, err
	}
	return New(c)
}

func (c Config) validate() error {
	if len(c.Lanes) > MaxLanes+1 { // the operator may add the default lane, to pause it
		return fmt.Errorf("there are %d lanes, and the limit is %d", len(c.Lanes), MaxLanes)
	}
	for i, l := range c.Missing {
		isIt := func(other Lane) bool { return other.Name == l.Name }
		if !job.ValidLane(l.Name) || l.Name == job.DefaultLane || slices.ContainsFunc(c.Lanes, isIt) || slices.ContainsFunc(c.Missing[:i], isIt) {
			return fmt.Errorf("the missing lane %.80q needs a name that no other lane has, with %s", l.Name, job.WantedLane)
		}
	}
	for i, l := range c.Lanes {
		switch {
		case !job.ValidLane(l.Name):
			return fmt.Errorf("a lane's name is %.80q, and must have %s", l.Name, job.WantedLane)
		case slices.ContainsFunc(c.Lanes[:i], func(other Lane) bool { return other.Name == l.Name }):
			return fmt.Errorf("the lane %s is listed twice", l.Name)
		case len(l.Kinds) > MaxKinds:
			return fmt.Errorf("the lane %s lists %d kinds, and the limit is %d", l.Name, len(l.Kinds), MaxKinds)
		case len(l.Aliases) > MaxAliases:
			return fmt.Errorf("the lane %s has %d aliases, and the limit is %d", l.Name, len(l.Aliases), MaxAliases)
		case min(l.Concurrency, l.MaxAttempts) < 0 || min(l.Backoff.Initial, l.Backoff.Max, l.JobTimeout) < 0:
			return fmt.Errorf("the lane %s has a negative setting", l.Name)
		case l.RateLimit != RateLimit{} && (l.RateLimit.Jobs < 1 || l.RateLimit.Interval <= 0):
			return fmt.Errorf("the rate limit of the lane %s needs both jobs and an interval", l.Name)
		}
	}
	return nil
}
