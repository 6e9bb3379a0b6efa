package outbox

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// finishedWords say that a row needs no job, as the value of a status or in the name of a column.
const finishedWords = "sent|published|processed|dispatched|delivered|completed|done|deleted"

// These match folded names.
var (
	statusName   = regexp.MustCompile(`^(status|state)$`)
	finishedName = regexp.MustCompile(`^(is)?(` + finishedWords + `)(at|on)?(utc)?$`)
)

// finishedCondition returns the SQL condition with which a column says that an earlier system has finished a row, or "".
func finishedCondition(a attribute) string {
	switch name := fold(a.Name); {
	case statusName.MatchString(name) && slices.Contains(text, a.Type):
		return fmt.Sprintf("lower(%s::text) IN ('%s')", a.Name, strings.ReplaceAll(finishedWords, "|", "', '"))
	case !finishedName.MatchString(name):
		return ""
	case a.Type == "boolean":
		return a.Name
	case a.Type == zonedTime, a.isLocal():
		return a.Name + " IS NOT NULL"
	default:
		return fmt.Sprintf("lower(%s::text) NOT IN ('', '0', 'f', 'false', 'n', 'no')", a.Name)
	}
}

// finished is the SQL for whether a row looks finished.
func (t *table) finished() string {
	return "coalesce(" + strings.Join(append(slices.Clone(t.finishedIf), "false"), " OR ") + ", false)"
}

// historyError refuses a table with a finished row. The rows are not set aside, because there can be millions.
func (t *table) historyError() error {
	return fmt.Errorf("it has rows that look finished, and would run again: rename a column that means something else, "+
		"or else delete or move the rows WHERE %s", strings.Join(t.finishedIf, " OR "))
}
