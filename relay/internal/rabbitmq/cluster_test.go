package rabbitmq

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/rabbittest"
)

// moveTo makes the rig, and new connections of its relays, use another node.
func (r *rig) moveTo(node *rabbittest.Server) {
	r.host = r.host.At(node)
	r.server = node
	r.correctURL()
	r.connect()
}

// replica returns a field of the metrics that a node has for its replica of the queue.
func (r *rig) replica(node *rabbittest.Server, field string) string {
	return node.Eval(r, fmt.Sprintf("maps:get(%s, ra:key_metrics({'%s_%s', node()}))", field, r.host.Name, mails))
}

// roles waits until one of two nodes leads the queue.
func (r *rig) roles(a, b *rabbittest.Server) (leader, follower *rabbittest.Server) {
	await.True(r, "the queue has a leader", func() bool {
		a, b = b, a
		return r.replica(a, "state") == "leader"
	})
	return a, b
}

func TestAClusterThatLosesNodesLosesNoMessage(t *testing.T) {
	t.Parallel()
	first := rabbittest.New(t, rabbittest.V4, rabbittest.Options{})
	second, third := first.Join(t), first.Join(t)
	r := newRig(t, first)
	r.declare(mails, "quorum", nil)
	r.publish(numbered("before", 100)...)
	relay, worker := r.startRelay(), r.startWorker()
	relay.Await(r, working)

	t.Log("The node that leads the queue, and on which the relay has created the set-aside queue, is lost.")
	first.Kill(r)
	leader, follower := r.roles(second, third)
	r.moveTo(follower)
	r.publish(append(numbered("after", 100), bad("bad"))...)
	r.awaitRuns(worker, 200)
	assert.Equal(r, "bad", r.take(aside).MessageId)
	relay.stop()

	t.Log("The next leader is lost too, so the relay's node has neither messages nor counts.")
	relay = r.startRelay()
	relay.health.Until(r, "the relay has counted", func(report relaystatus.Report) bool { return report.Waiting != nil })
	leader.Kill(r)
	report := relay.health.Await(r, relaystatus.Failing)
	assert.Contains(r, report.Message, "majority")
	assert.Nil(r, report.Waiting)
	leader.Start(r)
	relay.health.Await(r, relaystatus.Working)
	relay.stop()

	t.Log("Only the leader is left. It stores each attempt to subscribe, and each will use up a delivery.")
	leader, follower = r.roles(leader, follower)
	r.moveTo(leader)
	r.publish(good("waiting"))
	follower.Kill(r)
	leader.Eval(r, "application:set_env(kernel, net_ticktime, -4)") // a subscription times out after this plus 5 s
	wire, _ := r.useWire(leader.Address)
	relay = r.startRelay()
	relay.Await(r, errNoMajority.Error())
	stored, opened := r.replica(leader, "last_index"), wire.opened.Load()
	await.True(r, "the relay has tried again", func() bool { return wire.opened.Load() >= opened+4 })
	assert.Equal(r, stored, r.replica(leader, "last_index"))
	leader.Eval(r, "application:set_env(kernel, net_ticktime, 60)")
	follower.Start(r)
	r.publish(good("new"))
	r.awaitRuns(worker, 202)
}

func TestAnOutageOfHoursUsesUpFewerDeliveriesThanTheDefaultLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var o outage
		counts, attempts := amqp.Queue{Messages: 1}, 0
		for end := time.Now().Add(4 * time.Hour); time.Now().Before(end); time.Sleep(2 * time.Second) {
			if o.check(counts) == nil {
				attempts++
				o.record(counts, errNoMajority)
			}
		}
		assert.Less(t, attempts, 20)
		require.ErrorIs(t, o.check(counts), errNoMajority)
		assert.NoError(t, o.check(amqp.Queue{Messages: 2}), "a queue whose counts change has a majority")
	})
}
