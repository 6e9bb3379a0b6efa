package relaytest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
)

// Health is a client of a relay's health address.
type Health struct {
	// Address is free until a relay gets it as --health-address.
	Address string
	*httpapi.Client
}

// NewHealth chooses an address.
func NewHealth(t testing.TB) *Health {
	address := fmt.Sprint("127.0.0.1:", testport.Free(t, 1)[0])
	return &Health{address, &httpapi.Client{URL: "http://" + address, Transport: &http.Transport{DisableKeepAlives: true}}}
}

// Await waits until the relay has a state.
func (h *Health) Await(t testing.TB, state relaystatus.State) relaystatus.Report {
	t.Helper()
	return h.Until(t, "the relay is "+string(state), func(r relaystatus.Report) bool { return r.State == state })
}

// Until returns the first report that meets a condition.
func (h *Health) Until(t testing.TB, what string, condition func(relaystatus.Report) bool) (report relaystatus.Report) {
	t.Helper()
	await.Until(t, what, func() error {
		answer, err := h.Send(t.Context(), http.MethodGet, relaystatus.Path, nil)
		if err != nil {
			return err
		}
		if report = (relaystatus.Report{}); json.Unmarshal(answer.Body, &report) != nil || !condition(report) {
			return fmt.Errorf("its report is %s", answer.Body)
		}
		return nil
	})
	return report
}
