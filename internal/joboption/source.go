package joboption

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"strings"

	"github.com/workpull/operator/job"
)

// SourceHeader names the source of a batch's lines, such as a relay's queue or table. A producer repeats it in its
// answer to a batch without a body.
const SourceHeader = "Workpull-Source"

// RowKindHeader is the job's header with the values of an outbox's columns such as event_type.
const RowKindHeader = "outbox-kind"

// SQSGroupHeader is the job's header with an SQS message's MessageGroupId, which is also the job's default group.
const SQSGroupHeader = "sqs-message-group-id"

// WantedSource describes the values that ValidSource accepts.
const WantedSource = "1 to 300 bytes of printable UTF-8 text without spaces at its ends, such as a queue's name"

// ValidSource reports whether a text can be a job.Options.Source.
func ValidSource(text string) bool {
	return text != "" && len(text) <= job.MaxSourceBytes && text == strings.TrimSpace(text) && !strings.ContainsFunc(text, unprintable)
}

// SourceAt returns the source for a queue or table with a name of at most 255 bytes. It ends with a hash of the
// server, so that equal names on two servers are two sources.
func SourceAt(name, server string) string {
	sum := sha256.Sum256([]byte(name + "\x00" + server))
	name = strings.Map(func(r rune) rune {
		if unprintable(r) {
			return '-'
		}
		return r
	}, name)
	return fmt.Sprintf("%s~%x", strings.TrimSpace(name), sum[:4])
}

var serverHash = regexp.MustCompile(`~[0-9a-f]{8}$`)

// SourceName returns a source without the hash of SourceAt.
func SourceName(source string) string { return serverHash.ReplaceAllString(source, "") }

// sourceMark begins no group's name, because it is not printable.
const sourceMark = "\x00"

// Turn returns the name under which a job takes turns and has its share of the backlog. That is its group, or else a
// name for its source, or else "".
func Turn(o *job.Options) string {
	if o.Group != "" || o.Source == "" {
		return o.Group
	}
	return sourceMark + o.Source
}

// IsGroup reports whether a result of Turn is a group.
func IsGroup(turn string) bool { return turn != "" && !strings.HasPrefix(turn, sourceMark) }
