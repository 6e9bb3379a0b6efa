// Package control is what the operator and a producer's pod say to each other:
// the gRPC service workpull.control.v1, its server and its client.
//
// The producer's controller grants every job, so it knows the waiting jobs, the
// running jobs and the idle workers. It pushes that state to the operator
// (Client.Watch). The operator decides which workers to create and delete, and
// retires workers before it deletes them (Client.RetirePods).
//
// The server is in the producer's pod, at port 9004:
//
//	listener, err := net.Listen("tcp", ":9004")
//	err = control.Serve(ctx, listener, source)
//
// Package endpoint connects a Source to the work-pulling library. This package
// and the client know nothing of it, nor of GoAkt. A stand-in for a
// producer, such as a load test, serves a Source of its own.
//
// The operator has one client for each producer. workpull top, retire, release and backup are clients too:
//
//	client, err := control.Dial(net.JoinHostPort(podIP, "9004"), credentials)
//	client.Watch(ctx, func(view control.View) { … })
//
// # What is not known
//
// The client refuses a state that lacks the numbers of jobs. A View grows stale
// 5 s after the last state came, whatever the reason, and says since when.
// A worker that is not registered with the controller may hold anything.
//
// # What it costs
//
// One inspection of the controller, whose cost goes with the number of workers,
// serves all watchers, and none is made without a watcher. States are pushed
// at least once a second, and at once when waiting jobs or idle workers come to
// be or cease; after each there is a pause of 50 ms, or of twenty times what it
// took. A watcher is sent what has changed since the state that it was sent
// before. One that reads slowly skips states: all that is kept for it is the
// state it has, and one message of 1 MiB at most. There are 16 watchers at most.
//
// Rates and the job time are measured all the time, by a question of constant cost,
// so that they are known at once to an operator that has just started.
//
// # Security
//
// Both ends take gRPC options, through which they get mutual TLS.
// Dial requires credentials: pass insecure.NewCredentials() for an unencrypted
// connection. No call returns a payload. Checkpoint needs a token from the queue's volume.
//
// This package is the operator's own, and is not meant for other programs.
package control
