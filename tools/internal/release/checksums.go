package release

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const checksumsFile = "checksums.txt"

func checksum(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }

// writeChecksums lists every other file of a folder, in the format of sha256sum.
func writeChecksums(folder string) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	var list []byte
	for _, entry := range entries {
		data, err := os.ReadFile(filepath.Join(folder, entry.Name()))
		if err != nil {
			return err
		}
		list = fmt.Appendf(list, "%s  %s\n", checksum(data), entry.Name())
	}
	return os.WriteFile(filepath.Join(folder, checksumsFile), list, 0o644)
}

// readChecksums returns the checksums of a folder by file name.
func readChecksums(folder string) (map[string]string, error) {
	list, err := os.ReadFile(filepath.Join(folder, checksumsFile))
	if err != nil {
		return nil, err
	}
	sums := map[string]string{}
	for line := range strings.Lines(string(list)) {
		fields := strings.Fields(line)
		if len(fields) != 2 {
			return nil, fmt.Errorf("%s has the line %q: want a checksum and a file name", checksumsFile, line)
		}
		sums[fields[1]] = fields[0]
	}
	return sums, nil
}
