package manifest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

// UnknownLane returns the error for a lane that a Producer lacks.
func UnknownLane(producer, lane string, known []string) error {
	return fmt.Errorf("there is no lane %.64q in Producer %s; it has %s", lane, producer, strings.Join(known, ", "))
}

// PauseLane adds a lane to spec.pausedLanes, or removes it. It removes the field with its last name, so that a manifest
// without it is in sync again. A lane that no longer exists can still be removed.
func PauseLane(p *v1alpha1.Producer, lane string, pause bool) (changed bool, _ error) {
	list, known := slices.Clone(p.Spec.PausedLaneList()), children.LaneNames(p)
	switch paused := slices.Contains(list, lane); {
	case paused && !pause:
		list = slices.DeleteFunc(list, func(name string) bool { return name == lane })
	case !slices.Contains(known, lane):
		return false, UnknownLane(p.Name, lane, known)
	case paused == pause:
		return false, nil
	default:
		list = append(list, lane)
	}
	if p.Spec.PausedLanes = &list; len(list) == 0 {
		p.Spec.PausedLanes = nil
	}
	return true, nil
}
