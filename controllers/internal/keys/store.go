// Package keys keeps the TLS keys, the callers, the lanes and the periodic entries of all Producers of a namespace in one Secret, and rotates the keys
// (docs/decisions/031-mutual-tls.md).
package keys

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/keymutex"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/optional"
	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/trust"
)

const (
	secretName = children.KeysSecret
	// secretType marks the Secret as the operator's. It has no owner, and policies change labels.
	secretType corev1.SecretType = "workpull.dev/security"
	// keysBytes is the room in the Secret for the keys of one Producer, so that a rotation always fits.
	keysBytes = 5700
	// readTimeout bounds a read for a handshake.
	readTimeout = 2 * time.Second
)

// Errors of Ensure that the user has to fix.
var (
	ErrForeign = errors.New("the Secret " + secretName + " exists and does not have the type " + string(secretType) + "; move its data to another Secret, and delete it")
	ErrFull    = errors.New("the Secret " + secretName + " is full: it holds 180 Producers, or fewer if they have long lists of callers, lanes or periodic entries; shorten those, or create this Producer in another namespace")
)

// Store reads and writes the Secrets.
type Store struct {
	client  client.Client
	live    client.Reader
	watch   *optional.Watch
	writing keymutex.KeyMutex // by namespace; without it, Producers that are created together would conflict
}

// Result is the state of a Producer's keys.
type Result struct {
	Rotation
	// Event is the reason of the Event for keys that were made just now, or "".
	Event string
	// NewFiles is set if other callers, lanes or periodic entries were written just now.
	NewFiles bool
}

// Ensure gives a Producer keys, writes its other files, and makes a step of the rotation if one is due. It makes no request while nothing is to be done.
func (s *Store) Ensure(ctx context.Context, p *v1alpha1.Producer, lanes lanes.Config, now time.Time) (Result, error) {
	secret, err := get(ctx, s.reader(), p.Namespace)
	if err != nil {
		return Result{}, err
	}
	if next, result, err := plan(secret, p, lanes, now); next == nil {
		return result, err
	}
	s.writing.LockKey(p.Namespace)
	defer func() { _ = s.writing.UnlockKey(p.Namespace) }()
	if secret, err = s.getOrCreate(ctx, p.Namespace); err != nil {
		return Result{}, err
	}
	next, result, err := plan(secret, p, lanes, now)
	if next == nil {
		return result, err
	}
	if err := s.write(ctx, secret, next); err != nil {
		return Result{}, err
	}
	return result, nil
}

// plan returns the Secret to write, or nil. No Producer owns it, or the garbage collector would take the keys from a deleted
// Producer's busy workers, which need them to report to its successor.
func plan(secret *corev1.Secret, p *v1alpha1.Producer, lanes lanes.Config, now time.Time) (*corev1.Secret, Result, error) {
	before := entriesOf(secret, p.Name)
	after, event, err := before.advance(p, now)
	if err != nil {
		return nil, Result{}, fmt.Errorf("make the keys of Producer %s: %w", p.Name, err)
	}
	if after.callers, err = callersOf(p); err != nil {
		return nil, Result{}, err
	}
	if after.lanes, after.periodic = lanes.JSON(), children.Periodic(p); !hasRoom(secret, p.Name, after.fileBytes()-before.fileBytes()) {
		return nil, Result{}, ErrFull
	}
	result := Result{after.rotation, event, !bytes.Equal(after.callers, before.callers) || !bytes.Equal(after.lanes, before.lanes) || !bytes.Equal(after.periodic, before.periodic)}
	if !slices.ContainsFunc(secret.OwnerReferences, isProducer) && event == "" && after.rotation == before.rotation && !result.NewFiles {
		return nil, result, nil
	}
	data, err := after.data(p.Name)
	if err != nil {
		return nil, Result{}, fmt.Errorf("encode the keys of Producer %s: %w", p.Name, err)
	}
	next := secret.DeepCopy()
	if next.Data == nil {
		next.Data = map[string][]byte{}
	}
	maps.Copy(next.Data, data)
	next.OwnerReferences = slices.DeleteFunc(next.OwnerReferences, isProducer) // a stored Secret may have them
	return next, result, nil
}

func isProducer(o metav1.OwnerReference) bool {
	return o.APIVersion == v1alpha1.GroupVersion.String() && o.Kind == v1alpha1.ProducerKind
}

// Remove deletes a Producer's keys, and the Secret with the last ones. Without the permission, it does nothing.
func (s *Store) Remove(ctx context.Context, producer client.ObjectKey) error {
	if s.watch.Forbidden() {
		return nil
	}
	secret, err := get(ctx, s.reader(), producer.Namespace)
	if apierrors.IsForbidden(err) || errors.Is(err, ErrForeign) || err == nil && !producersIn(secret)[producer.Name] {
		return nil
	}
	s.writing.LockKey(producer.Namespace)
	defer func() { _ = s.writing.UnlockKey(producer.Namespace) }()
	if secret, err = get(ctx, s.live, producer.Namespace); err != nil || !producersIn(secret)[producer.Name] {
		return err
	}
	next := secret.DeepCopy()
	maps.DeleteFunc(next.Data, func(entry string, _ []byte) bool { return producerOf(entry) == producer.Name })
	if len(next.Data) > 0 {
		return client.IgnoreNotFound(s.write(ctx, secret, next))
	}
	if err := s.client.Delete(ctx, secret, client.Preconditions{ResourceVersion: &secret.ResourceVersion}); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete Secret %s: %w", secretName, err)
	}
	return nil
}

// ControlConfig is for the operator's connections to a Producer's control service.
func (s *Store) ControlConfig(producer client.ObjectKey) *tls.Config {
	return trust.Config(func() (*trust.Keys, error) {
		ctx, cancel := context.WithTimeout(context.Background(), readTimeout)
		defer cancel()
		secret, err := get(ctx, s.reader(), producer.Namespace)
		if err != nil {
			return nil, err
		}
		ring := entriesOf(secret, producer.Name).ring
		return trust.Parse(ring.Producer, ring.Trust)
	}, trust.Producer)
}

func (s *Store) reader() client.Reader { return cmp.Or(s.watch.Cache(), s.live) }

// get returns an empty Secret if there is none. The caller must not change it, because it may be the cache's own.
func get(ctx context.Context, from client.Reader, namespace string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	switch err := from.Get(ctx, client.ObjectKey{Namespace: namespace, Name: secretName}, secret); {
	case apierrors.IsNotFound(err):
	case apierrors.IsForbidden(err):
		return nil, fmt.Errorf("let the operator get, list, watch, create, patch and delete the Secret %s: %w", secretName, err)
	case err != nil:
		return nil, fmt.Errorf("get Secret %s: %w", secretName, err)
	case secret.Type != secretType:
		return nil, ErrForeign
	}
	return secret, nil
}

// getOrCreate creates the Secret by server-side apply, because RBAC cannot restrict a POST to one name. It applies no keys, which
// would overwrite those of a Secret that was restored meanwhile.
func (s *Store) getOrCreate(ctx context.Context, namespace string) (*corev1.Secret, error) {
	if secret, err := get(ctx, s.live, namespace); err != nil || secret.UID != "" {
		return secret, err
	}
	empty := corev1ac.Secret(secretName, namespace).WithType(secretType).
		WithLabels(map[string]string{v1alpha1.LabelName: v1alpha1.NameWorkpull, v1alpha1.LabelManagedBy: v1alpha1.ManagedByOperator})
	if err := s.client.Apply(ctx, empty, client.FieldOwner(children.FieldOwner)); err != nil {
		return nil, fmt.Errorf("create Secret %s: %w", secretName, err)
	}
	return get(ctx, s.live, namespace)
}

// write fails if the Secret has changed since it was read.
func (s *Store) write(ctx context.Context, before, after *corev1.Secret) error {
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	if err := s.client.Patch(ctx, after, patch, client.FieldOwner(children.FieldOwner)); err != nil {
		return fmt.Errorf("write Secret %s: %w", secretName, err)
	}
	return nil
}
