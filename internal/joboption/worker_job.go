package joboption

import (
	"net/url"

	"github.com/workpull/operator/job"
)

// WorkerJobHeader names the job whose handler makes a request. Its value is the job's id with percent-encoding, or
// NoWorkerJob. A submission with that job's tag joins the job's set, and a join reads its own outcomes.
const WorkerJobHeader = "Worker-Job"

// NoWorkerJob is the value of WorkerJobHeader from a program that is no worker. The id "-" is sent as "%2D".
const NoWorkerJob = "-"

// Parent returns the job.Options.Parent for a value of WorkerJobHeader.
func Parent(header string) (string, error) {
	if header == NoWorkerJob {
		return job.NoParent, nil
	}
	return url.PathUnescape(header)
}
