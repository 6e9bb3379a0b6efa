package rabbitmq

import (
	"cmp"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/stretchr/testify/assert"

	"github.com/workpull/operator/job"
)

func TestAHighPriorityOfTheBrokerMakesAHighJob(t *testing.T) {
	eachVersion(t, func(r *rig) {
		r.declare(mails, "classic", amqp.Table{"x-max-priority": 10})
		r.publish(amqp.Publishing{MessageId: "none"}, amqp.Publishing{MessageId: "four", Priority: 4},
			amqp.Publishing{MessageId: "five", Priority: 5}, amqp.Publishing{MessageId: "nine", Priority: 9},
			amqp.Publishing{MessageId: "header", Priority: 9, Headers: amqp.Table{"Workpull-Priority": "low"}})
		r.startRelay()
		for id, want := range map[string]job.Priority{"none": job.Normal, "four": job.Normal, "five": job.High, "nine": job.High, "header": job.Low} {
			assert.Equal(r, want, cmp.Or(r.producer.Job(r, id).Priority, job.Normal), id)
		}
	})
}

func TestAnUrgentMessagePassesMoreMessagesThanTheDefaultBacklog(t *testing.T) {
	eachVersion(t, func(r *rig) {
		r.declare(mails, "classic", nil)
		bulk := numbered("m", 13_000)
		for i := range bulk {
			bulk[i].Headers = amqp.Table{"Workpull-Priority": "low", "Workpull-Group": "noisy"}
		}
		r.publish(append(bulk, amqp.Publishing{MessageId: "urgent", Priority: 9})...)
		r.startRelay()
		assert.Equal(r, job.High, r.producer.Job(r, "urgent").Priority, "it is stored although no worker makes room")
	})
}
