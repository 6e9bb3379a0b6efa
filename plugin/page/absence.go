package page

import (
	"errors"
	"strings"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/runtime/producer"
)

// absence is why a producer has given no counts.
type absence struct {
	// label has a few words for the Producer's line.
	label, text string
	// forbidden is set if the cause is the user's rights, so that the producer may be well.
	forbidden bool
}

func (a *absence) Error() string { return a.text }

// absenceOf explains the error of a reading. There is a status if the producer itself has answered.
func absenceOf(status *producer.Status, err error, crashes string) *absence {
	cause := errors.New(strings.TrimPrefix(err.Error(), httpapi.ErrUnavailable.Error()+": "))
	switch {
	case site.Forbidden(err):
		return &absence{"no permission", "you lack a permission to ask the producer: " + cause.Error(), true}
	case status != nil:
		return &absence{label: "accepts no jobs", text: "the producer accepts no jobs: " + cause.Error()}
	}
	return &absence{label: "unreachable", text: "the producer cannot be reached: " + site.WithCrashes(cause, crashes).Error()}
}
