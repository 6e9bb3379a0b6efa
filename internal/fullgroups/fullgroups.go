// Package fullgroups describes, for scaling, the groups that have more jobs than they may run at once.
package fullgroups

import "math/bits"

// Classes sums up any number of groups in a fixed size. The groups of one class have about as many blocked jobs,
// so they need about as many slots. The number doubles from each class to the next.
type Classes [16]Class

// Class has the sums of its groups.
type Class struct {
	// Slots is how many jobs they may run at once, and Dispatched how many of their jobs are at workers.
	Slots, Dispatched int
	// Blocked counts the waiting jobs beyond the free slots.
	Blocked int
}

// Add adds n groups like one, or removes them if n is negative. The group's Slots must not be zero.
func (all *Classes) Add(group Class, n int) {
	c := &all[min(len(all)-1, bits.Len(uint(group.Blocked/group.Slots)))]
	c.Slots += n * group.Slots
	c.Dispatched += n * group.Dispatched
	c.Blocked += n * group.Blocked
}

// AddAll adds the groups of other classes.
func (all *Classes) AddAll(other *Classes) {
	for i, c := range other {
		all[i] = Class{all[i].Slots + c.Slots, all[i].Dispatched + c.Dispatched, all[i].Blocked + c.Blocked}
	}
}
