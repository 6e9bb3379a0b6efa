package joboption

// DurableHeader marks a batch whose sender will delete its own copies of the jobs. A producer with a memory queue
// refuses such a batch.
const DurableHeader = "Workpull-Durable"
