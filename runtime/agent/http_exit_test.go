package agent

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnswerWithoutALengthOfAServerThatEndsNeedsConfirmOnClose(t *testing.T) {
	outcome := func(confirmOnClose bool, answer string) error {
		k := newKeeper(t)
		k.settings.ConfirmOnClose = confirmOnClose
		ended := k.start(t.Context(), "a", "")
		p := k.accept().gets("a", "")
		require.NoError(t, k.listener.Close())
		p.says(answer).hangsUp()
		return k.outcome(ended)
	}
	const answer = "HTTP/1.0 200 OK\r\n\r\ndone"
	require.Regexp(t, `may have broken off.*set spec.worker.handler.http.confirmOnClose: true`, outcome(false, answer))
	require.NoError(t, outcome(true, answer))
	require.ErrorContains(t, outcome(true, "HTTP/1.0 200 OK\r\nContent-Length: 9\r\n\r\nhalf"), "broke off in its body")
}
