package producer

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/reread"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/internal/node"
	"github.com/workpull/operator/runtime/producer/internal/intake"
	"github.com/workpull/operator/workpull"
)

// manifestEntries are the periodic entries of the Producer's spec.
type manifestEntries struct {
	control.ManifestEntries
	all []workpull.PeriodicEntry
}

// openPeriodic reads the file with the periodic entries, if there is one.
func (p *process) openPeriodic() (err error) {
	path := p.settings.PeriodicFile
	if path == "" {
		return nil
	}
	p.periodic.file, err = reread.Open("the periodic entries", func(read reread.ReadFile) (*manifestEntries, error) {
		text, err := read(path)
		if err != nil {
			return nil, err
		}
		var listed []json.RawMessage
		if err := json.Unmarshal(text, &listed); err != nil {
			return nil, fmt.Errorf(`%s must be a JSON array such as [{"name": "sync", "every": "15s", "kind": "sync"}]: %w`, path, err)
		}
		return p.parseEntries(listed, control.PeriodicVersion(text)), nil
	}, p.logger, clock.RealClock{})
	if err != nil {
		return &node.SettingError{Setting: podenv.PeriodicFile, Cause: err.Error()}
	}
	p.periodic.now = p.periodic.file.Get()
	return nil
}

// parseEntries logs each invalid entry, and lets it keep its last valid form.
func (p *process) parseEntries(listed []json.RawMessage, version string) *manifestEntries {
	entries := &manifestEntries{}
	var faults []string
	for _, text := range listed {
		name, e, err := intake.ParsePeriodic(text)
		if err = cmp.Or(err, checkManifestJSON(text)); err != nil {
			p.logger.Error("invalid periodic entry; keeping its last valid form, if it has had one", "name", name, "error", err)
			e, faults = workpull.UnchangedPeriodicEntry(name).WithFault(err), append(faults, fmt.Sprintf("periodic entry %s: %v", name, err))
		}
		entries.all = append(entries.all, e)
	}
	entries.Version, entries.Fault = version, strings.Join(faults, "; ")
	return entries
}

// tunePeriodic applies other entries to the running producer.
func (p *process) tunePeriodic(ctx context.Context, entries *manifestEntries) {
	p.periodic.now = entries
	p.tuneDispatcher(ctx, p.settings)
	p.control.manifest.Store(entries)
	p.logger.Info("periodic entries updated", "entries", len(entries.all))
}
