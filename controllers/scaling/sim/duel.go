package main

import (
	"fmt"
	"strings"
	"time"
)

// firstSeed is the first seed of a duel. Decide was developed with seeds below it.
const firstSeed = 2001

// A duel is one kind of trace under scalers whose settings were chosen beforehand.
type duel struct {
	name     string
	shortest time.Duration // the mean wait under allPods
	pairs    [][2]outcome  // ours and a rival with the same idle time
}

// duels plays the small traces with so many seeds, and the large ones with a fiftieth of that.
func duels(seeds uint64) []duel {
	all := []duel{duelOf(mixed, slowStart, seeds), duelOf(longAfterShort, slowStart, seeds)}
	for i := range traces(seed) {
		all = append(all, duelOf(func(seed uint64) trace { return traces(seed)[i] }, 10*time.Second, seeds/50))
	}
	return all
}

func duelOf(draw func(seed uint64) trace, start time.Duration, seeds uint64) duel {
	const drain, brief = 30 * time.Second, 10 * time.Second
	o := meansOf(draw, start, firstSeed, seeds, choice{"", func() scaler { return allPods{} }},
		oursChoice(drain, time.Minute, 0), kedaTuned(time.Minute), scaledJobChoice(time.Minute), oursChoice(drain, brief, 0), scaledJobChoice(brief))
	return duel{draw(firstSeed).name, o[0].mean, [][2]outcome{{o[1], o[2]}, {o[1], o[3]}, {o[4], o[5]}}}
}

// kedaTuned has one pod for each job that waits or runs, looks every second, and may grow without a limit. The
// HPA keeps its default period, which is a flag of the whole cluster.
func kedaTuned(idle time.Duration) choice {
	c := kedaChoice(keda{poll: time.Second, sync: 15 * time.Second, stabilization: idle, cooldown: idle, target: 1, unlimited: true})
	c.setting = "HPA+KEDA, idle " + short(idle)
	return c
}

// allPods starts every pod when the first job comes, and keeps them. No scaler that starts from zero and does not
// know the future has shorter waits.
type allPods struct{}

func (allPods) begin(w *world) { w.at(w.jobs[0].arrival, func() { w.create(w.most) }) }

// meansOf returns an outcome for each choice. Its times are means over the seeds, and its counts are sums.
func meansOf(draw func(seed uint64) trace, start time.Duration, first, seeds uint64, choices ...choice) []outcome {
	sums, n := make([]outcome, len(choices)), time.Duration(seeds)
	for seed := first; seed < first+seeds; seed++ {
		t := draw(seed)
		for i, o := range playAll(&t, start, choices) {
			s := &sums[i]
			s.setting, s.mean, s.longest, s.podTime = o.setting, s.mean+o.mean/n, s.longest+o.longest/n, s.podTime+o.podTime/n
			s.interrupted, s.created, s.unused = s.interrupted+o.interrupted, s.created+o.created, s.unused+o.unused
		}
	}
	return sums
}

// wins reports whether our jobs waited a fifth less than the rival's, at no more pod time.
func wins(ours, rival outcome) bool {
	return 5*ours.mean <= 4*rival.mean && ours.podTime <= rival.podTime
}

// duelTable has a row for each pair, in Markdown.
func duelTable(all []duel) string {
	var b strings.Builder
	b.WriteString("| trace | rival | mean wait, s | bound, s | longest wait, s | pod-seconds | pods without a job | goal |\n|---|---|---|---|---|---|---|---|\n")
	for _, d := range all {
		for _, pair := range d.pairs {
			o, r, goal := pair[0], pair[1], "missed"
			switch {
			case wins(o, r):
				goal = "met"
			case 5*d.shortest > 4*r.mean:
				goal = "below the bound"
			}
			fmt.Fprintf(&b, "| %s | %s | %.2f / %.2f | %.2f | %.0f / %.0f | %.0f / %.0f | %d%% / %d%% | %s |\n", d.name, r.setting,
				o.mean.Seconds(), r.mean.Seconds(), d.shortest.Seconds(), o.longest.Seconds(), r.longest.Seconds(),
				o.podTime.Seconds(), r.podTime.Seconds(), 100*o.unused/o.created, 100*r.unused/r.created, goal)
		}
	}
	return b.String()
}
