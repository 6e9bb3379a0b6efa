package relay

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/relaystatus"
)

func TestTheLogDoesNotRepeatItself(t *testing.T) {
	// An event is ok, full, a minute that passes, or the text of a failure.
	for name, c := range map[string]struct{ events, logged string }{
		"a working relay":            {"ok ok minute ok", "ok"},
		"a lasting failure":          {"down down down minute down down", "down down"},
		"another failure":            {"down down denied denied denied", "down denied"},
		"a text that always changes": {"port1 port2 port3 minute port4 port5", "port1 port4"},
		"a failure that returns":     {"ok down ok down down ok", "ok down ok down ok"},
		"a full producer":            {"full ok full ok minute full", "full ok full"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var log strings.Builder
				m := &monitor{logger: slog.New(slog.NewTextHandler(&log, nil))}
				var logged []string
				for event := range strings.FieldsSeq(c.events) {
					switch log.Reset(); event {
					case "ok":
						m.working()
					case "full":
						m.full("the backlog is at its limit")
					case "minute":
						time.Sleep(time.Minute)
					default:
						m.failed(errors.New(event))
					}
					if log.Len() > 0 {
						logged = append(logged, event)
					}
				}
				assert.Equal(t, c.logged, strings.Join(logged, " "))
			})
		})
	}
}

func TestTheReportChangesOnlyWithItsCause(t *testing.T) {
	// An event is ok, wait for an answer, full:REASON, a duration that passes, or the text of a failure.
	for name, c := range map[string]struct{ events, reports string }{
		"a working relay":                   {"1s wait 1s ok 1m wait 14s ok 1m", "Starting Working"},
		"a recovery":                        {"down down ok 1m down ok", "Failing:down Working Failing:down Working"},
		"a failure that keeps returning":    {"ok down ok 1s down ok 1s down ok 19s down ok 19s 1s", "Working Failing:down Working Failing:down Working"},
		"a failure soon after a slow start": {"down ok 1s down ok", "Failing:down Working Failing:down Working"},
		"another cause":                     {"down reset down denied denied", "Failing:down Failing:denied"},
		"another number":                    {"502 503 503", "Failing:502 Failing:503"},
		"a new port each time":              {"127.0.0.1:4001->db [::1]:4002->db", "Failing:db"},
		"a new request id each time":        {"down id=7f-a id=c9-b 1m id=0e-c id=11-d", "Failing:down Failing:id=c9-b"},
		"a late answer":                     {"ok wait 15s 1m ok", "Working Failing:late Working"},
		"a late first answer":               {"wait 15s", "Starting Failing:late"},
		"attempts that time out":            {"wait 30s locked wait 30s locked wait 30s locked", "Starting Failing:late Failing:locked"},
		"answers that are always late":      {"ok wait 16s ok wait 16s ok wait 16s ok wait 16s ok", "Working Failing:late Working Failing:late"},
		"some messages find room":           {"full:a ok 1s ok ok 1s full:b ok 2s ok", "ProducerFull:a"},
		"a long rest without room":          {"full:a ok 10s full:a ok", "ProducerFull:a"},
		"another limit that lasts":          {"full:a ok full:b ok 3s full:b ok 3s full:b ok full:a ok", "ProducerFull:a ProducerFull:b"},
		"two other limits":                  {"full:a ok full:b ok 3s full:c ok 3s full:b ok 3s full:c ok 3s full:b", "ProducerFull:a ProducerFull:b"},
		"limits that take turns":            {"full:a full:b ok 10s full:a full:b ok 1s full:b full:a ok 10s full:b full:a", "ProducerFull:a"},
		"two other failures":                {"down reset 2s denied 2s reset 2s denied 9s reset 9s denied", "Failing:down Failing:denied"},
		"room again":                        {"full:a ok ok 3s", "ProducerFull:a Working"},
		"a restart with another limit":      {"full:a ok down full:b ok", "ProducerFull:a Failing:down ProducerFull:b"},
		"a full producer that fails":        {"full:a ok down 1m ok", "ProducerFull:a Failing:down Working"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m := &monitor{logger: slog.New(slog.DiscardHandler)}
				var reports []string
				for event := range strings.FieldsSeq(c.events) {
					if d, err := time.ParseDuration(event); err == nil {
						time.Sleep(d)
					} else if reason, full := strings.CutPrefix(event, "full:"); full {
						m.full(reason)
					} else if event == "ok" {
						m.working()
					} else if event == "wait" {
						m.await(errors.New("late"))
					} else {
						m.failed(errors.New(event))
					}
					synctest.Wait()
					r := m.report()
					reports = append(reports, strings.TrimSuffix(string(r.State)+":"+r.Message, ":"))
				}
				assert.Equal(t, c.reports, strings.Join(slices.Compact(reports), " "))
			})
		})
	}
}

func TestTheReportIsBounded(t *testing.T) {
	m := &monitor{logger: slog.New(slog.DiscardHandler)}
	m.failed(errors.New(strings.Repeat("ü", 5000)))
	m.counted(Counts{Waiting: new(int64(relaystatus.MaxCount + 1))}, nil)
	r := m.report()
	assert.InDelta(t, maxMessageBytes-1, len(r.Message), 1)
	assert.True(t, utf8.ValidString(r.Message))
	assert.EqualValues(t, relaystatus.MaxCount, *r.Waiting)
	assert.Nil(t, r.SetAside)
}

// slowSource takes some time for each count, and notes when each begins.
type slowSource struct {
	Source
	takes  time.Duration
	cost   time.Duration
	err    error
	begins chan time.Time
}

func (s *slowSource) Count(context.Context) (Counts, error) {
	s.begins <- time.Now()
	time.Sleep(s.takes)
	return Counts{Cost: s.cost}, s.err
}

func TestTheRestAfterACountFollowsItsCost(t *testing.T) {
	for _, c := range []struct {
		takes, cost time.Duration
		err         error
		rest        time.Duration
	}{
		{time.Millisecond, time.Millisecond, nil, 5 * time.Second},
		{time.Second, time.Second, nil, 50 * time.Second},
		{10 * time.Second, 10 * time.Second, errors.New("no index"), 5 * time.Minute},
		{8 * time.Second, 0, nil, 5 * time.Second}, // a broker that was electing a leader
		{10 * time.Second, 0, errors.New("no connection"), 5 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			source := &slowSource{takes: c.takes, cost: c.cost, err: c.err, begins: make(chan time.Time)}
			defer new(backlog).keepCounting(t.Context(), source, true, func(Counts, error) {})()
			first, second := <-source.begins, <-source.begins
			assert.Equal(t, c.rest, second.Sub(first)-c.takes)
		})
	}
}

func TestAProducerThatBecomesFullBringsOneCountForward(t *testing.T) {
	for cost, rest := range map[time.Duration]time.Duration{0: 0, 40 * time.Millisecond: 2 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			b, source := new(backlog), &slowSource{cost: cost, begins: make(chan time.Time)}
			defer b.keepCounting(t.Context(), source, true, func(Counts, error) {})()
			first := <-source.begins
			b.full()
			second := <-source.begins
			assert.Equal(t, rest, second.Sub(first))
			b.full()
			assert.Equal(t, shortestCountRest, (<-source.begins).Sub(second))
		})
	}
}

// hungProducer answers no request.
type hungProducer struct{}

func (hungProducer) RoundTrip(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, context.Cause(r.Context())
}

func TestAHungProducerShowsBeforeItsBatchTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &monitor{logger: slog.New(slog.DiscardHandler)}
		p := &Producer{api: &httpapi.Client{URL: "http://mails", Transport: hungProducer{}}, monitor: m}
		p.Working()
		p.Awaiting(errors.New("the source is late"))
		failure := make(chan error)
		go func() {
			_, err := p.Submit(t.Context(), []Message{{ID: "a"}})
			failure <- err
		}()
		time.Sleep(patience)
		synctest.Wait()
		assert.Equal(t, relaystatus.Report{State: relaystatus.Failing, Message: "the producer at http://mails has not answered a batch for 15s", Totals: &relaystatus.Totals{}}, m.report())
		assert.ErrorContains(t, <-failure, "no answer within 45s")
	})
}
