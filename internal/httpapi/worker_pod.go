package httpapi

import (
	"os"
	"regexp"
)

var hostName = regexp.MustCompile(`^[\w.-]{1,253}$`)

// workerPod returns the name of this process's pod if the process is a handler, or else "". Every handler's
// environment has one of the two variables.
func workerPod() string {
	if os.Getenv("WORKPULL_CONCURRENCY")+os.Getenv("WORKPULL_JOB_ID") == "" {
		return ""
	}
	if name := os.Getenv("HOSTNAME"); hostName.MatchString(name) {
		return name
	}
	return "unknown"
}
