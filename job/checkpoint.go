package job

import (
	"bytes"
	"encoding/json"
	"fmt"
	"unicode/utf8"
)

// MaxCheckpointBytes bounds the JSON with which a handler saves its job's position.
const MaxCheckpointBytes = 4 << 10

// CompactCheckpoint returns a checkpoint as one line. The error says why it is no JSON, or too large.
func CompactCheckpoint(value []byte) (string, error) {
	var line bytes.Buffer
	if len(value) > MaxCheckpointBytes {
		return "", fmt.Errorf("the checkpoint has more than %d bytes; wanted a position, or the address of larger state", MaxCheckpointBytes)
	}
	if err := json.Compact(&line, value); err != nil || !utf8.Valid(value) {
		return "", fmt.Errorf(`the checkpoint %.40q is not JSON in UTF-8; wanted a value such as 17, "text" or {"row": 17}`, value)
	}
	return string(bytes.ReplaceAll(line.Bytes(), []byte{0x7f}, []byte(`\u007f`))), nil // a header cannot hold that character
}
