package rabbitmq

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/rabbittest"
)

// requireFailure starts a relay that must fail with one message, and that must work after mend.
// Its URL is the rig's with the replacements, and leads over a wire to the address.
func (r *rig) requireFailure(address string, replacements []string, wanted string, mend func()) {
	r.Helper()
	wire, own := r.useWire(address)
	r.useURL(strings.NewReplacer(append(replacements, r.server.Address, own)...).Replace(r.host.URL))
	start, relay := time.Now(), r.startRelay()
	message := relay.health.Await(r, relaystatus.Failing).Message
	require.Regexp(r, wanted, message)
	await.True(r, "the relay has tried again", func() bool { return wire.opened.Load() >= 5 })
	assert.Equal(r, message, relay.health.Await(r, relaystatus.Failing).Message)
	assert.Equal(r, 1, relay.Count(failing))
	assert.Zero(r, relay.Count(working))
	assert.Less(r, float64(wire.opened.Load()), 12+2*time.Since(start).Seconds(), "the connections")

	mend()
	id := fmt.Sprint("after ", start.UnixNano())
	r.publish(good(id))
	r.producer.Job(r, id)
	relay.stop()
	assert.NotContains(r, relay.String(), rabbittest.Password)
}

func (r *rig) correctURL() { r.useURL(r.host.URL) }

func TestAWrongURLOrQueueIsReportedUntilItIsCorrected(t *testing.T) {
	eachVersion(t, func(r *rig) {
		r.requireFailure(r.server.Address, nil, `the queue "mails" does not exist`, func() { r.declare(mails, "classic", nil) })
		r.requireFailure(r.server.Address, []string{rabbittest.Password, rabbittest.Password + "2"}, "check the URL's user, password", r.correctURL)
		r.requireFailure(r.server.Address, []string{r.host.Name, "elsewhere"}, `virtual host, which is "elsewhere"`, r.correctURL)
		r.requireFailure(r.server.Address, []string{"amqp:", "amqps:"}, "wanted the AMQP port", r.correctURL)
	})
}

func TestAStreamIsRefused(t *testing.T) {
	eachVersion(t, func(r *rig) {
		r.declare(mails, "stream", nil)
		r.requireFailure(r.server.Address, nil, `"mails" is a stream.*wanted a classic or quorum queue`, func() {
			r.delete(mails)
			r.declare(mails, "quorum", nil)
		})
	})
}

func TestEachMissingPermissionIsReportedBeforeAMessageNeedsIt(t *testing.T) {
	eachVersion(t, func(r *rig) {
		r.declare(mails, "quorum", nil)
		user := "user-of-" + r.host.Name
		r.server.Eval(r, fmt.Sprintf(`ok = rabbit_auth_backend_internal:add_user(<<%q>>, <<%q>>, <<"test">>)`, user, rabbittest.Password))
		permit := func(configure, write, read string) {
			r.server.Eval(r, fmt.Sprintf(`ok = rabbit_auth_backend_internal:set_permissions(<<%q>>, <<%q>>, <<%q>>, <<%q>>, <<%q>>, <<"test">>)`,
				user, r.host.Name, configure, write, read))
		}
		const none, write, read = "^$", `^amq\.default$`, `^mails(\.set-aside)?$`
		asUser := []string{rabbittest.User, user}
		permitAll := func() { permit(`^mails\.set-aside$`, write, read) }

		permit(none, write, read)
		r.requireFailure(r.server.Address, asUser, "permission to configure it", permitAll)
		r.delete(aside)
		permit(none, write, read)
		r.requireFailure(r.server.Address, asUser, "permission to configure it", func() { r.declare(aside, "quorum", nil) })
		permit(none, none, read)
		r.requireFailure(r.server.Address, asUser, "permission to write to amq.default", permitAll)
		permit(none, write, none)
		r.requireFailure(r.server.Address, asUser, "access to queue 'mails'.* refused", func() { permit(none, write, read) })

		r.publish(bad("a"))
		r.startRelay().health.Until(r, "the relay counts the message", func(report relaystatus.Report) bool {
			return report.SetAside != nil && *report.SetAside == 1
		})
	})
}

func TestACutOrFrozenConnectionIsReplaced(t *testing.T) {
	t.Parallel()
	r := newRig(t, rabbittest.Shared(t, rabbittest.V4))
	r.declare(mails, "quorum", nil)
	wire, _ := r.useWire(r.server.Address)
	relay := r.startRelay()
	relay.Await(r, working)
	wire.cut()
	r.publish(good("after the cut"))
	r.producer.Job(r, "after the cut")
	r.awaitMessages(mails, 0)
	wire.freeze()
	r.publish(good("after the freeze"))
	r.producer.Job(r, "after the freeze")
	wire.freeze()
	relay.stop()
}
