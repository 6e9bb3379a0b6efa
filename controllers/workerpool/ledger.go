package workerpool

import (
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
)

// Bounds of the backoffs.
const (
	replaceBackoffFirst = 10 * time.Second // as the kubelet's own first
	replaceBackoffCap   = 5 * time.Minute
	refusalBackoffFirst = time.Second
	refusalBackoffCap   = 30 * time.Second // a raised quota is used within this
	blockedSlotFor      = time.Minute
)

// ledger is what the operator remembers of its own doings with one pool. None
// of it has to survive a restart: a new process verifies against the API
// server before its first decision.
//
// Its main part is the list of pods that were created or deleted, and that the
// cache has not shown yet. While there are any, nothing is decided about pods,
// because a stale cache would have the same pod created or deleted again.
type ledger struct {
	uid      types.UID // of the pool
	verified bool      // the cache has been compared with the API server once

	created map[types.UID]pending
	deleted map[types.UID]pending

	blocked map[int]time.Time // slots whose name somebody else has, and until when to believe it

	history
	revision string                  // of the template that failing, replace and refusal are about
	settings v1alpha1.WorkerPoolSpec // that refusal is about too, without template and replicas
	refused  refusedWrites

	announced *int32 // the number of workers that the last event named
}

// pending is a write that the cache has not shown yet.
type pending struct {
	pod   string
	since time.Time
}

// refusal is a create that the API server refused.
type refusal struct {
	reason   string // of the ReplicaFailure condition
	message  string
	since    time.Time // the first refusal in a row with this reason
	at       time.Time // the last one
	backoff  backoff
	lastGood bool // the pod had the last good template
}

// backoff doubles from its first delay to its cap.
type backoff struct {
	failures int
	until    time.Time
}

// fail returns the backoff after one more failure.
func (b backoff) fail(now time.Time, first, limit time.Duration) backoff {
	if quiet := now.Sub(b.until); b.failures > 0 && quiet > limit {
		b.failures = 0
	}
	delay := limit
	if b.failures < 16 {
		delay = min(limit, first<<b.failures)
	}
	return backoff{failures: b.failures + 1, until: now.Add(delay)}
}

// settle forgets the expectations that the pods of the cache meet and tells
// whether none is left.
func (l *ledger) settle(pods []*corev1.Pod) bool {
	byUID := make(map[types.UID]*corev1.Pod, len(pods))
	for _, pod := range pods {
		byUID[pod.UID] = pod
	}
	for uid := range l.created {
		if byUID[uid] != nil {
			delete(l.created, uid)
		}
	}
	for uid := range l.deleted {
		if _, unseen := l.created[uid]; unseen {
			continue // absent because it has not come yet, not because it went
		}
		if pod := byUID[uid]; pod == nil || pod.DeletionTimestamp != nil {
			delete(l.deleted, uid)
		}
	}
	l.memory.keep(byUID)
	return l.verified && len(l.created) == 0 && len(l.deleted) == 0
}

// overdue returns the created pods that the cache has not shown for long:
// they may have been deleted before it ever saw them.
func (l *ledger) overdue(now time.Time, after time.Duration) map[types.UID]pending {
	out := map[types.UID]pending{}
	for uid, p := range l.created {
		if now.Sub(p.since) >= after {
			out[uid] = p
		}
	}
	return out
}

// compare expects the cache to show what the API server shows.
func (l *ledger) compare(live []*corev1.Pod, now time.Time) {
	for _, pod := range live {
		entry := pending{pod: pod.Name, since: now}
		l.created[pod.UID] = entry
		if pod.DeletionTimestamp != nil {
			l.deleted[pod.UID] = entry
		}
	}
	l.verified = true
}

// adopt resets the backoffs when their cause may have been corrected. A new template resets
// both. Any other setting resets that of refused writes, except for the number of replicas,
// which corrects nothing and which autoscalers write often.
func (l *ledger) adopt(pool *v1alpha1.WorkerPool, revision string) {
	if l.revision != revision {
		l.revision, l.failing, l.replace, l.refusal = revision, failing{}, backoff{}, nil
		l.paused = paused{pods: l.paused.pods}
		l.refused.retryNow()
	}
	settings := pool.Spec
	settings.Template = corev1.PodTemplateSpec{} // its revision was compared
	settings.Replicas, settings.Autoscaling = nil, nil
	if !apiequality.Semantic.DeepEqual(l.settings, settings) {
		l.settings, l.refusal = settings, nil
		l.refused.retryNow()
	}
}

// blockedSlots are the slots that are not to be tried now.
func (l *ledger) blockedSlots(now time.Time) map[int]bool {
	out := map[int]bool{}
	for slot, until := range l.blocked {
		if now.Before(until) {
			out[slot] = true
		} else {
			delete(l.blocked, slot)
		}
	}
	return out
}

// ledgers are safe for concurrent use; one pool's ledger is used by one
// reconcile at a time, except for gone.
type ledgers struct {
	mu    sync.Mutex
	pools map[types.NamespacedName]*ledger
	gone  map[types.NamespacedName][]types.UID
}

func newLedgers() *ledgers {
	return &ledgers{
		pools: map[types.NamespacedName]*ledger{},
		gone:  map[types.NamespacedName][]types.UID{},
	}
}

// open returns the ledger of a pool, a fresh one for a new pool of the name.
func (ls *ledgers) open(pool *v1alpha1.WorkerPool) *ledger {
	key := types.NamespacedName{Namespace: pool.Namespace, Name: pool.Name}
	ls.mu.Lock()
	defer ls.mu.Unlock()
	l := ls.pools[key]
	if l == nil || l.uid != pool.UID {
		l = &ledger{
			uid:     pool.UID,
			created: map[types.UID]pending{}, deleted: map[types.UID]pending{},
			blocked: map[int]time.Time{}, refused: refusedWrites{},
		}
		l.memory = newMemory()
		ls.pools[key] = l
	}
	for _, uid := range ls.gone[key] {
		delete(l.created, uid)
		delete(l.deleted, uid)
	}
	if len(ls.gone[key]) > 0 && l.refusal != nil { // there may be room in a quota now
		l.refusal.backoff = backoff{}
	}
	delete(ls.gone, key)
	return l
}

// close forgets a pool that is gone.
func (ls *ledgers) close(key types.NamespacedName) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	delete(ls.pools, key)
	delete(ls.gone, key)
}

// podGone notes that the cache saw the end of a pod, so that a pod which came
// and went between two reconciles is not waited for.
func (ls *ledgers) podGone(key types.NamespacedName, uid types.UID) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if ls.pools[key] != nil {
		ls.gone[key] = append(ls.gone[key], uid)
	}
}
