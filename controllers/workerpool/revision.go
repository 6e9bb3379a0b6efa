package workerpool

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kjson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
)

// currentRevision finds the newest stored revision that means the same as the pool's
// spec, or makes the next one. They are compared as values, not as bytes: a
// newer library may write the same template differently.
func currentRevision(pool *v1alpha1.WorkerPool, stored []*appsv1.ControllerRevision, blueprints map[string]blueprint) (current *appsv1.ControllerRevision, isNew bool, err error) {
	want := blueprintOf(pool)
	for _, revision := range stored {
		have, readable := blueprints[revision.Labels[v1alpha1.LabelRevision]]
		if readable && apiequality.Semantic.DeepEqual(have, want) && (current == nil || revision.Revision > current.Revision) {
			current = revision
		}
	}
	if current != nil {
		return current, false, nil
	}
	data, err := json.Marshal(want)
	if err != nil {
		return nil, false, fmt.Errorf("marshal template: %w", err)
	}
	hash := revisionHash(data)
	if data, err = sortKeys(data); err != nil {
		return nil, false, fmt.Errorf("sort the template's keys: %w", err)
	}
	labels := children.PoolLabels(pool.Name, pool.Spec.ProducerRef.Name)
	labels[v1alpha1.LabelRevision] = hash
	return &appsv1.ControllerRevision{
		ObjectMeta: metav1.ObjectMeta{
			Name:      pool.Name + "-" + hash,
			Namespace: pool.Namespace,
			Labels:    labels,
			OwnerReferences: []metav1.OwnerReference{
				*metav1.NewControllerRef(pool, v1alpha1.GroupVersion.WithKind(v1alpha1.WorkerPoolKind)),
			},
		},
		Data:     runtime.RawExtension{Raw: data},
		Revision: newestRevision(stored) + 1,
	}, true, nil
}

// sortKeys returns JSON as a strategic merge patch writes it back. The data of a revision is immutable, so with another order
// of keys the API server refuses every such patch, also the garbage collector's.
func sortKeys(data []byte) ([]byte, error) {
	var fields map[string]any
	if err := kjson.Unmarshal(data, &fields); err != nil { // it keeps integers exact
		return nil, err
	}
	return json.Marshal(fields)
}

// revisionsOf lists the revisions of a pool.
func (r *Reconciler) revisionsOf(ctx context.Context, pool *v1alpha1.WorkerPool) (own []*appsv1.ControllerRevision, _ error) {
	var list appsv1.ControllerRevisionList
	if err := r.Client.List(ctx, &list, client.InNamespace(pool.Namespace), client.MatchingLabels{v1alpha1.LabelPool: pool.Name}); err != nil {
		return nil, fmt.Errorf("list revisions: %w", err)
	}
	for i := range list.Items {
		if apply.Owns(pool, &list.Items[i]) {
			own = append(own, &list.Items[i])
		}
	}
	return own, nil
}

// chooseLastGood makes a revision the one to fall back on, unless it is that of spec.template or is not stored.
func (s *state) chooseLastGood(name string) {
	if b, readable := s.blueprints[name]; readable && name != s.specRevision {
		s.lastGood, s.lastGoodRevision = b.applyTo(s.pool), name
	}
}

func (s *state) isStored(name string) bool {
	return slices.ContainsFunc(s.stored, func(r *appsv1.ControllerRevision) bool { return r.Labels[v1alpha1.LabelRevision] == name })
}

// revisionHash is short enough for names and labels.
func revisionHash(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:5])
}

func byNumber(a, b *appsv1.ControllerRevision) int { return cmp.Compare(a.Revision, b.Revision) }

func newestRevision(stored []*appsv1.ControllerRevision) int64 {
	var newest int64
	for _, revision := range stored {
		newest = max(newest, revision.Revision)
	}
	return newest
}

// expiredRevisions are the oldest ones beyond the limit. The needed ones and those that pods were made from stay.
func expiredRevisions(stored []*appsv1.ControllerRevision, workers []worker, limit int, needed ...string) []*appsv1.ControllerRevision {
	used := map[string]bool{}
	for _, name := range needed {
		used[name] = true
	}
	for _, w := range workers {
		used[w.pod.Labels[v1alpha1.LabelRevision]] = true
	}
	var old []*appsv1.ControllerRevision
	for _, revision := range stored {
		if !used[revision.Labels[v1alpha1.LabelRevision]] {
			old = append(old, revision)
		}
	}
	if len(old) <= limit {
		return nil
	}
	slices.SortFunc(old, byNumber)
	return old[:len(old)-limit]
}
