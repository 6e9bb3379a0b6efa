package joboption

// BacklogHeader says how many due messages wait in a batch's source, beside the batch's own. Releases up to v0.4.0 ignore it.
const BacklogHeader = "Workpull-Source-Backlog"
