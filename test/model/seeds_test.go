package model

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/workpull/operator/job"
)

var (
	firstSeed      = flag.Uint64("first", 1, "the first seed")
	seeds          = flag.Uint64("seeds", 10, "the number of seeds for each queue")
	soak           = flag.Duration("duration", 0, "play new seeds for this time on all queues together, in place of -seeds")
	onlyProperties = flag.Bool("properties", false, "check only the properties, and not the model")
	without        = flag.String("without", "", "features that no history has, such as \"tag second restart\"")
	mostFailures   = flag.Int("failures", 3, "stop after this many failing seeds of a queue")
)

const stepsPerSeed = 60

func TestSeeds(t *testing.T) {
	onEachQueue(t, func(t *testing.T, q newQueue) {
		seed, last, failures := *firstSeed, *firstSeed+*seeds-1, 0
		if hurried(t) {
			last = seed + 1
		}
		for end := time.Now().Add(*soak / 4); failures < *mostFailures && (time.Now().Before(end) || *soak == 0 && seed <= last); seed++ {
			var history []string
			found := withRig(t, q, func(r *rig) {
				p := newPlayer(r)
				for g := newGenerator(seed, p); len(history) < stepsPerSeed; {
					for _, line := range g.next() {
						if history = append(history, line); !p.play(line) {
							history = history[:len(history)-1]
						}
					}
				}
				p.finish(func(line string) { p.play(line) })
			})
			if found != "" {
				failures++
				t.Errorf("seed %d: %s", seed, shorten(t, q, history, found))
			}
		}
		t.Logf("played the seeds %d to %d", *firstSeed, seed-1)
	})
}

// replay returns the steps that were possible, with those that end the history, and the violation.
func replay(t *testing.T, q newQueue, history []string) (played []string, found violation) {
	t.Helper()
	found = withRig(t, q, func(r *rig) {
		p := newPlayer(r)
		do := func(line string) {
			if played = append(played, line); !p.play(line) {
				played = played[:len(played)-1]
			}
		}
		for _, line := range history {
			do(line)
		}
		p.finish(do)
	})
	return played, found
}

// shorten removes steps and options for as long as the history has a violation of the same property, and describes it.
func shorten(t *testing.T, q newQueue, history []string, found violation) string {
	t.Helper()
	property := func(v violation) string {
		before, _, _ := strings.Cut(string(v), ":")
		if !strings.HasPrefix(before, "property") {
			return ""
		}
		return before
	}
	shown := history
	try := func(shorter []string) {
		if played, v := replay(t, q, shorter); v != "" && property(v) == property(found) {
			history, shown, found = shorter, played, v
		}
	}
	for _, size := range []int{16, 8, 4, 2, 1, 1} {
		for at := len(history) - size; at >= 0; at -= size {
			try(slices.Concat(history[:at], history[at+size:]))
		}
	}
	for at := range history {
		for word := len(strings.Fields(history[at])) - 1; word >= 2; word-- {
			try(slices.Concat(history[:at], []string{strings.Join(slices.Delete(strings.Fields(history[at]), word, word+1), " ")}, history[at+1:]))
		}
	}
	return fmt.Sprintf("%s\n%s", found, strings.Join(shown, "\n"))
}

// generator chooses steps. Each seed leaves out some of the features, so that the others meet more often.
type generator struct {
	*rand.Rand
	p     *player
	off   map[string]bool
	names int
	began time.Time
}

func newGenerator(seed uint64, p *player) *generator {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 0)), p: p, off: map[string]bool{}, began: time.Now()}
	for _, feature := range strings.Fields("key kind group in expiry tag second unknown entry pause restart days cancel snooze") {
		g.off[feature] = g.IntN(3) == 0
	}
	g.off["key"] = g.off["key"] && !g.off["tag"]
	for _, feature := range strings.Fields(*without) {
		g.off[feature] = true
	}
	return g
}

func (g *generator) oneOf(choices ...string) string { return choices[g.IntN(len(choices))] }

// sometimes returns one of the choices in one of n calls, if the seed has the feature.
func (g *generator) sometimes(feature string, n int, choices ...string) string {
	if g.off[feature] || g.IntN(n) != 0 {
		return ""
	}
	return g.oneOf(choices...)
}

// job returns a job in one of the states, or a name that no job has.
func (g *generator) job(states ...job.State) *submission {
	jobs := slices.DeleteFunc(slices.Clone(g.p.jobs), func(s *submission) bool { return !slices.Contains(states, g.p.seen[s.name].State) })
	if len(jobs) == 0 {
		return &submission{name: "none"}
	}
	return jobs[g.IntN(len(jobs))]
}

func (g *generator) submit(options ...string) string {
	g.names++
	return strings.Join(strings.Fields(fmt.Sprintf("submit j%d %s", g.names, strings.Join(options, " "))), " ")
}

// extras returns further options, with a key in one of n calls.
func (g *generator) extras(n int) string {
	key := g.sometimes("key", n, "key=k", "key=k", "key=k", "key=l")
	if key != "" {
		key += g.sometimes("kind", 2, " kind=publish", " kind=unpublish") + g.sometimes("group", 4, " group=g")
	}
	return key + g.sometimes("in", 4, " in=1h", " in=3h") + g.sometimes("expiry", 5, " startBy=4h", " deadline=4h", " deadline=30h")
}

// next returns some steps. The tag u may wait for t and never the reverse, so there are no circles.
func (g *generator) next() []string {
	tag := "t"
	if g.sometimes("second", 3, "u") != "" {
		tag = "u"
	}
	var steps []string
	add := func(feature string, step string) {
		if !g.off[feature] && step != "" {
			steps = append(steps, step)
		}
	}
	switch n := g.IntN(100); {
	case n < 14:
		add("key", g.submit(g.extras(1)))
	case n < 16:
		for _, kind := range []string{"publish", "unpublish", "publish"} {
			add("key", g.submit("key=k kind="+kind, g.sometimes("in", 6, "in=1h")))
		}
	case n < 23:
		add("tag", g.submit("tag="+tag, g.extras(3), g.sometimes("unknown", 3, "by=?")))
	case n < 27: // a fan-out
		by := g.sometimes("", 2, "by="+g.job(job.Running).name)
		add("tag", g.submit("tag="+tag, by))
		add("tag", g.submit("tag="+tag, g.extras(4), by))
		add("tag", g.submit("after="+tag, g.extras(4), by))
	case n < 33: // a child
		if parent := g.job(job.Running); parent.Tag != "" {
			add("tag", g.submit("tag="+parent.Tag, g.extras(4), "by="+parent.name))
		}
	case n < 39:
		add("tag", g.submit("after="+tag, g.extras(2)))
	case n < 40:
		add("second", g.submit("tag=u after=t", g.extras(3)))
	case n < 42:
		add("tag", "repeat "+g.job(job.Confirmed, job.Dropped, job.Dead).name)
	case n < 62:
		add("", "confirm "+g.job(job.Running).name)
	case n < 71:
		add("", g.oneOf("fail ", "die ", "die ")+g.job(job.Running).name)
	case n < 73:
		add("snooze", "snooze "+g.job(job.Running).name)
	case n < 77:
		add("", "redrive "+g.job(job.Dead).name)
	case n < 78:
		add("", "redrive "+g.job(job.Dead, job.Delayed, job.Scheduled).name)
	case n < 80:
		add("cancel", "cancel "+g.job(job.Scheduled, job.Waiting, job.Running, job.Delayed, job.Dead).name)
	case n < 81:
		add("cancel", "cancelTag "+tag)
	case n < 87:
		add("entry", "schedule e "+g.oneOf("after=t", "after=t", "after=t tag=u", "tag=t", "kind=run"))
		add("entry", "fire e")
	case n < 90 && !g.p.paused:
		add("", g.sometimes("pause", 2, "pause"))
	case n < 90:
		add("", "resume")
	case n < 94:
		add("restart", g.oneOf("restart", "crash"))
	case n < 98:
		add("", g.oneOf("pass 70m", "pass 190m", "pass 6h"))
	case time.Since(g.began) < 4*day: // after two weeks, an unjoined set leaves no mark
		add("days", g.oneOf("pass 1d", "pass 1d", "pass 4d", "pass 8d"))
	}
	return steps
}
