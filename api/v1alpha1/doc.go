// Package v1alpha1 holds the API group workpull.dev/v1alpha1: Producer, which
// accepts jobs, and WorkerPool, whose pods run them.
//
// Validation is CEL beside the field that it guards; Validate repeats it for
// objects that were stored before a rule existed.
//
// The comments of fields are what `kubectl explain` and docs/reference/api.md
// show, so they name fields as a manifest does. The page shows only the first
// paragraph. State there each rule other than a bound or a format. End it with a
// sentence that begins with "Defaults to" for a default that the schema lacks.
//
// +kubebuilder:object:generate=true
// +groupName=workpull.dev
package v1alpha1
