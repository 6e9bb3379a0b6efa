package stock

import (
	"context"
	"errors"
	"fmt"

	"github.com/workpull/operator/queue/pebble"
)

// advise adds the remedy to an error, where one is known.
func advise(err error) error {
	var advice string
	switch {
	case errors.Is(err, context.Canceled):
		return errInterrupted
	case errors.Is(err, pebble.ErrBusy):
		advice = "wait for it to end, which takes up to a minute if its kubectl was interrupted"
	case errors.Is(err, pebble.ErrEmptyArchive):
		advice = "run kubectl exec with -i, and check that the file is not empty"
	case errors.Is(err, pebble.ErrNotArchive):
		advice = "use the file exactly as one workpull backup wrote it"
	case errors.Is(err, pebble.ErrRestorePending):
		advice = "restart the producer to apply it, or run workpull restore --cancel"
	case errors.Is(err, pebble.ErrRestoreBegun):
		advice = "restart the producer to complete it; workpull backup --replaced then saves the previous queue"
	case errors.Is(err, pebble.ErrNoSpace):
		advice = "enlarge the volume, run workpull restore --delete-replaced, or restore into a new Producer"
	case errors.Is(err, pebble.ErrFormat):
		advice = "restore it with the release that wrote it, or a later one"
	case errors.Is(err, pebble.ErrDamagedArchive), errors.Is(err, pebble.ErrCorrupt):
		advice = "use another backup"
	default:
		return err
	}
	return fmt.Errorf("%w: %s", err, advice)
}
