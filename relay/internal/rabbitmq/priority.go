package rabbitmq

import (
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/relay/internal/broker"
)

// leastHighPriority is the first one above the default of JMS and AMQP 1.0. AMQP does not reveal a queue's own range.
const leastHighPriority = 5

// priorityOf returns the option for a message's priority property. Most of a backlog waits in the producer, where the
// broker's order no longer applies. No value means low, because 0 is also what a message without a priority has.
func priorityOf(priority uint8) broker.Header {
	if priority < leastHighPriority {
		return broker.Header{}
	}
	return broker.Header{Name: joboption.Priority().Header, Value: string(job.High)}
}
