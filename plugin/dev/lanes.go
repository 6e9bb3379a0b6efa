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
	pools, names := poolLanes(set, p.Name), children.LaneNames(p)
	for _, pool := range slices.Sorted(maps.Keys(pools)) {
		if _, message := pools.Fault(pool, names); message != "" && !slices.Contains(notes, message+".") {
			notes = append(notes, message+".")
		}
	}
	if unserved := children.Unserved(children.Lanes(p, pools), true); len(unserved) > 0 && len(pools) > 0 {
		notes = append(notes, fmt.Sprintf("No pool of Producer %s serves the lane %s, so its jobs will wait. "+
			"Name it in spec.lanes of a WorkerPool, or add a WorkerPool without spec.lanes.", p.Name, strings.Join(unserved, ", nor ")))
	}
	for _, name := range p.Spec.PausedLaneList() {
		if !slices.Contains(names, name) {
			notes = append(notes, fmt.Sprintf("Ignored in spec.pausedLanes: %v.", manifest.UnknownLane(p.Name, name, names)))
		}
	}
	if fault := children.PeriodicLaneFault(p); fault != "" {
		notes = append(notes, fmt.Sprintf("Producer %s: %s.", p.Name, fault))
	}
	return notes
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
