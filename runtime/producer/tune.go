package producer

import (
	"context"
	"encoding/json"
	"maps"
	"strconv"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/workpull"
)

// changeable returns the values of the settings that can change while the process runs. The keys are the names of their
// environment variables.
func (s *Settings) changeable() map[string]string {
	set := map[string]string{
		podenv.MaxPending:    strconv.Itoa(s.MaxPending),
		podenv.MaxJobBytes:   strconv.FormatInt(s.MaxJobBytes, 10),
		podenv.RetryInterval: s.RetryInterval.String(),
		podenv.MaxAttempts:   strconv.Itoa(s.MaxAttempts),
		podenv.Backoff:       s.Backoff.String(),
		podenv.BackoffMax:    s.BackoffMax.String(),
		podenv.JobTimeout:    s.JobTimeout.String(),

		podenv.RateLimitJobs:     strconv.Itoa(s.RateLimitJobs),
		podenv.RateLimitInterval: s.RateLimitInterval.String(),
		podenv.GroupConcurrency:  strconv.Itoa(s.GroupConcurrency),
		podenv.BreakerFailedJobs: strconv.Itoa(s.BreakerFailedJobs),
	}
	if s.Queue == podenv.QueueMemory { // the memory queue has a window of its own and never fails, so changing them needs no restart
		set[podenv.DeduplicationWindow] = s.DeduplicationWindow.String()
		set[podenv.QueueAttempts] = strconv.Itoa(s.QueueAttempts)
		set[podenv.QueueBackoff] = s.QueueBackoff.String()
	}
	return set
}

// changed returns a copy of the settings in which the changeable ones have the given values. The error is a
// *node.SettingError for an invalid value.
func (s *Settings) changed(values map[string]string) (*Settings, error) {
	given := s.changeable()
	for name := range given {
		if value := values[name]; value != "" {
			given[name] = value
		}
	}
	given[podenv.Producer] = s.Producer
	var parsed Settings
	if err := node.Parse(&parsed, given); err != nil {
		return nil, err
	}
	next := *s
	next.MaxPending, next.MaxJobBytes, next.RetryInterval = parsed.MaxPending, parsed.MaxJobBytes, parsed.RetryInterval
	next.MaxAttempts, next.Backoff, next.BackoffMax = parsed.MaxAttempts, parsed.Backoff, parsed.BackoffMax
	next.JobTimeout = parsed.JobTimeout
	next.RateLimitJobs, next.RateLimitInterval, next.GroupConcurrency = parsed.RateLimitJobs, parsed.RateLimitInterval, parsed.GroupConcurrency
	next.BreakerFailedJobs = parsed.BreakerFailedJobs
	if s.Queue == podenv.QueueMemory {
		next.DeduplicationWindow, next.QueueAttempts, next.QueueBackoff = parsed.DeduplicationWindow, parsed.QueueAttempts, parsed.QueueBackoff
	}
	return &next, nil
}

// settingsNote is the name of the pod's note that stores the last settings annotation.
const settingsNote = "settings"

// followSettings watches the settings annotation that the operator writes on this pod, until ctx ends. Each annotation
// overrides first, the settings with which the process started. Until the API server answers, the annotation that the
// pod's previous process saw last applies.
func (p *process) followSettings(ctx context.Context, first *Settings) {
	last := string(p.notes.Read(settingsNote))
	if last != "" {
		p.requestSettings(first, last)
	}
	go p.pods.Annotations(ctx, first.PodName, func(annotations map[string]string) {
		if text := annotations[podenv.SettingsAnnotation]; text != last {
			last = text
			p.notes.Write(settingsNote, []byte(text))
			p.requestSettings(first, text)
		}
	})
}

// requestSettings applies an annotation to the first settings, and leaves the result in pendingSettings. The active
// producer takes it from there.
func (p *process) requestSettings(first *Settings, text string) {
	values := map[string]string{}
	if text != "" {
		if err := json.Unmarshal([]byte(text), &values); err != nil {
			p.logger.Error("failed to parse the settings annotation; keeping the current settings", "annotation", podenv.SettingsAnnotation, "error", err)
			return
		}
	}
	next, err := first.changed(values)
	if err != nil {
		p.logger.Error("invalid value in the settings annotation; keeping the current settings", "annotation", podenv.SettingsAnnotation, "error", err)
		return
	}
	select {
	case <-p.pendingSettings: // discard older settings that were never applied
	default:
	}
	p.pendingSettings <- next
}

// adopt applies settings to everything but the dispatcher.
func (p *process) adopt(s *Settings) {
	p.settings = s
	p.jobs.SetMaxPending(s.MaxPending)
	p.intake.Sources.SetMaxPending(s.MaxPending)
	p.queueHealth.SetRetryInterval(s.RetryInterval)
	p.intake.Configure(s.MaxJobBytes, s.changeable())
}

// tune applies new settings to the running producer, including its dispatcher. No job is lost.
func (p *process) tune(ctx context.Context, s *Settings) {
	before, after := p.settings.changeable(), s.changeable()
	if maps.Equal(before, after) {
		return
	}
	p.adopt(s)
	p.tuneDispatcher(ctx, s)
	maps.DeleteFunc(after, func(name, value string) bool { return before[name] == value })
	p.logger.Info("settings updated", "changed", after)
}

// tuneDispatcher gives the dispatcher some settings, and the present lanes and periodic entries.
func (p *process) tuneDispatcher(ctx context.Context, s *Settings) {
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	err := workpull.Tune(ctx, p.endpoint.PID(), workpull.Tuning{
		RetryInterval: s.RetryInterval, StoreAhead: s.MaxPending,
		MaxAttempts: s.MaxAttempts, Backoff: s.Backoff, MaxBackoff: s.BackoffMax, JobTimeout: s.JobTimeout,
		RateLimit: s.rateLimit(), GroupConcurrency: s.GroupConcurrency, CircuitBreaker: s.circuitBreaker(), Lanes: p.lanes.now,
		Periodic: &p.periodic.now.all,
	})
	if err != nil { // the dispatcher is stopping, and the next one starts with the new settings
		p.logger.Warn("failed to update the dispatcher's settings; they apply when it restarts", "error", err)
	}
}
