package sqs

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/workpull/operator/relay/internal/relay"
)

var errNoPolicy = errors.New("the queue has no redrive policy; wanted one that names a dead-letter queue")

// aside sets messages aside: in the dead-letter queue if it can, and otherwise hidden in their own queue.
type aside struct {
	client *client
	hidden *hidden
	logger *slog.Logger
	warned bool // the log has had the warning since the last successful copy
}

// put reads the redrive policy each time, so that it notices a new one.
func (a *aside) put(ctx context.Context, refused []*delivery) error {
	if len(refused) == 0 {
		return nil
	}
	source, err := a.client.attributes(ctx, a.client.name)
	for _, d := range refused {
		if err == nil && d.Receipt.Held() {
			err = a.putOne(ctx, d, source)
		}
	}
	return err
}

func (a *aside) putOne(ctx context.Context, d *delivery, source attributes) error {
	r := d.Receipt
	uncopied := a.copy(ctx, d, source.deadLetters)
	if uncopied == nil {
		r.copied, a.warned = true, false
		return a.client.remove(ctx, []*Receipt{r})
	}
	return a.client.hide(ctx, []*Receipt{r}, hideTime, func(*Receipt) {
		r.end()
		a.hidden.add(r.id, time.Now())
		if !a.warned {
			a.warned = true
			a.logger.Warn("messages that are set aside stay hidden in their queue, and SQS deletes them at the end of its retention period",
				"retentionPeriod", source.retention.String(), "cause", uncopied)
		}
	})
}

func (a *aside) copy(ctx context.Context, d *delivery, to string) error {
	if to == "" {
		return errNoPolicy
	}
	err := a.client.send(ctx, to, d.Receipt.copy(d.Message.Body, d.Outcome.Reason))
	if hasCode(err, "InvalidParameterValue") { // the reason counts towards the size limit, which each queue can set
		err = a.client.send(ctx, to, d.Receipt.copy(d.Message.Body, ""))
	}
	return err
}

// count counts all messages of the dead-letter queue as set aside, also those that SQS has moved there.
func (a *aside) count(ctx context.Context) (relay.Counts, error) {
	source, err := a.client.attributes(ctx, a.client.name)
	if err != nil {
		return relay.Counts{}, err
	}
	hiddenNow := min(a.hidden.count(time.Now()), source.inFlight) // the queue may have been purged
	var dead attributes
	if source.deadLetters != "" {
		dead, err = a.client.attributes(ctx, source.deadLetters)
	}
	counts := relay.Counts{Waiting: new(source.visible + source.inFlight - hiddenNow)}
	if err == nil || hiddenNow > 0 { // hidden messages need attention most when the dead-letter queue is out of reach
		counts.SetAside = new(dead.visible + dead.inFlight + hiddenNow)
	}
	return counts, err
}
