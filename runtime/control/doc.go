// Package control is what the operator and a producer's pod say to each other:
// the gRPC service workpull.control.v1, its server and its client.
//
// The producer's controller grants every job, so it knows the waiting jobs, the
// running jobs and the idle workers. It pushes that state to the operator
// (Client.Watch). The operator decides which workers to create and delete, and
// retires workers before it deletes them (Client.Retire, Client.RetirePods).
//
// The server is in the producer's pod, at port 9004:
//
//	listener, err := net.Listen("tcp", ":9004")
//	err = control.Serve(ctx, listener, endpoint.New(pid, links.Pods))
//
// A process whose producer endpoint comes and goes serves an endpoint.Current.
//
// Package endpoint has the Source that the work-pulling library stands behind;
// this package and the client know nothing of it, nor of GoAkt. A stand-in for a
// producer, such as a load test, serves a Source of its own.
//
// The operator has one client for each producer. workpull top, retire, release and backup are clients too:
//
//	client, err := control.Dial(net.JoinHostPort(podIP, "9004"), credentials)
//	client.Watch(ctx, func(view control.View) { … })
//
// # What is not known
//
// A number that is absent on the wire is not known, which is neither zero nor
// what it was before: every number is a Known. A View grows stale 5 s after the
// last state came, whatever the reason, and says since when; nothing is ever
// guessed. A worker that the controller has no binding with is unknown and may
// hold anything.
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
// There are no credentials yet: both ends take gRPC options (grpc.Creds and
// interceptors for Serve, grpc.WithTransportCredentials for Dial) so that mutual
// TLS and a check of the operator's identity can be added without a change here.
// Dial requires credentials: pass insecure.NewCredentials() for an unencrypted
// connection. No call returns a payload. Checkpoint needs a token from the queue's volume.
//
// This package is the operator's own, and is not meant for other programs.
package control
