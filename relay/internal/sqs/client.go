package sqs

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/ratelimit"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	sdk "github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/aws/smithy-go/logging"
)

const (
	// callTimeout bounds a call with its retries, and with the wait of a long poll.
	callTimeout = 12 * time.Second
	// longestBackoff bounds the pause before each of the SDK's two retries.
	longestBackoff = 500 * time.Millisecond
)

// client calls SQS, and explains its errors. It is safe for concurrent use.
type client struct {
	Address
	// api is nil before the first call, and after a fault of the credentials. The next call then reads their files again.
	api atomic.Pointer[sdk.Client]
}

// call runs a request on a queue. The action is the one that IAM must allow for it.
func (c *client) call(ctx context.Context, action, queue string, request func(context.Context, *sdk.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	api, err := c.authenticate(ctx)
	if err != nil {
		c.api.Store(nil)
		return credentialsFailure(err)
	}
	if err = request(ctx, api); err == nil {
		return nil
	}
	if hasCode(err, badCredentials...) {
		c.api.Store(nil)
	}
	return c.callFailure(action, queue, err)
}

// authenticate returns a client that has credentials in its cache.
func (c *client) authenticate(ctx context.Context) (*sdk.Client, error) {
	api := c.api.Load()
	if api == nil {
		// STS is called in the region of AWS_REGION if that is set, because a private cluster may reach no other.
		settings, err := config.LoadDefaultConfig(ctx, config.WithDefaultRegion(c.region), config.WithLogger(logging.Nop{}),
			config.WithRetryer(newRetryer), config.WithHTTPClient(awshttp.NewBuildableClient().WithTimeout(2*callTimeout)))
		if err != nil {
			return nil, err
		}
		api = sdk.NewFromConfig(settings, func(o *sdk.Options) {
			o.Region, o.BaseEndpoint = c.region, &c.endpoint
			// With one of these variables, the SDK would refuse any endpoint. They still apply to STS.
			o.EndpointOptions.UseFIPSEndpoint = aws.FIPSEndpointStateDisabled
			o.EndpointOptions.UseDualStackEndpoint = aws.DualStackEndpointStateDisabled
		})
		c.api.Store(api)
	}
	_, err := api.Options().Credentials.Retrieve(ctx)
	return api, err
}

// newRetryer has no quota of retries, whose error would hide the cause of a long outage.
func newRetryer() aws.Retryer {
	return retry.NewStandard(func(o *retry.StandardOptions) { o.MaxBackoff, o.RateLimiter = longestBackoff, ratelimit.None })
}

// attributes describe a queue. The numbers of messages are approximate.
type attributes struct {
	visible, inFlight int64
	retention         time.Duration
	// deadLetters is the name of the dead-letter queue, or empty.
	deadLetters string
}

func (c *client) attributes(ctx context.Context, queue string) (a attributes, _ error) {
	err := c.call(ctx, "GetQueueAttributes", queue, func(ctx context.Context, api *sdk.Client) error {
		answer, err := api.GetQueueAttributes(ctx, &sdk.GetQueueAttributesInput{QueueUrl: c.urlOf(queue), AttributeNames: []types.QueueAttributeName{
			types.QueueAttributeNameApproximateNumberOfMessages, types.QueueAttributeNameApproximateNumberOfMessagesNotVisible,
			types.QueueAttributeNameMessageRetentionPeriod, types.QueueAttributeNameRedrivePolicy,
		}})
		if err == nil {
			a, err = parseAttributes(answer.Attributes)
		}
		return err
	})
	return a, err
}

func parseAttributes(values map[string]string) (attributes, error) {
	number := func(name types.QueueAttributeName) int64 {
		n, _ := strconv.ParseInt(values[string(name)], 10, 64) // an imitation may lack an attribute
		return n
	}
	var policy struct{ DeadLetterTargetArn string }
	if text := values[string(types.QueueAttributeNameRedrivePolicy)]; text != "" {
		if err := json.Unmarshal([]byte(text), &policy); err != nil {
			return attributes{}, fmt.Errorf("read the redrive policy: %w", err)
		}
	}
	return attributes{
		visible:     number(types.QueueAttributeNameApproximateNumberOfMessages),
		inFlight:    number(types.QueueAttributeNameApproximateNumberOfMessagesNotVisible),
		retention:   time.Duration(number(types.QueueAttributeNameMessageRetentionPeriod)) * time.Second,
		deadLetters: policy.DeadLetterTargetArn[strings.LastIndex(policy.DeadLetterTargetArn, ":")+1:],
	}, nil
}

// receive waits for messages, and hides them from other consumers for the time of a lease.
func (c *client) receive(ctx context.Context, limit int, wait, lease time.Duration) (messages []types.Message, _ error) {
	err := c.call(ctx, "ReceiveMessage", c.name, func(ctx context.Context, api *sdk.Client) error {
		answer, err := api.ReceiveMessage(ctx, &sdk.ReceiveMessageInput{
			QueueUrl: c.urlOf(c.name), MaxNumberOfMessages: int32(limit), WaitTimeSeconds: seconds(wait), VisibilityTimeout: seconds(lease),
			MessageAttributeNames: []string{"All"}, MessageSystemAttributeNames: []types.MessageSystemAttributeName{types.MessageSystemAttributeNameAll},
		})
		if err == nil {
			messages = answer.Messages
		}
		return err
	})
	return messages, err
}

func (c *client) send(ctx context.Context, queue string, message *sdk.SendMessageInput) error {
	message.QueueUrl = c.urlOf(queue)
	return c.call(ctx, "SendMessage", queue, func(ctx context.Context, api *sdk.Client) error {
		_, err := api.SendMessage(ctx, message)
		return err
	})
}

func seconds(d time.Duration) int32 { return int32(d / time.Second) }
