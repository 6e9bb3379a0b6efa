package control

import (
	"crypto/sha256"
	"fmt"
)

// maxFault bounds ManifestEntries.Fault and IntakeTrouble.Refusals, in bytes.
const maxFault = 2048

// ManifestEntries is what a producer says of the file with the periodic entries of its manifest.
type ManifestEntries struct {
	// Version is the PeriodicVersion of the file that the producer has loaded.
	Version string
	// Fault names the entries that it cannot use, and says why. It is empty if there are none.
	Fault string
}

// PeriodicVersion identifies a file with periodic entries. It is empty for the empty list, as from a producer without the file.
func PeriodicVersion(file []byte) string {
	if string(file) == "[]" {
		return ""
	}
	return fmt.Sprintf("%.8x", sha256.Sum256(file))
}
