package httpapi

import (
	"os"
	"regexp"
)

var hostName = regexp.MustCompile(`^[\w.-]{1,253}$`)

// isWorker reports whether this process is a handler. Every handler's environment has one of the two variables.
func isWorker() bool { return os.Getenv("WORKPULL_CONCURRENCY")+os.Getenv("WORKPULL_JOB_ID") != "" }

// workerPod returns the name of this process's pod if the process is a handler, or else "".
func workerPod() string {
	if !isWorker() {
		return ""
	}
	if name := os.Getenv("HOSTNAME"); hostName.MatchString(name) {
		return name
	}
	return "unknown"
}
