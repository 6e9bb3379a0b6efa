package sqs

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/mototest"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/relay/internal/relay"
	"github.com/workpull/operator/relay/internal/relaytest"
)

// TestMain turns off DNS, so that the SDK cannot find AWS if it ignores an endpoint.
func TestMain(m *testing.M) {
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("the tests may use only loopback addresses")
	}}
	m.Run()
}

// startMoto replaces all of the SDK's variables, so that no test can reach AWS. Only subtests can run in parallel after it.
func startMoto(t *testing.T) *mototest.Server {
	moto := mototest.New(t)
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	for _, variable := range moto.Environment() {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
	return moto
}

func serve(t *testing.T, handler http.HandlerFunc) (url string) {
	listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", testport.Free(t, 1)[0]))
	require.NoError(t, err)
	server := &http.Server{Handler: handler}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	return "http://" + listener.Addr().String()
}

// request is what the tests read of a request to SQS.
type request struct {
	Action                               string
	Header                               http.Header
	QueueURL                             string
	MaxNumberOfMessages, WaitTimeSeconds int
	MessageAttributes                    attributeMap
	Entries                              []struct{ ID, ReceiptHandle string }
}

// fault answers a request in place of moto, or returns false.
type fault func(http.ResponseWriter, *request) bool

// refusal is an error as SQS sends it, with the older code in a header.
func refusal(code, message string) fault {
	return func(w http.ResponseWriter, _ *request) bool {
		w.Header().Set("X-Amzn-Query-Error", code+";Sender")
		w.WriteHeader(http.StatusBadRequest)
		_ = json.NewEncoder(w).Encode(map[string]string{"__type": "com.amazonaws.sqs#" + code, "message": message})
		return true
	}
}

var denial = refusal("AccessDenied", "User: relay is not authorized.")

// failedEntry reports that the first entry of a batch has failed, and that the others have succeeded.
func failedEntry(code string) fault {
	return func(w http.ResponseWriter, r *request) bool {
		_ = json.NewEncoder(w).Encode(map[string]any{"Failed": []map[string]string{
			{"Id": r.Entries[0].ID, "Code": code, "Message": "Value " + r.Entries[0].ReceiptHandle + " has failed."},
		}})
		return true
	}
}

// rig is a queue of moto, and its client. A proxy between them records the requests, and makes the faults that moto cannot.
type rig struct {
	*queue
	t    *testing.T
	moto *mototest.Server
	url  string
	log  *relaytest.Log

	mu       sync.Mutex
	faults   map[string]fault
	requests []*request
}

var queues atomic.Int64

func newRig(t *testing.T, moto *mototest.Server) *rig {
	name := fmt.Sprint("mails-", queues.Add(1))
	r := &rig{t: t, moto: moto, url: moto.Queue(t, name, nil), log: new(relaytest.Log), faults: map[string]fault{}}
	target, err := url.Parse(moto.URL)
	require.NoError(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	front := serve(t, func(w http.ResponseWriter, in *http.Request) {
		body, _ := io.ReadAll(in.Body)
		in.Body = io.NopCloser(bytes.NewReader(body))
		call := &request{Action: strings.TrimPrefix(in.Header.Get("X-Amz-Target"), "AmazonSQS."), Header: in.Header.Clone()}
		assert.NoError(t, json.Unmarshal(body, call))
		assert.LessOrEqual(t, max(len(call.Entries), call.MaxNumberOfMessages), 10)
		r.mu.Lock()
		r.requests = append(r.requests, call)
		answer := r.faults[call.Action]
		r.mu.Unlock()
		if answer == nil || !answer(w, call) {
			proxy.ServeHTTP(w, in)
		}
	})
	address, err := ParseAddress(strings.Replace(r.url, moto.URL, front, 1), mototest.Region)
	require.NoError(t, err)
	r.queue = newQueue(Config{Address: address, Logger: r.log.Logger()})
	t.Cleanup(func() { assert.NoError(t, r.Close(context.Background())) })
	return r
}

// fail sets the fault of an action, or removes it.
func (r *rig) fail(action string, f fault) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.faults[action] = f
}

func (r *rig) calls(action string) (all []*request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, call := range r.requests {
		if call.Action == action {
			all = append(all, call)
		}
	}
	return all
}

func (r *rig) publish(messages int) {
	for i := range messages {
		r.moto.Call(r.t, "SendMessage", map[string]any{"QueueUrl": r.url, "MessageBody": fmt.Sprint("message ", i)}, nil)
	}
}

// addDeadLetters gives the queue a dead-letter queue, and returns that queue's URL.
func (r *rig) addDeadLetters() string {
	dead := r.moto.Queue(r.t, path.Base(r.url)+"-dead", nil)
	policy := fmt.Sprintf(`{"deadLetterTargetArn":%q,"maxReceiveCount":5}`, r.moto.Attributes(r.t, dead)["QueueArn"])
	r.moto.Call(r.t, "SetQueueAttributes", map[string]any{"QueueUrl": r.url, "Attributes": map[string]string{"RedrivePolicy": policy}}, nil)
	return dead
}

// take receives the messages of one call, and gives them a verdict.
func (r *rig) take(verdict relay.Verdict) []*delivery {
	r.t.Helper()
	batch, err := r.Receive(await.Context(r.t))
	require.NoError(r.t, err)
	require.NotEmpty(r.t, batch)
	for _, d := range batch {
		d.Outcome = relay.Outcome{Verdict: verdict, Reason: "it is bad"}
	}
	return batch
}

// read receives messages as another consumer would.
func (r *rig) read(url string) []types.Message {
	var answer struct{ Messages []types.Message }
	r.moto.Call(r.t, "ReceiveMessage", map[string]any{"QueueUrl": url, "MaxNumberOfMessages": 10, "MessageAttributeNames": []string{"All"}}, &answer)
	return answer.Messages
}

// stock returns the numbers of visible and invisible messages.
func (r *rig) stock() (counts [2]int) {
	all := r.moto.Attributes(r.t, r.url)
	counts[0], _ = strconv.Atoi(all["ApproximateNumberOfMessages"])
	counts[1], _ = strconv.Atoi(all["ApproximateNumberOfMessagesNotVisible"])
	return counts
}

// counts returns the numbers of waiting messages and of those that are set aside.
func (r *rig) counts() [2]int64 {
	r.t.Helper()
	counts, err := r.Count(r.t.Context())
	require.NoError(r.t, err)
	return [2]int64{*counts.Waiting, *counts.SetAside}
}

// withRigs runs each test in parallel, with a queue of its own in one moto.
func withRigs(t *testing.T, tests map[string]func(*testing.T, *rig)) {
	moto := startMoto(t)
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, newRig(t, moto))
		})
	}
}
