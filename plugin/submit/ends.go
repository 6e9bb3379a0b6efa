package submit

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"mime"
	"os"
	"slices"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/plugin/jobfile"
)

// ends reads the lines of a journal in the order of the input.
type ends struct {
	file    *os.File
	offsets []int64 // by job
	lengths []int32 // 0 for a job without a line
	line    []byte
}

func indexEnds(ctx context.Context, journal *os.File, jobs int) (*ends, error) {
	e := &ends{file: journal, offsets: make([]int64, jobs), lengths: make([]int32, jobs)}
	lines := scanLines(journal)
	for offset := int64(0); ctx.Err() == nil && lines.Scan(); offset += int64(len(lines.Bytes())) {
		if i := rowOf(lines.Bytes()) - 1; i >= 0 && i < jobs && e.lengths[i] == 0 {
			e.offsets[i], e.lengths[i] = offset, int32(len(lines.Bytes()))
		}
	}
	return e, cmp.Or(context.Cause(ctx), lines.Err())
}

// cells returns the state, the result and the reason of a job.
func (e *ends) cells(index int) ([]string, error) {
	var line struct {
		End
		Result      json.RawMessage `json:"result"`
		Base64      []byte          `json:"base64"`
		ContentType string          `json:"contentType"`
	}
	e.line = slices.Grow(e.line[:0], int(e.lengths[index]))[:e.lengths[index]]
	if _, err := e.file.ReadAt(e.line, e.offsets[index]); err != nil {
		return nil, err
	}
	if json.Unmarshal(e.line, &line) != nil {
		return nil, fmt.Errorf("%s has lost the line of row %d", e.file.Name(), index+1)
	}
	result := jobfile.CellOf(line.Result)
	if line.Base64 != nil {
		kind, _, _ := mime.ParseMediaType(line.ContentType)
		result = "data:" + cmp.Or(kind, "application/octet-stream") + ";base64," + base64.StdEncoding.EncodeToString(line.Base64)
	}
	return []string{string(line.State), result, display.Lines(line.Reason)}, nil
}
