// Package model compares a real producer with a model of the rules of tags and keys, which knows nothing of its code.
//
//	go test ./test/model -run TestSeeds -args -first 7 -seeds 1   # one seed, on each queue
//	make soak DURATION=1h                                         # new seeds
//
// A history is a list of steps, which history_test.go explains. After each step, the producer must agree with the model,
// and these properties must hold:
//
//  1. Each member belongs to one set. A join reads whole sets or gets an error, and never reads a job of another
//     fan-out. No member is lost between two joins.
//  2. After the last submission for a key, kind and group, such a job starts, unless a caller cancels that very job or its
//     own deadline passes.
//  3. No job starts after a later one of its key, kind and group was confirmed. Only the redriven run of an entry may.
//  4. The waiting jobs of a key do not grow with the number of its edits.
//
// The properties are checked without the model, so they stay when a rule changes. A failing history is shortened and
// printed. Add it to testdata as a case.
//
// Time is virtual, and each step ends only when all actors are idle. So no verdict depends on the machine's speed.
//
// This package is the operator's own, and is not meant for other programs.
package model
