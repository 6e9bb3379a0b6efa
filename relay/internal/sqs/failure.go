package sqs

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"

	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/credentials/processcreds"
	"github.com/aws/smithy-go"
)

// The codes of errors, as codeOf returns them.
var (
	denied       = []string{"AccessDenied"}
	missingQueue = []string{"NonExistentQueue", "QueueDoesNotExist"}
	// invalidReceipt has the codes for a message that is deleted, that was delivered again, or that has been held for 12 hours.
	invalidReceipt = []string{"ReceiptHandleIsInvalid", "MessageNotInflight", "InvalidParameterValue"}
	// The text of a badSignature can quote the request, with its session token.
	badSignature   = []string{"SignatureDoesNotMatch", "InvalidSignature", "IncompleteSignature"}
	badCredentials = append([]string{"InvalidClientTokenId", "UnrecognizedClient", "InvalidAccessKeyId", "InvalidSecurity", "ExpiredToken"}, badSignature...)
)

// codeOf returns the code of an error from AWS, or nothing. SQS has several spellings for each.
func codeOf(err error) string {
	refusal, refused := errors.AsType[smithy.APIError](err)
	if !refused {
		return ""
	}
	return strings.TrimSuffix(strings.TrimPrefix(refusal.ErrorCode(), "AWS.SimpleQueueService."), "Exception")
}

func hasCode(err error, codes ...string) bool { return slices.Contains(codes, codeOf(err)) }

// failure replaces the text of the SDK's error, which has a request id and no advice.
type failure struct {
	text  string
	cause error
}

func (f *failure) Error() string { return f.text }
func (f *failure) Unwrap() error { return f.cause }

func credentialsFailure(err error) error {
	text := "cannot get credentials for AWS"
	if call, is := errors.AsType[*smithy.OperationError](err); is && call.ServiceID == "STS" {
		text += " from STS"
	}
	return &failure{text + ": " + causeOf(err) + "; wanted a ServiceAccount with an IAM role that trusts it " +
		"(IRSA or Pod Identity), or the variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", err}
}

func (c *client) callFailure(action, queue string, err error) error {
	text := fmt.Sprintf("%s on the queue %q: %s", action, queue, causeOf(err))
	switch code := codeOf(err); {
	case code == "":
		text += "; check that the relay can reach " + c.endpoint
	case strings.HasPrefix(strings.ToUpper(code), "KMS"):
		text += "; wanted an enabled KMS key that allows the relay kms:Decrypt, and kms:GenerateDataKey for a dead-letter queue"
	case hasCode(err, denied...):
		text += "; wanted a policy that allows the relay sqs:" + action + " on this queue"
	case hasCode(err, missingQueue...):
		text += "; check the URL's account and name, and that the queue is in " + c.region
	case hasCode(err, badCredentials...):
		text += "; check the relay's access key, its secret, its session token and the clock"
	}
	return &failure{text, err}
}

// causeOf returns the part of an error that is the same for each attempt, and has no secret.
func causeOf(err error) string {
	if refusal, is := errors.AsType[smithy.APIError](err); is {
		if hasCode(err, badSignature...) {
			return refusal.ErrorCode()
		}
		return strings.Trim(refusal.ErrorCode()+": "+refusal.ErrorMessage(), ":. \n") // either may be empty
	}
	if _, is := errors.AsType[*processcreds.ProviderError](err); is { // it can quote the program's output
		return "the profile's credential_process has failed"
	}
	if call, is := errors.AsType[*smithy.OperationError](err); is && call.ServiceID == "ec2imds" { // the SDK's last resort
		return "the environment has none, and no role of an EC2 instance is available"
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return "no answer in time"
	}
	if network, is := errors.AsType[*net.OpError](err); is { // without the address, of which AWS has many
		return network.Err.Error()
	}
	if request, is := errors.AsType[*url.Error](err); is {
		return request.Err.Error()
	}
	if answer, is := errors.AsType[*awshttp.ResponseError](err); is { // without the request's id
		return fmt.Sprintf("an unreadable answer with the HTTP status %d", answer.HTTPStatusCode())
	}
	return err.Error()
}
