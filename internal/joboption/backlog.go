package joboption

// BacklogHeader says how many due messages wait in a batch's source, beside the batch's own.
const BacklogHeader = "Workpull-Source-Backlog"
