package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/bench/internal/series"
	"github.com/workpull/operator/job"
)

// listings are what a client lists without a pause. The first is none, which gives the rate to compare with.
var listings = []struct{ name, query string }{
	{},
	{"pages of 1,000", "state=waiting&limit=1000"},
	{"a search that finds nothing", "prefix=none"},
}

// The listings take turns, because the rate drifts. Together they use less than half of the backlog.
const (
	listRounds = 4
	listTime   = 2 * time.Second
)

func listExperiment(at folders) series.Experiment {
	e := series.Experiment{Name: "dispatch during a list, a million waiting"}
	for _, l := range listings[1:] {
		e.Measures = append(e.Measures, series.Measure{Name: e.Name + ", " + l.name, Unit: "%", Better: series.Higher})
	}
	e.Once = func(ctx context.Context, _ *series.Run) (_ []float64, err error) {
		s, err := start(ctx, at, setup{})
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, s.stop()) }()
		return dispatchDuringLists(ctx, s)
	}
	return e
}

// dispatchDuringLists returns the rate of confirmations during each listing, in percent of that without one.
func dispatchDuringLists(ctx context.Context, s *system) ([]float64, error) {
	if err := s.submit(ctx, load{jobs: maxPending, clients: 1, batch: 1000}, payload); err != nil {
		return nil, err
	}
	if err := s.startWorker(ctx); err != nil {
		return nil, err
	}
	rates := make([]float64, len(listings))
	for turn := range listRounds * len(listings) {
		rate, err := s.rateDuring(ctx, listings[turn%len(listings)].query)
		if err != nil {
			return nil, err
		}
		rates[turn%len(listings)] += rate
	}
	var shares []float64
	for _, rate := range rates[1:] {
		shares = append(shares, 100*rate/rates[0])
	}
	return shares, nil
}

// rateDuring lists jobs for listTime, and returns the confirmations a second meanwhile.
func (s *system) rateDuring(ctx context.Context, query string) (float64, error) {
	always := func(status) bool { return true }
	time.Sleep(poll) // so that the status is a new one
	before, err := s.await(ctx, "there is a status", always)
	begun := time.Now()
	if query == "" {
		time.Sleep(listTime)
	}
	for after := ""; err == nil && time.Since(begun) < listTime; {
		after, err = s.page(query + "&after=" + after)
	}
	if err != nil {
		return 0, err
	}
	end, err := s.await(ctx, "there is a status", always)
	return float64(end.Confirmed-before.Confirmed) / time.Since(begun).Seconds(), err
}

// page reads one page of a list, and returns its next.
func (s *system) page(query string) (string, error) {
	response, err := s.client.Get(s.url + "/v1/jobs?" + query)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("list %s: %s", query, response.Status)
	}
	var page job.Page
	err = json.NewDecoder(response.Body).Decode(&page)
	return page.Next, err
}
