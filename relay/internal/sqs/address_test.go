package sqs

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheHostNamesTheRegionAndTheEndpoint(t *testing.T) {
	const ofVariable = "ap-south-2"
	for origin, want := range map[string]struct{ region, endpoint string }{
		"https://sqs.eu-west-1.amazonaws.com":                         {region: "eu-west-1"},
		"https://sqs.cn-northwest-1.amazonaws.com.cn":                 {region: "cn-northwest-1"},
		"https://sqs.us-gov-west-1.amazonaws.com":                     {region: "us-gov-west-1"},
		"https://sqs.eusc-de-east-1.amazonaws.eu":                     {region: "eusc-de-east-1"},
		"https://sqs-fips.us-east-2.amazonaws.com":                    {region: "us-east-2"},
		"https://sqs.eu-west-1.api.aws":                               {region: "eu-west-1"},
		"https://vpce-0a1b-c2d3.sqs.eu-west-1.vpce.amazonaws.com":     {region: "eu-west-1"},
		"https://vpce-0a1b-us-east-1a.sqs.us-east-1.vpce.example:443": {region: "us-east-1"},
		"https://queue.amazonaws.com":                                 {"us-east-1", "https://sqs.us-east-1.amazonaws.com"},
		"https://eu-west-1.queue.amazonaws.com":                       {"eu-west-1", "https://sqs.eu-west-1.amazonaws.com"},
		"https://cn-north-1.queue.amazonaws.com.cn":                   {"cn-north-1", "https://sqs.cn-north-1.amazonaws.com.cn"},
		"http://127.0.0.1:5000":                                       {region: ofVariable},
		"http://sqs.tests.svc:9324":                                   {region: ofVariable},
	} {
		a, err := ParseAddress(origin+"/123456789012/mails\n", ofVariable)
		require.NoError(t, err, origin)
		if want.endpoint == "" {
			want.endpoint = origin
		}
		assert.Equal(t, want.region, a.region, origin)
		assert.Equal(t, want.endpoint, a.endpoint, origin)
		assert.Equal(t, origin+"/123456789012/mails", *a.urlOf(a.name))
		assert.Equal(t, origin+"/123456789012/dead", *a.urlOf("dead"))
	}
}

func TestWhatIsNoStandardQueuesURLIsRefused(t *testing.T) {
	const host = "https://sqs.eu-west-1.amazonaws.com"
	for text, want := range map[string]string{
		"arn:aws:sqs:eu-west-1:123456789012:mails": "an ARN",
		"mails": "https://",
		"sqs.eu-west-1.amazonaws.com/123456789012/mails": "https://",
		host:                            "a queue's name",
		host + "/123456789012/":         "a queue's name",
		host + "/123456789012/my mails": "a queue's name",
		host + "/123456789012/mails?token=hunter2": "a queue's name",
		host + "/1/" + strings.Repeat("a", 81):     "a queue's name",
		host + "/123456789012/mails.fifo":          "FIFO",
		host + "/123456789012/mails.fifo/":         "FIFO",
		"https://key:hunter2@example.com/1/mails":  "AWS_ACCESS_KEY_ID",
		"https://key:hunter2/@example.com/1/mails": "https://",
		"http://127.0.0.1:5000/123456789012/mails": "AWS_REGION",

		"https://eu-west-1.console.aws.amazon.com/sqs/v3/home?region=eu-west-1#/queues/https%3A%2F%2Fsqs.eu-west-1.amazonaws.com%2F1%2Fmails": "console",
	} {
		_, err := ParseAddress(text, "")
		require.ErrorContains(t, err, want, text)
		assert.NotContains(t, err.Error(), "hunter2")
	}
}
