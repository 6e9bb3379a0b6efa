// Package controlpb is the generated code of the control service.
//
// This package is the operator's own, and is not meant for other programs.
package controlpb
