// Package mototest runs moto, an imitation of SQS, which `make brokers-setup` installs. Nothing here reaches AWS.
//
// Moto keeps its queues only in memory, while SQS keeps them over an outage. So Stop and Start do not end moto.
// They end and start a TCP proxy in front of it.
package mototest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
)

// The region of the queues, and keys that belong to no account.
const (
	Region    = "us-east-1"
	AccessKey = "testing"
	SecretKey = "testing"
)

// launch runs moto so that Python changes threads only when one waits. Moto replaces a queue's list of messages without
// a lock, so concurrent requests could otherwise lose a message, or bring a deleted one back.
const launch = "import sys; from moto.server import main; sys.setswitchinterval(600); main()"

// Server is a moto behind a proxy.
type Server struct {
	// URL is the endpoint. The URLs of the queues begin with it.
	URL string

	address, motoAddress string
	proxy                *proxy
}

// New starts a server that ends with the test. With -short, it skips the test.
func New(t testing.TB) *Server {
	t.Helper()
	if testing.Short() {
		t.Skip("it starts moto")
	}
	program, ports := programs.Path(t, programs.Moto), testport.Free(t, 2)
	s := &Server{address: fmt.Sprint("127.0.0.1:", ports[0]), motoAddress: fmt.Sprint("127.0.0.1:", ports[1])}
	s.URL = "http://" + s.address
	cmd := exec.Command(filepath.Join(filepath.Dir(program), "python"), "-c", launch, "--host", "127.0.0.1", "--port", strconv.Itoa(ports[1]))
	cmd.Dir, cmd.Env = t.TempDir(), s.Environment()
	moto, err := testchild.StartServer(cmd, filepath.Join(cmd.Dir, "log"), syscall.SIGKILL)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, moto.End(syscall.SIGKILL)) })
	moto.AwaitListening(t, s.motoAddress)
	s.Start(t)
	t.Cleanup(s.Stop)
	s.Call(t, "ListQueues", struct{}{}, nil) // moto loads a service at its first request, and concurrent first requests can fail
	return s
}

// Environment returns the variables for a process that uses the AWS SDK. They give it fixed keys and this server as its
// endpoint, and turn off instance metadata and the user's files. The process should inherit no other variable named AWS_*.
func (s *Server) Environment() []string {
	return []string{
		"AWS_ACCESS_KEY_ID=" + AccessKey, "AWS_SECRET_ACCESS_KEY=" + SecretKey, "AWS_REGION=" + Region, "AWS_ENDPOINT_URL=" + s.URL,
		"AWS_EC2_METADATA_DISABLED=true", "AWS_CONFIG_FILE=" + os.DevNull, "AWS_SHARED_CREDENTIALS_FILE=" + os.DevNull,
		"AWS_ENDPOINT_URL_STS=" + s.URL, // the SDK ignores AWS_ENDPOINT_URL when it gets credentials
	}
}

// Stop drops all connections and refuses new ones. The queues keep their messages.
func (s *Server) Stop() { s.proxy.close() }

// Start accepts connections again after Stop.
func (s *Server) Start(t testing.TB) {
	t.Helper()
	var err error
	s.proxy, err = startProxy(s.address, s.motoAddress)
	require.NoError(t, err)
}

// Call performs an action of SQS's JSON API, such as SendMessage, and decodes the answer into output unless that is nil.
// It bypasses the proxy, so it also works after Stop.
func (s *Server) Call(t testing.TB, action string, input, output any) {
	t.Helper()
	body, err := json.Marshal(input)
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(await.Context(t), http.MethodPost, "http://"+s.motoAddress, bytes.NewReader(body))
	require.NoError(t, err)
	request.Host = s.address // moto builds the URLs of queues from it
	request.Header.Set("Content-Type", "application/x-amz-json-1.0")
	request.Header.Set("X-Amz-Target", "AmazonSQS."+action)
	// Moto reads the service and the region here, and checks no signature.
	request.Header.Set("Authorization", "AWS4-HMAC-SHA256 Credential="+AccessKey+"/20200101/"+Region+"/sqs/aws4_request, SignedHeaders=host, Signature=0")
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, response.StatusCode, "%s: %s", action, answer)
	if output != nil {
		require.NoError(t, json.Unmarshal(answer, output))
	}
}

// Queue creates a queue and returns its URL. The attributes may be nil.
func (s *Server) Queue(t testing.TB, name string, attributes map[string]string) string {
	t.Helper()
	input := map[string]any{"QueueName": name}
	if attributes != nil {
		input["Attributes"] = attributes
	}
	var created struct{ QueueURL string }
	s.Call(t, "CreateQueue", input, &created)
	return created.QueueURL
}

// Attributes returns all attributes of a queue, such as QueueArn.
func (s *Server) Attributes(t testing.TB, queueURL string) map[string]string {
	t.Helper()
	var queue struct{ Attributes map[string]string }
	s.Call(t, "GetQueueAttributes", map[string]any{"QueueUrl": queueURL, "AttributeNames": []string{"All"}}, &queue)
	return queue.Attributes
}
