package apply

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

// undeclaredField matches the error for a status field that the installed CRD does not have.
var undeclaredField = regexp.MustCompile(`\.status\.([A-Za-z]+): field not declared in schema`)

// upgradeInterval is how long a field is left out that the installed CRD lacks. Then it is written
// again, since the CRD may have been upgraded.
const upgradeInterval = time.Minute

// longestMessage is the most bytes that the message of a condition may have.
const longestMessage = 32 << 10

// SetConditions sets conditions of an owner. It cuts messages that the API server would refuse, since they quote other programs.
func SetConditions(conditions *[]metav1.Condition, owner metav1.Object, now time.Time, all ...metav1.Condition) {
	for _, c := range all {
		c.ObservedGeneration, c.LastTransitionTime = owner.GetGeneration(), metav1.NewTime(now)
		c.Message = cut(c.Message, longestMessage)
		meta.SetStatusCondition(conditions, c)
	}
}

// Status writes the whole status of an object by server-side apply, which
// cannot conflict with edits of its labels or spec. An object that is
// gone has no status to write. Before is the status that the object has.
//
// Fields that the installed CRD does not have are left out: Helm upgrades the CRDs apart from the
// operator, and they may be older.
func (a *Answers) Status(ctx context.Context, c client.Client, owner client.Object, kind string, before, status any, now time.Time) error {
	found, err := runtime.DefaultUnstructuredConverter.ToUnstructured(before)
	if err != nil {
		return fmt.Errorf("convert status of %s %s: %w", kind, owner.GetName(), err)
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(status)
	if err != nil {
		return fmt.Errorf("convert status of %s %s: %w", kind, owner.GetName(), err)
	}
	key := client.ObjectKeyFromObject(owner)
	if a.answered(key, statusName, answer{uid: owner.GetUID(), want: fields, got: found}) {
		return nil
	}
	undeclared := a.undeclaredAt(now)
	written := maps.Clone(fields)
	maps.DeleteFunc(written, func(name string, _ any) bool { return undeclared[name] })
	if len(undeclared) > 0 && reflect.DeepEqual(written, found) {
		return nil
	}
	object, err := applyStatus(ctx, c, owner, kind, written)
	for err != nil { // the API server names one field at a time
		match := undeclaredField.FindStringSubmatch(err.Error())
		if match == nil || undeclared[match[1]] {
			break
		}
		undeclared[match[1]] = true
		a.lack(undeclared, now)
		delete(written, match[1])
		object, err = applyStatus(ctx, c, owner, kind, written)
	}
	if apierrors.IsNotFound(err) && !Refused(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("write status of %s %s: %w", kind, owner.GetName(), err)
	}
	got, _ := object.Object["status"].(map[string]any)
	a.remember(key, statusName, answer{uid: owner.GetUID(), want: fields, got: got})
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.statuses == nil {
		a.statuses = map[client.ObjectKey]statusWrite{}
	}
	a.statuses[key] = statusWrite{version: object.GetResourceVersion(), at: now}
	return nil
}

// statusWrite is a write of a status, and the resource version that the object got by it.
type statusWrite struct {
	version string
	at      time.Time // when its reconcile began
	missed  time.Time // when the cache was first found without the version; zero until then
}

// catchUpLimit bounds the wait for the cache. After a restore of etcd, it may never show the version.
// The wait does not count from statusWrite.at, since a slow reconcile would use it up before it writes.
const catchUpLimit = 10 * time.Second

// Behind returns how long to wait for the cache if it shows an owner from before the last write of its status, and otherwise
// 0. A status that follows from an older one would repeat its Events, and lose its messages and transition times.
func (a *Answers) Behind(cached client.Object, now time.Time) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	key := client.ObjectKeyFromObject(cached)
	last := a.statuses[key]
	if order, err := resourceversion.CompareResourceVersion(cached.GetResourceVersion(), last.version); err != nil || order >= 0 {
		return 0
	}
	if last.missed.IsZero() {
		last.missed = now
		a.statuses[key] = last
	}
	return max(last.missed.Add(catchUpLimit).Sub(now), 0)
}

// detailInterval is the least time between a write of a status and one that changes only details.
const detailInterval = 5 * time.Second

// DetailsDue returns how long a status has to wait in which only counts and messages have changed.
func (a *Answers) DetailsDue(owner client.Object, now time.Time) time.Duration {
	return max(a.lastStatus(owner).at.Add(detailInterval).Sub(now), 0)
}

func (a *Answers) lastStatus(owner client.Object) statusWrite {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.statuses[client.ObjectKeyFromObject(owner)]
}

// applyStatus returns the object as it is afterwards.
func applyStatus(ctx context.Context, c client.Client, owner client.Object, kind string, fields map[string]any) (*unstructured.Unstructured, error) {
	object := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(),
		"kind":       kind,
		"metadata": map[string]any{
			"name": owner.GetName(), "namespace": owner.GetNamespace(),
			"uid": string(owner.GetUID()), // of this object, not of a later one of the name
		},
		"status": runtime.DeepCopyJSON(fields),
	}}
	err := c.Status().Apply(ctx, client.ApplyConfigurationFromUnstructured(object),
		client.FieldOwner(children.FieldOwner), client.ForceOwnership)
	return object, err
}

// undeclaredAt returns the status fields that the installed CRD lacks, as far as is known.
func (a *Answers) undeclaredAt(now time.Time) map[string]bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if now.Before(a.undeclaredUntil) {
		return maps.Clone(a.undeclared)
	}
	return map[string]bool{}
}

// lack remembers for upgradeInterval which status fields the installed CRD lacks.
func (a *Answers) lack(undeclared map[string]bool, now time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.undeclared, a.undeclaredUntil = maps.Clone(undeclared), now.Add(upgradeInterval)
}
