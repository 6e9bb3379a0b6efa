package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/prometheus/procfs"
)

// costs are the seconds of processor time that the parts of a system have used.
type costs map[string]float64

// readCosts reads the times of this process, which has the clients, and of its descendants.
func readCosts() (costs, error) {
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
	all := costs{}
	for _, p := range processes {
		for above := p.PID; above != 0; above = stats[above].PPID {
			if above == os.Getpid() {
				all[partOf(p, stats[p.PID].Comm)] += stats[p.PID].CPUTime()
			}
		}
	}
	return all, nil
}

func partOf(p procfs.Proc, program string) string {
	args, _ := p.CmdLine() // none if it has ended
	for _, role := range []string{producerRole, workerRole, "dev-agent"} {
		if slices.Contains(args, role) {
			return role
		}
	}
	if p.PID == os.Getpid() {
		return "clients"
	}
	return program
}

// perJob describes the time that each part has used since an earlier reading. It leaves out parts below a microsecond.
func (c costs) perJob(earlier costs, jobs int) string {
	var parts []string
	for _, part := range slices.Sorted(maps.Keys(c)) {
		if micros := 1e6 * (c[part] - earlier[part]) / float64(jobs); micros >= 1 {
			parts = append(parts, fmt.Sprintf("%s %.0f", part, micros))
		}
	}
	return "processor time of a job in µs: " + strings.Join(parts, ", ")
}
