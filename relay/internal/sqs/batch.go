package sqs

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	sdk "github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/aws/smithy-go"
)

// batchSize is the number of messages that SQS allows in one call.
const batchSize = 10

// remove deletes messages, and ends their leases.
func (c *client) remove(ctx context.Context, receipts []*Receipt) error {
	return c.inBatches(ctx, "DeleteMessage", receipts, (*Receipt).end,
		func(ctx context.Context, api *sdk.Client, batch []*Receipt) ([]types.BatchResultErrorEntry, error) {
			input := &sdk.DeleteMessageBatchInput{QueueUrl: c.urlOf(c.name)}
			for i, r := range batch {
				input.Entries = append(input.Entries, types.DeleteMessageBatchRequestEntry{Id: new(strconv.Itoa(i)), ReceiptHandle: &r.handle})
			}
			answer, err := api.DeleteMessageBatch(ctx, input)
			if err != nil {
				return nil, err
			}
			return answer.Failed, nil
		})
}

// hide sets the time from now for which messages stay invisible. It calls done for each one for which that has succeeded.
func (c *client) hide(ctx context.Context, receipts []*Receipt, timeout time.Duration, done func(*Receipt)) error {
	return c.inBatches(ctx, "ChangeMessageVisibility", receipts, done,
		func(ctx context.Context, api *sdk.Client, batch []*Receipt) ([]types.BatchResultErrorEntry, error) {
			input := &sdk.ChangeMessageVisibilityBatchInput{QueueUrl: c.urlOf(c.name)}
			for i, r := range batch {
				input.Entries = append(input.Entries, types.ChangeMessageVisibilityBatchRequestEntry{
					Id: new(strconv.Itoa(i)), ReceiptHandle: &r.handle, VisibilityTimeout: seconds(timeout),
				})
			}
			answer, err := api.ChangeMessageVisibilityBatch(ctx, input)
			if err != nil {
				return nil, err
			}
			return answer.Failed, nil
		})
}

// batchRequest returns the entries that have failed. The id of an entry is its index.
type batchRequest func(context.Context, *sdk.Client, []*Receipt) ([]types.BatchResultErrorEntry, error)

// inBatches makes its calls side by side, and returns the first failure. It ends the lease of a receipt that SQS calls invalid.
func (c *client) inBatches(ctx context.Context, action string, receipts []*Receipt, done func(*Receipt), request batchRequest) error {
	batches := slices.Collect(slices.Chunk(receipts, batchSize))
	return sideBySide(len(batches), func(i int) error {
		return c.call(ctx, action, c.name, func(ctx context.Context, api *sdk.Client) error {
			failed, err := request(ctx, api, batches[i])
			if err != nil {
				return err
			}
			for index, r := range batches[i] {
				switch refusal := entryError(failed, index, r); {
				case refusal == nil:
					done(r)
				case hasCode(refusal, invalidReceipt...):
					r.end()
				default:
					err = cmp.Or(err, refusal)
				}
			}
			return err
		})
	})
}

func entryError(failed []types.BatchResultErrorEntry, index int, r *Receipt) error {
	for _, entry := range failed {
		if aws.ToString(entry.Id) == strconv.Itoa(index) {
			return &smithy.GenericAPIError{Code: aws.ToString(entry.Code), Message: strings.ReplaceAll(aws.ToString(entry.Message), r.handle, "...")}
		}
	}
	return nil
}

// sideBySide returns the first error, when all calls have ended.
func sideBySide(calls int, call func(index int) error) error {
	errs := make([]error, calls)
	var running sync.WaitGroup
	for i := range calls {
		running.Go(func() { errs[i] = call(i) })
	}
	running.Wait()
	return cmp.Or(errs...)
}
