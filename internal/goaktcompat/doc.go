// Package goaktcompat gives access to the parts of GoAkt and Olric that they do not export.
//
// No other package names a private field or type of these libraries. Each function gives typed access to one private
// part. If another version of a library has moved that part, the function changes nothing, and its result reports the
// failure. Each function has a test against the real libraries, so an upgrade that moves a part fails a test.
//
// The package was checked with GoAkt v3.14.0, Olric v0.3.18 and redcon v1.6.4, which is Olric's server.
// docs/decisions/016-limits-of-goakt.md has the reason for each access.
package goaktcompat
