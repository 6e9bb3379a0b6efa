package queuetest

import (
	"maps"
	"slices"
	"strings"

	"github.com/workpull/operator/workpull"
)

// digester is a writer of jobs with digests.
type digester struct {
	*store
	queue  workpull.DigestWorkQueue
	epoch  workpull.QueueEpoch
	cursor uint64
}

// digester closes all writers, and opens one with a long window.
func (s *store) digester() *digester {
	s.Helper()
	s.closeAll()
	queue, _ := s.open().(workpull.CompleteWorkQueue)
	s.needsComplete()
	ctx, cancel := bounded()
	defer cancel()
	state, epoch, err := queue.Load(ctx)
	d := &digester{s, queue, epoch, state.Cursor()}
	d.must(err)
	d.must(queue.KeepCompleted(ctx, epoch, longWindow))
	return d
}

func (d *digester) must(err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
}

// put stores a job, and returns the digest in the queue's answer.
func (d *digester) put(id, digest string) string {
	d.Helper()
	ctx, cancel := bounded()
	defer cancel()
	payload, err := workpull.NewReliablePayload("type", []byte(id))
	d.must(err)
	request, err := workpull.NewStoreRequest(id, d.cursor+1, payload)
	d.must(err)
	result, err := d.queue.Store(ctx, d.epoch, request.WithDigest(digest))
	d.must(err)
	if got := string(result.Payload().Value()); got != id {
		d.Fatalf("job %s has the payload %s", short(id), short(got))
	}
	d.cursor = max(d.cursor, result.Sequence())
	return result.Digest()
}

func (d *digester) confirm(accept bool, ids ...string) {
	d.Helper()
	ctx, cancel := bounded()
	defer cancel()
	for _, id := range ids {
		if d.must(d.queue.ConfirmMessage(ctx, d.epoch, id)); accept {
			d.must(d.queue.Accept(ctx, d.epoch, id))
		}
	}
}

// want fails unless exactly these jobs are completed, and each answer for them has their digests.
func (d *digester) want(digests map[string]string, others ...string) {
	d.Helper()
	ctx, cancel := bounded()
	defer cancel()
	all, err := d.queue.AllCompleted(ctx, slices.AppendSeq(others, maps.Keys(digests)))
	if d.must(err); len(all) != len(digests) {
		d.Fatalf("AllCompleted reports %d jobs, wanted %d", len(all), len(digests))
	}
	for id, digest := range digests {
		one, _, err := d.queue.Completed(ctx, id)
		d.must(err)
		for method, got := range map[string]string{"AllCompleted": all[id].Digest(), "Completed": one.Digest(), "Store": d.put(id, "later")} {
			if got != digest {
				d.Fatalf("%s gives job %s the digest %s, wanted %s", method, short(id), short(got), short(digest))
			}
		}
	}
}

// digestsKept checks that a job keeps the digest of its first write, whenever its writer restarts.
func digestsKept(s *store) {
	d := s.digester()
	long := strings.Repeat("long", 50)
	digests := map[string]string{"early": "\x00\xff'", "unaccepted": "b", "none": "", long: strings.Repeat("\x80", 2047)}
	for id, digest := range digests {
		d.put(id, digest)
	}
	d.put("late", "first")
	d.put("late", "second")
	d.confirm(true, "early", "none", long)
	d.confirm(false, "unaccepted")
	d.want(digests, "late", "unknown")

	d = s.digester()
	d.confirm(true, "late", "unaccepted")
	digests["late"] = "first"
	d.want(digests)
	s.digester().want(digests)
}
