package dev

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/plugin/dev/manifest"
)

// poolLanes returns spec.lanes of each pool of a Producer.
func poolLanes(set *manifest.Set, producer string) children.PoolLanes {
	pools := children.PoolLanes{}
	for _, pool := range set.Pools {
		if pool.Spec.ProducerRef.Name == producer {
			pools[pool.Name] = pool.Spec.Lanes
		}
	}
	return pools
}

// laneFaults returns sentences about the lanes of a Producer that do not fit its pools or its periodic entries. The other lanes work, as in a cluster.
func laneFaults(set *manifest.Set, p *v1alpha1.Producer) (notes []string) {
	pools := poolLanes(set, p.Name)
	for _, pool := range slices.Sorted(maps.Keys(pools)) {
		if _, message := pools.Fault(pool, p.Spec.LaneList()); message != "" && !slices.Contains(notes, message+".") {
			notes = append(notes, message+".")
		}
	}
	if _, holds := children.LaneHolds(children.Lanes(p, pools), nil, true); len(pools) > 0 {
		notes = append(notes, holdNotes(p.Name, holds)...)
	}
	if fault := children.PeriodicLaneFault(p); fault != "" {
		notes = append(notes, fmt.Sprintf("Producer %s: %s.", p.Name, fault))
	}
	return notes
}

func holdNotes(producer string, holds []string) (notes []string) {
	for _, hold := range holds {
		notes = append(notes, fmt.Sprintf("Producer %s: %s.", producer, hold))
	}
	return notes
}

// tellOfHeldLanes says why the jobs of a lane wait, if only the queue's memory of earlier manifests explains that.
func (p *producer) tellOfHeldLanes() {
	s := p.snapshot()
	if s == nil || s.Unserved() == nil {
		return
	}
	state := s.LanesVersion + s.Unserved().Key()
	if state == p.heldLanes {
		return
	}
	p.heldLanes = state
	c := children.Lanes(p.object, poolLanes(p.machine.Manifests, p.name))
	if s.LanesVersion != c.Version() {
		return
	}
	_, told := children.LaneHolds(c, nil, true)
	_, holds := children.LaneHolds(c, s.Unserved().LaneNames, true)
	for _, note := range holdNotes(p.name, slices.DeleteFunc(holds, func(hold string) bool { return slices.Contains(told, hold) })) {
		p.machine.say("%s", note)
	}
}

func (p *producer) writeLanes(object *v1alpha1.Producer) error {
	return p.writeFile(lanesFile, children.Lanes(object, poolLanes(p.machine.Manifests, p.name)).JSON())
}

// pauseLane changes spec.pausedLanes until the end of the run.
func (p *producer) pauseLane(lane string, pause bool) (changed bool, err error) {
	object := p.object.DeepCopy()
	if changed, err = manifest.PauseLane(object, lane, pause); !changed {
		return false, err
	}
	if err := p.writeLanes(object); err != nil {
		return false, err
	}
	p.object = object
	p.machine.say("Producer %s has spec.pausedLanes: [%s].", p.name, strings.Join(object.Spec.PausedLaneList(), ", "))
	return true, nil
}
