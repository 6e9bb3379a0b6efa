package main

import (
	"fmt"
	"strings"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/plugin/site"
)

// nameWidth is the length of the longest name in Kubernetes.
const nameWidth = 253

// describeBudgets shows each budget of these pools with all its members, after an empty line. It is "" if they have none.
func describeBudgets(pools []site.Pool) string {
	var text strings.Builder
	for _, b := range site.Budgets(pools) {
		fmt.Fprintf(&text, "\nWorkerBudget %s%s", display.Cell(b.Name, nameWidth), display.Optional(" in %s", b.Namespace))
		if b.Limit == nil {
			fmt.Fprintf(&text, ": %s\n", display.Cell(b.Problem, 300))
			continue
		}
		fmt.Fprintf(&text, " has a limit of %s %s.", b.Limit, display.Cell(string(b.Resource), nameWidth))
		if b.Need != nil && b.Used != nil {
			fmt.Fprintf(&text, " Its pools need %s and use %s.", b.Need, b.Used)
		}
		if text.WriteString("\n"); b.Problem != "" {
			fmt.Fprintf(&text, "  %s\n", display.Cell(b.Problem, 1000))
		}
		if len(b.Pools) == 0 {
			continue
		}
		display.Table(&text, []string{"POOL", "PRODUCER", "NEED", "SHARE", "USED"}, func(row func(...string)) {
			for i := range b.Pools {
				p := &b.Pools[i]
				row(display.Cell(p.Name, nameWidth), display.Cell(p.Producer, nameWidth), p.Need.String(), p.Share.String(), p.Used.String())
			}
		})
	}
	return text.String()
}
