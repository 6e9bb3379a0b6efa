// Package goaktcompat gives access to the parts of GoAkt and Olric that they do not export.
//
// No other package names one of their private fields or types. Each function gives one thing, with its type. If a
// version keeps that thing elsewhere, the function's result says so, and the function changes nothing. Each has a test
// against the real libraries, which then fails.
//
// The package was checked with GoAkt v3.14.0, Olric v0.3.18 and redcon v1.6.4, which is Olric's server.
// docs/decisions/016-limits-of-goakt.md has the reason for each access.
package goaktcompat
