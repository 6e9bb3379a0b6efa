package sqs

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"
)

const (
	wantedURL  = "wanted the queue's URL, such as https://sqs.eu-west-1.amazonaws.com/123456789012/mails"
	regionForm = `[a-z]+(?:-[a-z]+)+-\d+`
)

var (
	// regionalHost matches the usual hosts of each partition, and those for FIPS, for dual stack and of a VPC endpoint.
	regionalHost = regexp.MustCompile(`(?:^|\.)sqs(?:-fips)?\.(` + regionForm + `)\.`)
	// legacyHost matches the hosts that older SDKs return. The one without a region is in us-east-1.
	legacyHost = regexp.MustCompile(`^(?:(` + regionForm + `)\.)?queue\.(amazonaws\.com(?:\.cn)?)$`)
	// queuePath matches an account and a name. Some imitations of SQS have more before them.
	queuePath = regexp.MustCompile(`^((?:/[\w-]+)+/)([\w-]{1,80})$`)
)

// Address says where a queue is.
type Address struct {
	endpoint, region string
	// account is the URL without the name. It is the same for the dead-letter queue.
	account, name string
}

// ParseAddress reads a queue's URL. It uses region only if the host names none. No error quotes the URL.
func ParseAddress(text, region string) (Address, error) {
	text = strings.TrimSpace(text)
	u, err := url.Parse(text)
	switch {
	case strings.HasSuffix(strings.TrimSuffix(text, "/"), ".fifo"):
		return Address{}, errors.New("it names a FIFO queue, whose order the workers would lose; wanted a standard queue")
	case strings.HasPrefix(text, "arn:"):
		return Address{}, errors.New("it is an ARN; " + wantedURL)
	case err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "":
		return Address{}, errors.New("it does not begin with https:// and a host; " + wantedURL)
	case strings.HasPrefix(u.Fragment, "/queues"):
		return Address{}, errors.New("it is a page of the AWS console; " + wantedURL)
	case u.User != nil:
		return Address{}, errors.New("it has a user; wanted credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or from a role")
	}
	path := queuePath.FindStringSubmatch(strings.TrimSuffix(u.Path, "/"))
	if path == nil || u.RawQuery != "" || u.Fragment != "" {
		return Address{}, errors.New("it does not end with an account and a queue's name; " + wantedURL)
	}
	host := strings.ToLower(u.Host)
	a := Address{endpoint: u.Scheme + "://" + host, region: region, name: path[2]}
	a.account = a.endpoint + path[1]
	if match := regionalHost.FindStringSubmatch(host); match != nil {
		a.region = match[1]
	} else if match := legacyHost.FindStringSubmatch(host); match != nil { // a VPC endpoint does not serve these hosts
		a.region = cmp.Or(match[1], "us-east-1")
		a.endpoint = "https://sqs." + a.region + "." + match[2]
	}
	if a.region == "" {
		return Address{}, fmt.Errorf("the host %s names no region; wanted the queue's region in the variable AWS_REGION", host)
	}
	return a, nil
}

// urlOf returns the URL of a queue in the same account and region.
func (a Address) urlOf(name string) *string { return new(a.account + name) }
