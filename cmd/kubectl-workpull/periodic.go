package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

type periodicFlags struct {
	connection
	entry               entryFlags
	prefix              string
	failing             bool
	set, remove, runNow string
}

func periodicCommand() *cobra.Command {
	f := new(periodicFlags)
	command := &cobra.Command{
		Use:   "periodic PRODUCER [--run NAME | --set NAME | --remove NAME]",
		Short: "List periodic jobs, run one now, or set or remove one",
		Long: `List the periodic entries, each with its next time, its last outcome and its last
success. SKIPPED counts the runs that a later one replaced before they started.

--run makes a run now, and leaves the entry's next time as it is. --set creates
an entry, or replaces the whole entry with that name. It needs --cron or --every.
--remove also cancels the entry's waiting run. An entry of the Producer's
spec.periodic can be run, but only the manifest changes or removes it.`,
		Example: `  kubectl workpull periodic shop
  kubectl workpull periodic shop --run digest
  kubectl workpull periodic shop --set digest --cron '0 2 * * *' --time-zone Europe/Berlin --kind digest
  kubectl workpull periodic shop --set sync --every 15s --kind sync -d '{"full":false}'
  kubectl workpull periodic shop --remove sync`,
		Args: takes(1, 1),
	}
	flags := command.Flags()
	flags.StringVar(&f.prefix, "prefix", "", "list the entries whose name begins with this `text`")
	flags.BoolVar(&f.failing, "failing", false, "list the entries that no longer succeed, or have a fault")
	flags.StringVar(&f.runNow, "run", "", "run the entry with this `name` now")
	flags.StringVar(&f.remove, "remove", "", "remove the entry with this `name`")
	flags.StringVar(&f.set, "set", "", "create or replace the entry with this `name`")
	f.entry.bind(command)
	f.bePatient(command)
	for _, flag := range []string{"run", "remove", "set"} {
		f.offerOfProducer(command, flag, entryNames)
	}
	return f.attach(command, nothing, f.run)
}

// entryNames offers the first entries with a beginning.
func entryNames(ctx context.Context, p *site.Producer, begun string) (names []string) {
	for e, err := range p.ListPeriodic(ctx, begun) {
		if err != nil || len(names) == job.DefaultLimit {
			break
		}
		names = append(names, e.Name)
	}
	return names
}

// check returns the flag that names an entry, or "" for a list.
func (f *periodicFlags) check() (action string, _ error) {
	for _, flag := range []string{"run", "remove", "set"} {
		switch name := f.flags.Lookup(flag).Value.String(); {
		case !f.flags.Changed(flag):
		case action != "":
			return "", fmt.Errorf("--%s and --%s exclude each other: want one for each command", action, flag)
		case f.flags.Changed("prefix") || f.failing:
			return "", fmt.Errorf("--prefix and --failing are for a list: want neither with --%s", flag)
		case !job.ValidPeriodicName(name):
			return "", fmt.Errorf("--%s is %.110q: want a name of %s", flag, name, job.WantedPeriodicName)
		default:
			action = flag
		}
	}
	if flag := f.entry.given(); flag != "" && action != "set" {
		return "", fmt.Errorf("--%s describes a new entry: want --set NAME with it", flag)
	}
	if f.flags.Changed("prefix") && strings.TrimSpace(f.prefix) == "" {
		return "", errors.New("--prefix is empty: want a value, or no such flag")
	}
	return action, nil
}

func (f *periodicFlags) run(ctx context.Context, arguments []string) error {
	action, err := f.check()
	var entry []byte
	if action == "set" {
		entry, err = f.entry.read(&f.connection)
	}
	if err != nil {
		return err
	}
	p, err := f.producer(ctx, arguments[0])
	if err != nil {
		return err
	}
	switch action {
	case "run":
		return f.runEntry(ctx, p)
	case "remove":
		return f.removeEntry(ctx, p)
	case "set":
		return f.setEntry(ctx, p, entry)
	}
	return f.list(ctx, p)
}

// mostRemarks is how many faults and warnings of entries are printed below their table.
const mostRemarks, remarkWidth = 20, 700

func (f *periodicFlags) list(ctx context.Context, p *site.Producer) error {
	table := f.longTable("NAME", "SCHEDULE", "NEXT", "NOW", "LAST OUTCOME", "LAST SUCCESS", "SKIPPED", "REASON")
	var remarks []string
	remarked := 0
	defer func() {
		table.flush()
		for _, remark := range remarks {
			f.note("%s", remark)
		}
		if remarked > mostRemarks {
			f.note("%d more entries have a fault or a warning. --prefix or -o json shows them.", remarked-mostRemarks)
		}
	}()
	for e, err := range p.ListPeriodic(ctx, f.prefix) {
		if err = cmp.Or(err, f.writeErr()); err != nil {
			return err
		}
		if f.failing && e.FailingSince.IsZero() {
			continue
		}
		f.object(e)
		table.add(display.Cell(e.Name, idWidth), display.Cell(site.Schedule(e.Schedule), 2*idWidth), site.NextRun(&e), display.Cell(strings.Join(site.EntryStates(&e), ", "), idWidth),
			display.Cell(site.LastOutcome(&e), idWidth), display.Ago(e.LastSuccess), strconv.FormatUint(e.Skipped, 10), display.Brief(e.LastOutcome.Reason, reasonWidth))
		if remark := site.EntryRemark(&e); remark != "" {
			if remarked++; remarked <= mostRemarks {
				remarks = append(remarks, display.Cell(e.Name+": "+remark, remarkWidth))
			}
		}
	}
	switch {
	case table.count > 0:
	case f.prefix != "" || f.failing:
		f.note("No periodic entry matches.")
	default:
		f.note("There is no periodic entry. Add one to spec.periodic of the Producer, or with --set.")
	}
	return nil
}

func (f *periodicFlags) runEntry(ctx context.Context, p *site.Producer) error {
	id, err := p.RunPeriodic(ctx, f.runNow)
	if err != nil {
		return f.ifUnknown(p, f.runNow, err)
	}
	f.object(map[string]any{"name": f.runNow, "id": id})
	f.text("%s accepted", display.Cell(id, idWidth))
	f.note("Wait for its end: %s", f.jobCommand("result", p, id, "--wait"))
	return nil
}

// removeEntry looks for the entry first, because the producer also reports success for a misspelled name.
func (f *periodicFlags) removeEntry(ctx context.Context, p *site.Producer) error {
	e, err := p.Periodic(ctx, f.remove)
	if err == nil || httpapi.Refused(err, http.StatusForbidden) { // the role Submit may remove, but not read
		err = p.Unschedule(ctx, f.remove)
	}
	if err != nil {
		return f.ifUnknown(p, f.remove, err)
	}
	f.object(map[string]any{"name": f.remove, "removed": true})
	f.text("%s removed", f.remove)
	if e.Running != "" {
		f.note("Its current run goes on. Stop it: %s", f.jobCommand("cancel", p, e.Running))
	}
	return nil
}

func (f *periodicFlags) setEntry(ctx context.Context, p *site.Producer, entry []byte) error {
	e, err := p.Schedule(ctx, f.set, entry)
	if err != nil {
		return err
	}
	f.object(e)
	f.text("%s set; its next run is %s%s", f.set, site.NextRun(&e), display.Optional(", at %s", display.Exact(e.Next)))
	if remark := site.EntryRemark(&e); remark != "" {
		f.note("Warning: %s", display.Cell(remark, remarkWidth))
	}
	return nil
}

// ifUnknown replaces the producer's advice, which names a route.
func (f *periodicFlags) ifUnknown(p *site.Producer, name string, err error) error {
	if httpapi.Refused(err, http.StatusNotFound) {
		return fmt.Errorf("there is no periodic entry %q in Producer %s: want a name from %s", name, p.Name, f.command("periodic", p.Name))
	}
	return err
}
