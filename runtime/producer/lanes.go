package producer

import (
	"context"
	"fmt"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/reread"
	"github.com/workpull/operator/runtime/internal/node"
)

// openLanes reads the file with the lanes, if there is one.
func (p *process) openLanes() (err error) {
	path := p.settings.LanesFile
	if path == "" {
		return nil
	}
	p.lanes.file, err = reread.Open("the lanes", func(read reread.ReadFile) (*lanes.Table, error) {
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
	p.lanes.now = p.lanes.file.Get()
	return nil
}

// tuneLanes applies other lanes to the running producer.
func (p *process) tuneLanes(ctx context.Context, table *lanes.Table) {
	p.lanes.now = table
	p.tuneDispatcher(ctx, p.settings)
	p.logger.Info("lanes updated", "lanes", table.Names())
}
