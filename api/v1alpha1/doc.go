// Package v1alpha1 holds the API group workpull.dev/v1alpha1: Producer, which
// accepts jobs, and WorkerPool, whose pods run them.
//
// Validation is CEL beside the field that it guards; Validate repeats it for
// objects that were stored before a rule existed.
//
// The comments of fields are what `kubectl explain` and docs/reference/api.md
// show, so they name fields as a manifest does. State a default that the schema
// does not have in a last sentence that begins with "Defaults to".
//
// +kubebuilder:object:generate=true
// +groupName=workpull.dev
package v1alpha1
