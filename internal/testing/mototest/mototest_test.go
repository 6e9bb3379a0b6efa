package mototest

import (
	"io"
	"net"
	"net/http"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
)

func TestAnOutageDropsConnectionsAndKeepsMessages(t *testing.T) {
	s := New(t)
	queue := s.Queue(t, "mails", nil)
	require.Equal(t, s.URL+"/123456789012/mails", queue)
	s.Call(t, "SendMessage", map[string]string{"QueueUrl": queue, "MessageBody": "hello"}, nil)
	conn, err := net.Dial("tcp", s.address)
	require.NoError(t, err)
	defer conn.Close()
	require.NoError(t, conn.SetDeadline(time.Now().Add(await.Patience)))

	s.Stop()
	_, err = io.ReadAll(conn)
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded)
	_, err = net.Dial("tcp", s.address)
	require.ErrorIs(t, err, syscall.ECONNREFUSED)

	s.Start(t)
	response, err := http.Get(s.URL + "/moto-api/")
	require.NoError(t, err)
	defer response.Body.Close()
	require.Equal(t, http.StatusOK, response.StatusCode)
	require.Equal(t, "1", s.Attributes(t, queue)["ApproximateNumberOfMessages"])
}
