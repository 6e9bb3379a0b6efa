package joboption

// SourceHeader names the source of a batch's lines, such as a relay's queue or table. Releases up to v0.4.0 ignore it.
const SourceHeader = "Workpull-Source"
