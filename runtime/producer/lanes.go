package producer

import (
	"context"
	"fmt"
	"time"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/reread"
	"github.com/workpull/operator/internal/sleep"
	"github.com/workpull/operator/runtime/internal/node"
)

// lanesInterval is how often the process looks for a change of its lanes.
const lanesInterval = 250 * time.Millisecond

// openLanes reads the file with the lanes, if there is one.
func (p *process) openLanes() (err error) {
	path := p.settings.LanesFile
	if path == "" {
		return nil
	}
	p.lanesFile, err = reread.Open("the lanes", func(read reread.ReadFile) (*lanes.Table, error) {
		text, err := read(path)
		if err != nil {
			return nil, err
		}
		table, err := lanes.Parse(text)
		if err != nil {
			return nil, fmt.Errorf(`%s must be a JSON object such as {"lanes": [{"name": "mails", "kinds": ["mail.*"]}]}: %w`, path, err)
		}
		return table, nil
	}, p.logger, clock.RealClock{})
	if err != nil {
		return &node.SettingError{Setting: podenv.LanesFile, Cause: err.Error()}
	}
	p.lanes = p.lanesFile.Get()
	return nil
}

// followLanes leaves each change of the file in pendingLanes, until ctx ends. The active producer takes it from there.
func (p *process) followLanes(ctx context.Context, last *lanes.Table) {
	for p.lanesFile != nil && sleep.For(ctx, lanesInterval) == nil {
		if table := p.lanesFile.Get(); table != last {
			select {
			case <-p.pendingLanes: // it was never applied
			default:
			}
			last = table
			p.pendingLanes <- table
		}
	}
}

// tuneLanes applies other lanes to the running producer.
func (p *process) tuneLanes(ctx context.Context, table *lanes.Table) {
	p.lanes = table
	p.tuneDispatcher(ctx, p.settings)
	p.jobs.SetLanes(table) // after the dispatcher, which must know a lane before it gets a job for it
	p.logger.Info("lanes updated", "lanes", table.Names())
}
