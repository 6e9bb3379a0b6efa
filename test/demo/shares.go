package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/plugin/dev"
	"github.com/workpull/operator/test/demo/timeline"
)

const (
	// These are relative to the root of the repository.
	modelsExample = "examples/models"
	sharesFile    = "build/shares.svg"
	guidePage     = "docs/guides/models.md"
	// afterLastJob is how long the plot goes on.
	afterLastJob = 5 * time.Second
)

// modelsLoad has the commands of the guide.
const modelsLoad = `kubectl workpull submit tags -f LICENSE --format lines --url 8080
sleep 25
kubectl workpull submit embeddings -f LICENSE --format lines --url 8080
sleep 25
head -n 25 LICENSE | kubectl workpull submit summaries -f - --format lines --url 8080
`

// shares runs the example of several models under the load of its guide, and plots how they share their budget.
func (m *machine) shares(ctx context.Context) error {
	if err := m.buildPrograms(ctx); err != nil {
		return err
	}
	p := &processes{machine: m}
	err := m.inTime(ctx, func(ctx context.Context) error {
		url, err := p.startPlugin(ctx, modelsExample, "-f", ".")
		if err != nil {
			return err
		}
		budget, err := p.recordBudget(ctx, url)
		if err != nil {
			return err
		}
		svg, err := budget.SVG()
		if err != nil {
			return err
		}
		if err := os.WriteFile(m.path(sharesFile), svg, 0o600); err != nil {
			return err
		}
		m.out.say("all jobs are done; the plot is in %s", sharesFile)
		return budget.Check()
	})
	return errors.Join(err, p.close())
}

// recordBudget submits the load, and samples the budget until all jobs are done.
func (p *processes) recordBudget(ctx context.Context, url string) (*timeline.Budget, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// The function lets the commands run without kubectl. The last --url counts.
	load := p.command(ctx, ".", "/bin/sh", "-ec", `kubectl() { shift; "$PLUGIN" "$@" --url "$URL"; }; `+modelsLoad)
	load.Env = append(load.Env, "PLUGIN="+p.path(pluginProgram), "URL="+url)
	submitted := make(chan error, 1)
	go func() { submitted <- p.step(ctx, "submit the jobs of "+guidePage, load) }()

	first := p.status.Load()
	budget := &timeline.Budget{Unit: "GPUs", Limit: int(first.Budgets[0].Spec.Limit.Value())}
	for _, pool := range first.Pools {
		budget.Pools = append(budget.Pools, pool.Name)
	}
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	for begun, lastJob := time.Now(), time.Now(); submitted != nil || time.Since(lastJob) < afterLastJob; {
		var err error
		select {
		case <-ctx.Done():
			err = context.Cause(ctx)
		case err = <-submitted:
			submitted, lastJob = nil, time.Now()
		case <-ticker.C:
			err = p.checkRunning()
		}
		if err != nil {
			return nil, err
		}
		parts, err := partsOf(p.status.Load())
		if err != nil {
			return nil, fmt.Errorf("%w: see %s", err, logFile)
		}
		budget.Samples = append(budget.Samples, timeline.Division{At: time.Since(begun), Parts: parts})
		if slices.ContainsFunc(parts, func(part timeline.Part) bool { return part.Jobs > 0 }) {
			lastJob = time.Now()
		}
	}
	return budget, nil
}

// partsOf returns each pool's part of the only budget. The pools must be in the order of their producers.
func partsOf(status *dev.Status) ([]timeline.Part, error) {
	parts, inBudget := make([]timeline.Part, len(status.Pools)), status.Budgets[0].Status.Pools
	for i, pool := range status.Pools {
		jobs := status.Producers[i].Jobs
		if jobs == nil { // the first answer is on its way
			jobs = &dev.Jobs{}
		}
		if jobs.Delayed+jobs.Dead > 0 {
			return nil, fmt.Errorf("a job of %s has failed", pool.Producer)
		}
		own := &inBudget[slices.IndexFunc(inBudget, func(p v1alpha1.BudgetPoolStatus) bool { return p.Name == pool.Name })]
		parts[i] = timeline.Part{Jobs: jobs.Waiting + jobs.Running, Share: int(own.Share.Value()), Used: int(own.Used.Value())}
		for _, w := range pool.Workers {
			if w.State == dev.Ready || w.State == dev.Busy || w.State == dev.Idle {
				parts[i].Ready += parts[i].Used / len(pool.Workers)
			}
		}
	}
	return parts, nil
}
