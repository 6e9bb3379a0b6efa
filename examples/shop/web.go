package main

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"net/http"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/job"
)

const maxOrderBytes = 64 << 10

// web is the web service. It keeps no state, so any of its pods can answer any request.
type web struct{ invoices *client.Client }

func (s web) routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /invoices", s.submit)
	mux.HandleFunc("GET /invoices/{number}", s.fetch)
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	return mux
}

// jobID gives each order one job, however often its request is repeated.
func jobID(number string) string { return "invoice-" + number }

func (s web) submit(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxOrderBytes))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		refuse(w, http.StatusRequestEntityTooLarge, "an order may have at most 64 KiB")
		return
	}
	var o order
	if err != nil || json.Unmarshal(body, &o) != nil {
		refuse(w, http.StatusBadRequest, "the body must be an order in JSON")
		return
	}
	if err := o.check(); err != nil {
		refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	receipt, err := s.invoices.Submit(r.Context(), client.Job{ID: jobID(o.Number), JSON: o})
	if err != nil {
		fail(w, err)
		return
	}
	for _, warning := range receipt.Warnings {
		log.Printf("%s: %s", receipt.ID, warning)
	}
	url := "/invoices/" + o.Number
	w.Header().Set("Location", url)
	answer(w, http.StatusAccepted, "url", url)
}

func (s web) fetch(w http.ResponseWriter, r *http.Request) {
	number := r.PathValue("number")
	if !orderNumber.MatchString(number) {
		refuse(w, http.StatusNotFound, "there is no such invoice")
		return
	}
	// Result would wait for the job's end, so ask for its state first.
	info, err := s.invoices.Get(r.Context(), jobID(number))
	if err != nil {
		fail(w, err)
		return
	}
	if !info.State.Ended() {
		w.Header().Set("Retry-After", "1")
		answer(w, http.StatusAccepted, "state", string(info.State))
		return
	}
	result, err := s.invoices.Result(r.Context(), info.ID)
	if err != nil {
		fail(w, err)
		return
	}
	w.Header().Set("Content-Type", result.ContentType)
	_, _ = w.Write(result.Body) // fails only if the user has left
}

// fail turns an error of the client into an answer. The error's text is for the log, and not for users.
func fail(w http.ResponseWriter, err error) {
	refusal, refused := errors.AsType[*client.RefusedError](err)
	switch {
	case errors.Is(err, client.ErrIDTaken):
		refuse(w, http.StatusConflict, "an earlier order has this number")
	case refused && refusal.Status == http.StatusNotFound:
		refuse(w, http.StatusNotFound, "there is no such invoice")
	case refused && refusal.Job != nil && refusal.Job.State != job.Confirmed: // dead or canceled
		refuse(w, http.StatusConflict, "the invoice could not be made")
	case refused && refusal.Status == http.StatusGone:
		refuse(w, http.StatusGone, "the invoice is no longer kept")
	case errors.Is(err, client.ErrUnavailable): // the backlog is full, or the Producer is away
		log.Print(err)
		w.Header().Set("Retry-After", "5")
		refuse(w, http.StatusServiceUnavailable, "the shop is busy; repeat the request")
	default: // for example, the Producer refuses the token
		log.Print(err)
		refuse(w, http.StatusInternalServerError, "internal error")
	}
}

func refuse(w http.ResponseWriter, status int, problem string) { answer(w, status, "error", problem) }

// answer sends a JSON object with one field.
func answer(w http.ResponseWriter, status int, name, value string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]string{name: value}) // fails only if the user has left
}
