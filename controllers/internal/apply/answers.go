package apply

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/controllers/children"
)

// Answers remembers what the API server made of objects that differ from what was
// applied: an admission policy changes them, or a default fills a field. While the
// operator wants the same and finds the same, it has nothing to apply. The zero value is
// ready to use.
type Answers struct {
	mu sync.Mutex
	of map[client.ObjectKey]map[string]answer // by owner, then by kind and name of the child
	// statuses has the last status write of each owner.
	statuses map[client.ObjectKey]statusWrite
	// undeclared are the status fields that the installed CRD lacks. That is believed until
	// undeclaredUntil.
	undeclared      map[string]bool
	undeclaredUntil time.Time
}

// statusName is the name of an owner's own status among its children.
const statusName = "status"

// answer is what was wanted of an object and what it became.
type answer struct {
	uid        types.UID
	want, got  map[string]any
	overridden []string
}

// Written is what came of an apply.
type Written struct {
	// Changed: the object is new, or is not as it was.
	Changed bool
	// Overridden is set when fields have other values than were applied, and that is new.
	Overridden *Override
}

// Override names fields of an object that have other values than were applied.
type Override struct {
	object runtime.Object
	note   string
}

// LostFields returns the Override for fields that a created pod lacks. It does not name the pod, so that the Events for all
// pods of a template are merged.
func LostFields(owner client.Object, fields []string) *Override {
	return &Override{Topic(owner, fields...), "new pods lack fields of the template, which this cluster does not support or a policy removes: " + strings.Join(fields, ", ")}
}

// Apply writes a child, and remembers what became of it.
func (a *Answers) Apply(ctx context.Context, c client.Client, owner client.ObjectKey, o Observed) (Written, error) {
	live, err := o.Write(ctx, c)
	if err != nil {
		return Written{}, err
	}
	w := Written{Changed: o.Live == nil || o.Live.GetResourceVersion() != live.GetResourceVersion()}
	want, got, err := o.Fields(live)
	if err != nil {
		return w, err
	}
	now := answer{uid: live.GetUID(), want: want, got: got, overridden: children.Overridden(want, got)}
	before := a.remember(owner, o.Kind+" "+o.Name, now)
	if len(now.overridden) > 0 && !slices.Equal(before.overridden, now.overridden) {
		w.Overridden = &Override{live, o.Kind + " " + o.Name + " differs from what the operator applied, possibly because of an admission policy: " +
			strings.Join(now.overridden, ", ")}
	}
	return w, nil
}

// Current reports whether there is nothing to apply to a live object: it has what is
// wanted, or what the API server made of that before.
func (a *Answers) Current(owner client.ObjectKey, child children.Child, live client.Object) (bool, error) {
	want, got, err := child.Fields(live)
	if err != nil || reflect.DeepEqual(want, got) {
		return err == nil, err
	}
	return a.answered(owner, child.Kind+" "+child.Name, answer{uid: live.GetUID(), want: want, got: got}), nil
}

// answered reports whether the API server has given this answer before.
func (a *Answers) answered(owner client.ObjectKey, name string, now answer) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	before, ok := a.of[owner][name]
	return ok && before.uid == now.uid && reflect.DeepEqual(before.want, now.want) && reflect.DeepEqual(before.got, now.got)
}

// remember keeps an answer that differs from what was wanted, and returns the one before.
func (a *Answers) remember(owner client.ObjectKey, name string, now answer) answer {
	a.mu.Lock()
	defer a.mu.Unlock()
	before := a.of[owner][name]
	if reflect.DeepEqual(now.want, now.got) {
		delete(a.of[owner], name)
		return before
	}
	if a.of == nil {
		a.of = map[client.ObjectKey]map[string]answer{}
	}
	if a.of[owner] == nil {
		a.of[owner] = map[string]answer{}
	}
	a.of[owner][name] = now
	return before
}

// Forget drops what is remembered for an owner that is gone.
func (a *Answers) Forget(owner client.ObjectKey) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.of, owner)
	delete(a.statuses, owner)
}
