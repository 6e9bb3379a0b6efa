package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// KindHeader is the key of [Job.Header] that names a job's kind. Over HTTP, it is Workpull-Header-Kind.
const KindHeader = "kind"

// Kinds has a handler for each kind of job. Pass its method Handle to [Main] or [Run].
// The map must not change afterwards.
type Kinds map[string]Handler

// Handle is a [Handler] that calls the handler of the job's kind. Case matters. A job of another kind,
// or without one, fails its attempt. It is not dead, because a rollout may bring its handler.
func (k Kinds) Handle(ctx context.Context, job *Job) error {
	kind, named := job.Header[KindHeader]
	if !named {
		return fmt.Errorf("the job has no header %q; wanted %s", KindHeader, k.wanted())
	}
	handler := k[kind]
	if handler == nil {
		return fmt.Errorf("unknown kind %.100q; wanted %s", kind, k.wanted())
	}
	return handler(ctx, job)
}

func (k Kinds) wanted() string {
	var known []string
	for _, kind := range slices.Sorted(maps.Keys(k)) {
		if k[kind] != nil {
			known = append(known, strconv.Quote(kind))
		}
	}
	if len(known) == 0 {
		return "a worker with at least one kind"
	}
	return "one of " + strings.Join(known, ", ")
}

// JSON returns a [Handler] that decodes the job's body with [json.Unmarshal], whatever its content type,
// and passes it to handle. Fields that T lacks are ignored. The job is [Dead] if its body is empty, is
// null, or does not decode.
func JSON[T any](handle func(ctx context.Context, job *Job, body T) error) Handler {
	return func(ctx context.Context, job *Job) error {
		if len(job.Body) == 0 {
			return Dead(fmt.Errorf("the body is empty; wanted JSON for %s", reflect.TypeFor[T]()))
		}
		var body *T // null would leave a T as it is
		if err := json.Unmarshal(job.Body, &body); err != nil {
			return Dead(fmt.Errorf("decode the body as JSON for %s: %w", reflect.TypeFor[T](), err))
		}
		if body == nil {
			return Dead(fmt.Errorf("the body is null; wanted JSON for %s", reflect.TypeFor[T]()))
		}
		return handle(ctx, job, *body)
	}
}

// JSONWithResult is like [JSON]. The value that handle returns is the job's result, as application/json:
// see [SetResult]. NaN and infinities become null. If [json.Marshal] refuses the value for another reason,
// the job is confirmed without it: see [SetResultError].
func JSONWithResult[T, R any](handle func(ctx context.Context, job *Job, body T) (R, error)) Handler {
	return JSON(func(ctx context.Context, job *Job, body T) error {
		value, err := handle(ctx, job, body)
		if err != nil {
			return err
		}
		result, err := marshalResult(&value) // the pointer finds a MarshalJSON of *R
		SetResult(ctx, result, "application/json")
		SetResultError(ctx, err)
		return nil
	})
}
