package jobfile

import (
	"bufio"
	"strings"
)

// openLines makes a text payload of each line that is not blank.
func (r *Reader) openLines(o Options) {
	in := bufio.NewReader(r.text)
	var out members
	r.format, r.shape.Columns = "lines of text", []string{payloadColumn}
	r.next = func() (Job, error) {
		for {
			r.text.beginJob()
			line, err := in.ReadString('\n')
			if strings.TrimSpace(line) != "" {
				line = strings.TrimSuffix(line, "\n")
				o.copyRow(Row{Cells: []string{line}, HasJob: true})
				out.begin(`"text":`)
				out.quote(&line)
				return Job{Line: r.text.line, Members: out.Bytes(), TooLarge: len(line) > MaxPayloadBytes}, nil
			}
			if err != nil {
				return Job{}, err
			}
			o.copyRow(Row{})
		}
	}
}
