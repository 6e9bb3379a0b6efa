// Package room decides what happens when a pod has no room on the nodes or in a quota.
//
// Makers.ForPod compares a waiting pod with the nodes. The operator sees no pods but its own, so it learns from the messages
// of the scheduler and of quotas what is short. Nothing else in the operator reads these for that purpose.
//
// Each part of the operator that makes room for a pod keeps two rules:
//
//   - The cluster has NodeAwaitedFor to add a node first, unless a producer is down.
//   - A pod is held back or deleted only while it could take room that is being freed.
//
// A rollout and the way back to a last good template make room within one pool, and choose their own workers. Makers makes
// room across pools: for a producer's pod, and for a pool in a WorkerBudget. It does so in these steps:
//
//  1. It chooses workers that together hold enough, all on one node.
//  2. They are retired, and keep their pods until the last of them has finished its jobs. So no other pod takes a part of
//     that room, and no pool has to wait meanwhile.
//  3. The pools that could take the room create no pods, and delete their pending ones.
//  4. The chosen workers are deleted. The pools go on when the pod has its room, or after a few seconds.
//
// Makers also tells a pool with a long idle timeout that any other pod of the operator wants its room.
//
// The package has no client and no clock.
//
// This package is the operator's own, and is not meant for other programs.
package room
