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

// userHZ is the number of ticks in a second, in /proc.
const userHZ = 100

// Read reads the times of this process, which has the clients, and of its descendants.
// The time of a process includes that of its children that have ended.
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
				all[partOf(p, stat.Comm)] += stat.CPUTime() + float64(stat.CUTime+stat.CSTime)/userHZ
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
		return "clients"
	}
	return program
}

// Total is the time of all parts.
func (c Costs) Total() (seconds float64) {
	for _, part := range c {
		seconds += part
	}
	return seconds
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
