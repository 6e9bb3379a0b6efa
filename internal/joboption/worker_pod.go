package joboption

// WorkerPodHeader names the pod of a handler that submits jobs. It lacks the prefix of the other headers, because
// released producers warn of each such header that they do not know.
const WorkerPodHeader = "Worker-Pod"
