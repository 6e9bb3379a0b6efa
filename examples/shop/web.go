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

const maxRequestBytes = 1 << 20

// web is the web service. It keeps no state, so any of its pods can answer any request.
type web struct{ jobs *client.Client }

func (s web) routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /invoices", s.submitOrder)
	mux.HandleFunc("GET /invoices/{name}", s.fetchInvoice)
	mux.HandleFunc("PUT /carts/{email}", s.editCart)
	mux.HandleFunc("PUT /imports/{name}", s.startImport)
	mux.HandleFunc("GET /imports/{name}", s.showImport)
	mux.HandleFunc("DELETE /imports/{name}", s.stopImport)
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	return mux
}

func (s web) submitOrder(w http.ResponseWriter, r *http.Request) {
	var o order
	if !read(w, r, &o, "an order") {
		return
	}
	if err := o.check(); err != nil {
		refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	_, err := s.jobs.Submit(r.Context(), invoiceJob(o))
	if err == nil && o.Email != "" {
		err = s.forgetCart(r.Context(), o.Email)
	}
	accept(w, err, "/invoices/"+o.Number)
}

func (s web) fetchInvoice(w http.ResponseWriter, r *http.Request) {
	if name, ok := pathName(w, r); ok {
		s.sendResult(w, r, invoiceID(name), func(state job.State) (any, error) { return map[string]job.State{"state": state}, nil })
	}
}

// sendResult answers with the result of a job, or with its progress if it has not ended.
func (s web) sendResult(w http.ResponseWriter, r *http.Request, id string, progress func(job.State) (any, error)) {
	// Result would wait for the job's end, so ask for its state first.
	info, err := s.jobs.Get(r.Context(), id)
	if err != nil {
		fail(w, err)
		return
	}
	if !info.State.Ended() {
		report, err := progress(info.State)
		if err != nil {
			fail(w, err)
			return
		}
		w.Header().Set("Retry-After", "1")
		answer(w, http.StatusAccepted, report)
		return
	}
	result, err := s.jobs.Result(r.Context(), id)
	if err != nil {
		fail(w, err)
		return
	}
	w.Header().Set("Content-Type", result.ContentType)
	_, _ = w.Write(result.Body) // fails only if the user has left
}

// read decodes the body of a request, or refuses it.
func read(w http.ResponseWriter, r *http.Request, into any, wanted string) (ok bool) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxRequestBytes))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		refuse(w, http.StatusRequestEntityTooLarge, "a request may have at most 1 MiB")
		return false
	}
	if err != nil || json.Unmarshal(body, into) != nil {
		refuse(w, http.StatusBadRequest, "the body must be "+wanted+" in JSON")
		return false
	}
	return true
}

// pathName returns the order's number or the import's name, or refuses the request.
func pathName(w http.ResponseWriter, r *http.Request) (name string, ok bool) {
	name = r.PathValue("name")
	if ok = plainName.MatchString(name); !ok {
		refuse(w, http.StatusBadRequest, "a number or a name has 1 to 40 letters, digits and dashes")
	}
	return name, ok
}

// accept answers a submission with the URL of its result.
func accept(w http.ResponseWriter, err error, url string) {
	if err != nil {
		fail(w, err)
		return
	}
	w.Header().Set("Location", url)
	answer(w, http.StatusAccepted, map[string]string{"url": url})
}

// fail turns an error of the client into an answer. The error's text is for the log, and not for users.
func fail(w http.ResponseWriter, err error) {
	refusal, refused := errors.AsType[*client.RefusedError](err)
	switch {
	case errors.Is(err, client.ErrIDTaken):
		refuse(w, http.StatusConflict, "an earlier order or import has this number")
	case refused && refusal.Status == http.StatusNotFound:
		refuse(w, http.StatusNotFound, "there is no such invoice or import")
	case refused && refusal.Job != nil && refusal.Job.State != job.Confirmed: // dead or canceled
		refuse(w, http.StatusConflict, "the invoice could not be made")
	case refused && refusal.Status == http.StatusGone:
		refuse(w, http.StatusGone, "the result is no longer kept")
	case errors.Is(err, client.ErrUnavailable): // the backlog is full, or the Producer is away
		log.Print(err)
		w.Header().Set("Retry-After", "5")
		refuse(w, http.StatusServiceUnavailable, "the shop is busy; repeat the request")
	default: // for example, the Producer refuses this client
		log.Print(err)
		refuse(w, http.StatusInternalServerError, "internal error")
	}
}

func refuse(w http.ResponseWriter, status int, problem string) {
	answer(w, status, map[string]string{"error": problem})
}

func answer(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // fails only if the user has left
}
