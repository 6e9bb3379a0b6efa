// Package costs reads the processor time of a run's processes.
package costs

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/prometheus/procfs"
)

// Costs are the seconds of processor time that the parts of a system have used.
type Costs map[string]float64

// Tick is the step in which Linux counts processor time, in seconds.
const Tick = 0.01

// These parts are this process, and its descendants that have ended.
const own, ended = "clients", "ended processes"

// Read reads the times of this process, which has the clients, and of its descendants.
func Read() (Costs, error) {
	processes, err := procfs.AllProcs()
	if err != nil {
		return nil, err
	}
	stats := map[int]procfs.ProcStat{}
	for _, p := range processes {
		if stat, err := p.Stat(); err == nil { // else it has ended
			stats[p.PID] = stat
		}
	}
	all := Costs{}
	for _, p := range processes {
		for above := p.PID; above != 0; above = stats[above].PPID {
			if above == os.Getpid() {
				stat := stats[p.PID]
				all[partOf(p, stat.Comm)] += stat.CPUTime()
				all[ended] += float64(stat.CUTime+stat.CSTime) * Tick
			}
		}
	}
	return all, nil
}

func partOf(p procfs.Proc, program string) string {
	args, _ := p.CmdLine() // none if it has ended
	for _, role := range []string{"producer", "worker", "dev-agent"} {
		if slices.Contains(args, role) {
			return role
		}
	}
	if p.PID == os.Getpid() {
		return own
	}
	return program
}

// Descendants is the time of all parts but this process.
func (c Costs) Descendants() (seconds float64) {
	for _, part := range c {
		seconds += part
	}
	return seconds - c[own]
}

// PerJob describes the time that each part has used since an earlier reading. It leaves out parts below a microsecond.
func (c Costs) PerJob(earlier Costs, jobs int) string {
	var parts []string
	for _, part := range slices.Sorted(maps.Keys(c)) {
		if micros := 1e6 * (c[part] - earlier[part]) / float64(jobs); micros >= 1 {
			parts = append(parts, fmt.Sprintf("%s %.0f", part, micros))
		}
	}
	return "processor time of a job in µs: " + strings.Join(parts, ", ")
}
