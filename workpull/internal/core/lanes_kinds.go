package core

import (
	"maps"
	"slices"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// kinds counts the jobs of each kind in each lane, and lets jobs with equal options share them.
type kinds struct {
	byKey  map[kindKey]*kind
	all    []*kind
	named  int    // those that are neither empty nor job.OtherKinds
	merged bool   // some kinds are counted as job.OtherKinds
	gone   totals // of the kinds in lanes that were removed

	plain  *Options                // of the jobs that have none
	shared map[optionsKey]*Receipt // a receipt with the latest options under each key
}

type kindKey struct {
	lane *lane
	name string
}

// kind counts the jobs of one kind in one lane.
type kind struct {
	kindKey
	inState [jobDead + 1]int
	totals
	times    usualTime
	failures kindFailures
}

func (k *kind) follow(from, to jobState) {
	if from <= jobDead {
		k.inState[from]--
	}
	if to <= jobDead {
		k.inState[to]++
	}
}

type optionsKey struct {
	turn, kind, lane, tag, after string
	keyed                        bool
	others                       bool // there are further options
}

// optionsOf returns the options of a job, also if it has none.
func (ks *kinds) optionsOf(j *Job) *Options {
	if j.receipt != nil && j.receipt.Options != nil {
		return j.receipt.Options
	}
	return ks.plain
}

// kindIn returns the counts for a kind in a lane. Beyond job.MaxKinds and its lane's reserve, new kinds share those of job.OtherKinds.
func (ks *kinds) kindIn(l *lane, name string) *kind {
	key := kindKey{l, name}
	k := ks.byKey[key]
	named := name != "" && name != job.OtherKinds
	switch {
	case k != nil:
		return k
	case named && ks.named >= job.MaxKinds && l.kinds >= job.ReservedKinds:
		ks.merged = true
		return ks.kindIn(l, job.OtherKinds)
	case named:
		ks.named, l.kinds = ks.named+1, l.kinds+1
	}
	k = &kind{kindKey: key}
	ks.byKey[key], ks.all = k, append(ks.all, k)
	return k
}

// newOptions returns options with the lane and the counts that they lead to.
func (ls *lanes) newOptions(o job.Options) *Options {
	made := NewOptions(o)
	made.lane, made.tagged = ls.route(&o), o.Tag != "" || o.After != ""
	made.kind = ls.kindIn(made.lane, o.Kind)
	made.light = isLight(&o) && made.kind.name == o.Kind
	return made
}

func isLight(o *job.Options) bool {
	return *o == job.Options{Kind: o.Kind, Lane: o.Lane, Tag: o.Tag, Set: o.Set}
}

// route returns the lane of the jobs with some options.
func (ls *lanes) route(o *job.Options) *lane { return ls.all[ls.table.Of(o)] }

// setOptions gives a job its options, which may be nil, and so its lane. The job must not be counted.
func (ls *lanes) setOptions(j *Job, options *job.Options) {
	if options == nil {
		return
	}
	rest := *options
	rest.RunAt, rest.UniqueKey = wallTime(0).time(), ""
	key := optionsKey{joboption.Turn(&rest), rest.Kind, rest.Lane, rest.Tag, rest.After, options.UniqueKey != "", !isLight(&rest)}
	shared := ls.shared[key]
	if shared == nil || rest != shared.Options.Options {
		shared = &Receipt{Options: ls.newOptions(rest)}
		if shared.Options.keyed = key.keyed; ls.shared == nil || len(ls.shared) > MaxGroups {
			ls.shared = map[optionsKey]*Receipt{}
		}
		ls.shared[key] = shared
	}
	own := *shared
	if j.loaded {
		j.storedOrRunAt = int64(wallTimeOf(options.RunAt))
	} else {
		own.Received, own.Digest, own.runAt = j.receipt.Received, j.receipt.Digest, wallTimeOf(options.RunAt)
	}
	switch {
	case key.keyed:
		j.receipt = own.withKey(options.UniqueKey, j.successor())
	case j.loaded:
		j.receipt = shared
	default:
		j.receipt = new(own)
	}
}

// changeKind gives a counted job options that differ only in the kind, and lead to the same lane.
func (ls *lanes) changeKind(j *Job, options *job.Options) {
	ls.optionsOf(j).kind.follow(j.state, jobFinished)
	ls.setOptions(j, options)
	ls.optionsOf(j).kind.follow(jobFinished, j.state)
}

// forgetRoutes makes setOptions ask the table again.
func (ks *kinds) forgetRoutes() { ks.shared = nil }

// forgetRemoved forgets the kinds of the lanes that no longer exist. Their jobs must have moved.
func (ls *lanes) forgetRemoved() {
	ls.kinds.all = slices.DeleteFunc(ls.kinds.all, func(k *kind) bool {
		removed := !slices.Contains(ls.all, k.lane)
		if removed {
			ls.gone.add(&k.totals)
		}
		if removed && k.name != "" && k.name != job.OtherKinds {
			ls.named--
		}
		return removed
	})
	maps.DeleteFunc(ls.byKey, func(key kindKey, _ *kind) bool { return !slices.Contains(ls.all, key.lane) })
}

// totals sums the counters of all kinds.
func (ks *kinds) totals() *totals {
	sum := ks.gone
	for _, k := range ks.all {
		sum.add(&k.totals)
	}
	return &sum
}
