// Package apply keeps child objects as they should be with server-side apply:
// it writes only when something differs and never takes over an object
// that belongs to somebody else.
//
// This package is the operator's own, and is not meant for other programs.
package apply

import (
	"context"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/controllers/children"
)

// Observed is a child together with what lies in the cluster under its name.
type Observed struct {
	children.Child
	// Live is the object in the cluster, nil when there is none.
	Live client.Object
	// Foreign: the live object does not belong to the child's owner.
	Foreign bool
	// Current: the live object is as it should be.
	Current bool
}

// Observe looks a child up. The cache holds only objects with the operator's
// label, so a miss is checked against the API server: an object without the
// label may be there.
func (a *Answers) Observe(ctx context.Context, cached, live client.Reader, owner metav1.Object, child children.Child) (Observed, error) {
	o := Observed{Child: child}
	object := child.Empty()
	key := client.ObjectKey{Namespace: owner.GetNamespace(), Name: child.Name}
	err := cached.Get(ctx, key, object)
	if apierrors.IsNotFound(err) {
		err = live.Get(ctx, key, object)
	}
	if apierrors.IsNotFound(err) {
		return o, nil
	}
	if err != nil {
		return o, fmt.Errorf("get %s %s: %w", child.Kind, child.Name, err)
	}
	o.Live = object
	o.Foreign = !Owns(owner, object)
	if o.Foreign {
		return o, nil
	}
	o.Current, err = a.Current(client.ObjectKey{Namespace: owner.GetNamespace(), Name: owner.GetName()}, child, object)
	return o, err
}

// Wanted tells whether there is something to apply now. An object that is
// being deleted is waited for.
func (o Observed) Wanted() bool {
	if o.Live == nil {
		return true
	}
	return !o.Foreign && !o.Current && o.Live.GetDeletionTimestamp() == nil
}

// noVersion is a resource version that no object has: revision 1 of etcd is the empty store. The API server
// ignores the version when an apply creates the object, and compares it when the object exists.
// A create would be refused as well, but its fields would have a manager that later applies do not replace.
const noVersion = "1"

// Write applies the child, and returns the object as the API server has it then. It changes only the object that was
// observed, and creates one only if there is still none. Otherwise it returns a conflict.
func (o Observed) Write(ctx context.Context, c client.Client, options ...client.PatchOption) (client.Object, error) {
	options = append(options, client.FieldOwner(children.FieldOwner))
	required := metav1.Preconditions{ResourceVersion: ptr.To(noVersion)}
	if o.Live != nil && !o.Foreign {
		required = metav1.Preconditions{UID: ptr.To(o.Live.GetUID())}
		options = append(options, client.ForceOwnership)
	}
	answer, patch, err := o.PatchIf(required)
	if err != nil {
		return nil, err
	}
	err = c.Patch(ctx, answer, patch, options...)
	if Refuses(err, "metadata.uid") {
		err = apierrors.NewConflict(schema.GroupResource{Resource: o.Kind}, o.Name, errors.New("another object has replaced it"))
	}
	if err != nil {
		return nil, fmt.Errorf("apply %s %s: %w", o.Kind, o.Name, err)
	}
	return answer, nil
}

// ConflictMessage is the message of the reason NameConflict. objects are the kinds and names of the objects that have
// the name of a child and belong to another owner, or to none.
func ConflictMessage(ownerKind string, objects []string) string {
	exist, them := "already exist and are", "them"
	if len(objects) == 1 {
		exist, them = "already exists and is", "it"
	}
	keep := ""
	for _, object := range objects {
		if name, ok := strings.CutPrefix(object, "ServiceAccount "); ok {
			keep = fmt.Sprintf("to use the ServiceAccount, set spec.template.spec.serviceAccountName: %s; otherwise ", name)
		}
	}
	return fmt.Sprintf("%s %s not owned by this %s; %sdelete %s, or use another name for the %[3]s", strings.Join(objects, ", "), exist, ownerKind, keep, them)
}
