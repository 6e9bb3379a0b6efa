package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
)

type mail struct {
	To      string `json:"to"`
	Subject string `json:"subject"`
	HTML    string `json:"html,omitempty"`
}

// followWithMail submits the mail that belongs to a job. Mails are jobs of their own, so that one lane limits them all.
func (h handlers) followWithMail(ctx context.Context, parent *worker.Job, m mail) error {
	_, err := h.jobs.Submit(ctx, client.Job{ID: parent.ID + "-mail", JSON: m, Options: job.Options{Kind: "mail"}})
	if refusal, ok := errors.AsType[*client.RefusedError](err); ok && refusal.Status == http.StatusConflict {
		return nil // an earlier attempt has submitted it
	}
	return err
}

// sendMail posts a mail to the provider.
func (h handlers) sendMail(ctx context.Context, j *worker.Job, m mail) error {
	if h.mailURL == "" {
		fmt.Printf("Mail to %s: %s\n", m.To, m.Subject)
		return nil
	}
	body, err := json.Marshal(m)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, h.mailURL, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Idempotency-Key", j.ID) // a job can run twice
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("the mail provider has answered %s", response.Status)
	}
	return nil
}

// sendDigest tells the owner how many invoices could not be made. The periodic entry "digest" runs it each morning.
func (h handlers) sendDigest(ctx context.Context, j *worker.Job, m mail) error {
	counts, err := h.jobs.Count(ctx, client.Selection{Kind: "invoice"})
	if err != nil {
		return err
	}
	m.Subject = fmt.Sprintf("Failed invoices on %s: %d", j.Due().Format(time.DateOnly), counts.Dead)
	return h.followWithMail(ctx, j, m)
}
