package joboption

// DurableHeader marks a batch whose sender will delete its own copies of the jobs. A producer with a memory queue
// refuses such a batch. Without a body, the batch gets 204 if the producer would take one with jobs.
const DurableHeader = "Workpull-Durable"
