package podstate

import (
	"regexp"
	"strings"

	"github.com/workpull/operator/internal/mask"
)

// messageLimit is the length of the longest message of the cluster in a condition, in bytes. It has room
// for a cause and its remedy. The note of an Event holds 1,024 bytes.
const messageLimit = 600

// noise is what messages of the cluster hold beside the cause: names and identities of the
// pod, the kubelet's pause between two tries, local addresses, and the layers that passed an
// error on.
var noise = []*regexp.Regexp{
	regexp.MustCompile(` \(pod: "[^"]*", container: [^)]*\)`),
	regexp.MustCompile(` (for Container "[^"]*" )?in Pod "[^"]*"`),
	regexp.MustCompile(`^Back-off pulling image "[^"]*": \w+: `),
	regexp.MustCompile(`rpc error: code = \w+ desc = `),
	regexp.MustCompile(`failed to pull and unpack image "[^"]*": `),
	regexp.MustCompile(`failed to resolve reference "[^"]*": `),
	regexp.MustCompile(`failed to create containerd task: `),
	regexp.MustCompile(`failed to create shim task: `),
	regexp.MustCompile(`OCI runtime \w+ failed: `),
	regexp.MustCompile(`\S+:[0-9]+->`), // the local end of a connection
}

// unknownClass is containerd's class at the end of an error. A cause such as "unknown host" does not match.
var unknownClass = regexp.MustCompile(`: unknown(\s*$|[,;:)"])`)

// ids differ from try to try.
var ids = regexp.MustCompile(`/proc/[0-9]+|[0-9a-f]{32,}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// Plain returns a message of the cluster without the parts that differ from pod to pod and from
// try to try. The same cause gives the same message, and the status is not written again.
// It is masked, because it can quote a container's log or command.
func Plain(message string) string {
	message = mask.Text(message)
	for _, n := range noise {
		message = n.ReplaceAllString(message, "")
	}
	message = unknownClass.ReplaceAllString(message, "$1")
	message = ids.ReplaceAllString(message, "…")
	message = strings.Join(strings.Fields(message), " ")
	if len(message) > messageLimit {
		message = strings.ToValidUTF8(message[:messageLimit], "") + "…"
	}
	return message
}
