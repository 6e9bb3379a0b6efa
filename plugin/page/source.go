package page

import (
	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/plugin/site"
)

// sourceView is a row in the table of a Producer's sources.
type sourceView struct {
	v1alpha1.SourceStatus
	// Label is the state in words, and Tone its class in the style sheet.
	Label, Tone string
	trouble     trouble
}

func sourceViews(sources []v1alpha1.SourceStatus) (views []sourceView) {
	for _, s := range sources {
		v := sourceView{SourceStatus: s}
		switch s.State {
		case v1alpha1.SourceWorking:
			v.Label, v.Tone = "working", "good"
		case v1alpha1.SourceProducerFull:
			v.Label, v.trouble = "waits for room", heldBack
		case v1alpha1.SourceStarting:
			v.Label, v.Tone, v.trouble = "starting", "warn", doubtful
		case v1alpha1.SourceFailing:
			v.Label, v.Tone, v.trouble = "failing", "bad", failingSource
		case site.SourceNoStatus:
			v.Label, v.Tone, v.trouble = "has no status", "warn", doubtful
		default:
			v.Label, v.Tone, v.trouble = "state unknown", "warn", doubtful
		}
		views = append(views, v)
	}
	return views
}

// HasSetAside reports whether the source has messages that were refused.
func (v sourceView) HasSetAside() bool { return v.SetAside != nil && *v.SetAside > 0 }

func sourceCount(count *int64) string { return site.SourceCount(count, number, "–") }

// noteSources reports only the source in the worst state, because one database that is down can fail many.
func (l *line) noteSources(sources []sourceView) {
	var worst sourceView
	for _, s := range sources {
		if s.trouble > worst.trouble {
			worst = s
		}
		l.noteIf(s.HasSetAside(), deadJobs, sourceCount(s.SetAside)+" set aside in "+s.Name, "")
	}
	l.noteIf(worst.trouble != noTrouble, worst.trouble, "source "+worst.Name+" "+worst.Label, worst.Message)
}
