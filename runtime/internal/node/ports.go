package node

import (
	"fmt"
	"regexp"
)

// portInUse matches the text of the error, because GoAkt's libraries do not all wrap their causes.
var portInUse = regexp.MustCompile(`:([0-9]+): bind: address already in use`)

// ExplainPort puts the remedy before the error of a port that another server has. It returns other errors as they are.
func ExplainPort(err error) error {
	match := portInUse.FindStringSubmatch(err.Error())
	if match == nil {
		return err
	}
	return fmt.Errorf("port %s is in use, and Workpull needs it: give the other server another port: %w", match[1], err)
}
