package jobfile

import (
	"bufio"
	"strings"
)

// openLines makes a text payload of each line that is not blank.
func (r *Reader) openLines() {
	in := bufio.NewReader(r.text)
	var out members
	r.format = "lines of text"
	r.next = func() (Job, error) {
		for {
			r.text.beginJob()
			line, err := in.ReadString('\n')
			if strings.TrimSpace(line) != "" {
				line = strings.TrimSuffix(line, "\n")
				out.begin(`"text":`)
				out.quote(&line)
				return Job{Line: r.text.line, Members: out.Bytes()}, nil
			}
			if err != nil {
				return Job{}, err
			}
		}
	}
}
