package main

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/job"
)

// remindAfter is how long a cart stays unchanged before its customer gets a reminder.
const remindAfter = time.Hour

// editCart debounces the reminder. Each edit replaces the job that waits with the same unique key, so the customer
// gets one mail, about the latest cart.
func (s web) editCart(w http.ResponseWriter, r *http.Request) {
	email := r.PathValue("email")
	var items []item
	if !mailAddress.MatchString(email) {
		refuse(w, http.StatusBadRequest, "the path must end with an address such as ann@example.com")
		return
	} else if !read(w, r, &items, "a list of items") {
		return
	}
	receipt, err := s.jobs.Submit(r.Context(), client.Job{
		JSON:    mail{To: email, Subject: fmt.Sprintf("Items in your cart: %d", len(items))},
		Options: job.Options{Kind: "mail", RunAt: time.Now().Add(remindAfter), UniqueKey: "cart-" + email, Tag: "cart-" + email},
	})
	if err != nil {
		fail(w, err)
		return
	}
	answer(w, http.StatusAccepted, map[string]bool{"postponed": receipt.Replaced != ""})
}

// forgetCart cancels the reminder of a customer who has ordered.
func (s web) forgetCart(ctx context.Context, email string) error {
	_, err := s.jobs.CancelAll(ctx, client.Selection{Tag: "cart-" + email})
	return err
}
