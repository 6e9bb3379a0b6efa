package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/workpull/operator/bench/internal/load"
	"github.com/workpull/operator/bench/internal/local"
	"github.com/workpull/operator/bench/internal/series"
	"github.com/workpull/operator/job"
)

// listings are what a client lists without a pause. The first is none, which gives the rate to compare with.
var listings = []struct{ name, query string }{
	{},
	{"pages of 1,000", "state=waiting&limit=1000"},
	{"a search that finds nothing", "prefix=none"},
}

// The listings take short turns, because the rate of the embedded queue swings by a factor of four within
// seconds. A list also spends the allowance of the turn without one, so the figures are on the low side.
const (
	listTime = 300 * time.Millisecond
	listJobs = maxPending / 2 // are confirmed in all turns together
)

func listExperiment(at folders) series.Experiment {
	e := series.Experiment{Name: "dispatch during a list, a million waiting", Once: on(at, setup{}, dispatchDuringLists)}
	for _, l := range listings[1:] {
		e.Measures = append(e.Measures, series.Measure{Name: e.Name + ", " + l.name, Unit: "%", Better: series.Higher})
	}
	return e
}

// dispatchDuringLists returns the rate of confirmations during each listing, in percent of that without one.
func dispatchDuringLists(ctx context.Context, s *system) ([]float64, error) {
	if _, err := s.submit(ctx, load.Load{Jobs: maxPending, Clients: 1, Batch: 1000}, batches.Payloads()); err != nil {
		return nil, err
	}
	if err := s.startWorker(ctx); err != nil {
		return nil, err
	}
	turns := make([]struct {
		after         string
		jobs, seconds float64
	}, len(listings))
	confirmed, begun := 0, time.Now()
	for n := 0; confirmed < listJobs; n++ {
		turn, query := &turns[n%len(turns)], listings[n%len(turns)].query
		if query == "" {
			time.Sleep(listTime)
		}
		for time.Since(begun) < listTime {
			var err error
			if turn.after, err = s.page(query + "&after=" + turn.after); err != nil {
				return nil, err
			}
		}
		now, err := s.Await(ctx, "there is a status", func(local.Status) bool { return true })
		if err != nil {
			return nil, err
		}
		if n >= len(turns) { // the worker starts in the first round
			turn.jobs, turn.seconds = turn.jobs+float64(now.Confirmed-confirmed), turn.seconds+time.Since(begun).Seconds()
		}
		confirmed, begun = now.Confirmed, time.Now()
	}
	var shares []float64
	for _, turn := range turns[1:] {
		shares = append(shares, 100*turn.jobs/turn.seconds/(turns[0].jobs/turns[0].seconds))
	}
	return shares, nil
}

// page reads one page of a list, and returns its next.
func (s *system) page(query string) (string, error) {
	response, err := s.Client.Get(s.URL + "/v1/jobs?" + query)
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
