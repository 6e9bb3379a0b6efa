// Package growstack saves a short-lived goroutine the repeated growth of its stack.
// docs/decisions/033-speed.md has the gains.
package growstack

// Now grows the stack to 16 KiB. Call it first in a goroutine that makes deep calls. Go would otherwise double the
// stack several times, and adjust every frame each time.
//
//go:noinline
func Now() {
	var frame [10 << 10]byte
	keep(frame[:])
}

//go:noinline
func keep([]byte) {}
