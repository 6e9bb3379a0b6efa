// Package submit sends the jobs of a file to a producer. It checks the whole file first, continues
// after a cut, and can wait until the jobs have ended or collect their results.
//
// This package is the operator's own, and is not meant for other programs.
package submit

import (
	"bufio"
	"cmp"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"hash"
	"hash/maphash"
	"io"
	"iter"
	"os"
	"slices"

	"github.com/workpull/operator/plugin/jobfile"
)

// maxProblems is how many bad lines of a file are named.
const maxProblems = 10

// full is the error for a temporary file that cannot be written.
const full = "write a temporary copy of the jobs: %w; set TMPDIR to a folder with more space"

// Spool has checked jobs, each with an id, in a temporary file. So the input is read once, and may be a pipe.
type Spool struct {
	// Jobs is their number.
	Jobs int
	// Numbered is how many of them have an id that depends on their place in the file.
	Numbered int
	// TooLarge has the errors of the first jobs that no producer accepts. They are refused when their turn comes.
	TooLarge []error

	file      *os.File
	digest    hash.Hash // of the ids and payloads
	seed      maphash.Seed
	group     string // of each job without its own
	groupBy   string
	ties      jobfile.Ties // of each job without its own
	keyed     bool         // a job has a unique key
	deadlines bool         // a job has its own
}

// Naming says how jobs get their ids. A job without one gets it from its number and its payload, so
// that it has the same id in the next run.
type Naming struct {
	// Prefix is put before each id.
	Prefix string
	// Stable counts a job only among those with the same payload. So its id stays when other rows are added or removed.
	Stable bool
	// Random is true if the given ids were generated for this run.
	Random bool
	// Group is that of each job without its own. It is in no id.
	Group string
	// GroupBy is the column or field that has each job's group.
	GroupBy string
	// Ties are those of each job without its own. They are in no id.
	Ties jobfile.Ties
}

// NewSpool reads jobs until io.EOF, and gives each its id. The error names the first bad lines.
func NewSpool(next func() (jobfile.Job, error), naming Naming) (*Spool, error) {
	file, err := temporaryFile()
	if err != nil {
		return nil, fmt.Errorf("create a temporary file: %w", err)
	}
	s := &Spool{file: file, digest: sha256.New(), seed: maphash.MakeSeed(), group: naming.Group, groupBy: naming.GroupBy, ties: naming.Ties}
	if err := s.fill(next, naming); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Close frees the file.
func (s *Spool) Close() error { return s.file.Close() }

func (s *Spool) fill(next func() (jobfile.Job, error), naming Naming) error {
	buffer := bufio.NewWriterSize(s.file, 256<<10)
	encoder := gob.NewEncoder(buffer)
	var problems []error
	var chosen []uint64            // hashes of the ids that the file has
	equal := map[[12]byte]uint32{} // counts the jobs of each payload
	joins := joinCheck{}
	for len(problems) < maxProblems {
		j, err := next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			problems = append(problems, err)
			if _, ok := errors.AsType[*jobfile.LineError](err); ok {
				continue
			}
			break
		}
		shows := showsPayload
		switch s.Jobs++; {
		case naming.Random:
			j.ID, shows = naming.Prefix+j.ID, showsWork
		case j.ID != "":
			j.ID, shows = naming.Prefix+j.ID, showsNothing
			chosen = append(chosen, s.hash(j.ID))
		case naming.Stable:
			sum := sha256.Sum256(j.Members)
			key := [12]byte(sum[:12])
			equal[key]++
			j.ID = fmt.Sprintf("%s%x-%d", naming.Prefix, key, equal[key])
		default:
			s.Numbered++
			j.ID = fmt.Sprintf("%s%d-%s", naming.Prefix, s.Jobs, inputOf(j))
		}
		j.Ties = jobfile.Ties{UniqueKey: cmp.Or(j.Ties.UniqueKey, s.ties.UniqueKey), Tag: cmp.Or(j.Ties.Tag, s.ties.Tag), After: cmp.Or(j.Ties.After, s.ties.After)}
		joins.add(&j)
		s.deadlines, s.keyed = s.deadlines || j.HasDeadline, s.keyed || j.Ties.UniqueKey != ""
		for _, part := range [][]byte{[]byte(j.ID), j.Members} {
			s.digest.Write(part)
			s.digest.Write([]byte("\n"))
		}
		stored := spooled{Job: j, Shows: shows}
		if j.TooLarge {
			stored.Members, stored.Input = []byte(`"text":""`), inputOf(j)
			if len(s.TooLarge) < maxProblems {
				s.TooLarge = append(s.TooLarge, &jobfile.LineError{Line: j.Line, Problem: tooLarge().Problem + "; want " + tooLarge().Wanted})
			}
		}
		if err := encoder.Encode(&stored); err != nil {
			return fmt.Errorf(full, err)
		}
	}
	if problems = append(problems, joins.problems()...); len(problems) > 0 {
		return errors.Join(problems...)
	}
	if err := buffer.Flush(); err != nil {
		return fmt.Errorf(full, err)
	}
	// The producer would run only the first of two jobs with one id.
	return s.checkUnique(chosen, "id", "an id that differs for each job", func(j *spooled) string { return j.ID })
}

// CheckKeysDiffer refuses a unique key that two jobs have.
func (s *Spool) CheckKeysDiffer() error {
	if !s.keyed {
		return nil
	}
	var hashes []uint64
	for j, err := range s.all() {
		if err != nil {
			return err
		}
		if key := j.Ties.UniqueKey; key != "" {
			hashes = append(hashes, s.hash(key))
		}
	}
	return s.checkUnique(hashes, "unique key", "only the last job of each key, or no --results", func(j *spooled) string { return j.Ties.UniqueKey })
}

func (s *Spool) hash(id string) uint64 { return maphash.String(s.seed, id) }

// checkUnique refuses a name that two jobs have. It gets the hashes of the names, and for errors what they are and what is wanted.
func (s *Spool) checkUnique(hashes []uint64, kind, wanted string, nameOf func(*spooled) string) error {
	slices.Sort(hashes)
	repeated := map[uint64]bool{}
	for i := 1; i < len(hashes) && len(repeated) < maxProblems; i++ {
		if hashes[i] == hashes[i-1] {
			repeated[hashes[i]] = true
		}
	}
	if len(repeated) == 0 {
		return nil
	}
	var problems []error
	first := map[string]spooled{}
	for j, err := range s.all() {
		name := nameOf(&j)
		switch before, seen := first[name]; {
		case err != nil:
			return err
		case seen:
			problems = append(problems, &jobfile.LineError{Line: j.Line, Problem: fmt.Sprintf(
				"job %d has the %s %.64q, as job %d in line %d has; want %s", j.index+1, kind, name, before.index+1, before.Line, wanted)})
		case repeated[s.hash(name)]:
			first[name] = j
		}
		if len(problems) == maxProblems {
			break
		}
	}
	return errors.Join(problems...)
}

// spooled is a job with its place in the spool, from 0.
type spooled struct {
	jobfile.Job
	Shows evidence
	Input string // only of a job that is TooLarge, whose payload the spool does not keep
	index int
	rowID string // the id before rename, or empty
}

// evidence is what two jobs must have in common if they have the same id.
type evidence int

const (
	showsNothing evidence = iota // the user has chosen the id
	showsPayload                 // the id has a hash of the body and the headers
	showsWork                    // it also covers the group, or is random
)

// size gives a job that is TooLarge a batch of its own.
func (j *spooled) size() int {
	if j.TooLarge {
		return jobfile.MaxPayloadBytes
	}
	return len(j.ID) + len(j.Group) + len(j.Members)
}

func (j *spooled) input() string {
	if j.TooLarge {
		return j.Input
	}
	return inputOf(j.Job)
}

// inputOf stands for a job's payload.
func inputOf(j jobfile.Job) string {
	sum := sha256.Sum256(j.Members)
	return fmt.Sprintf("%x", sum[:6])
}

// First returns up to so many jobs.
func (s *Spool) First(most int) (jobs []jobfile.Job, _ error) {
	for j, err := range s.all() {
		if err != nil || j.index == most {
			return jobs, err
		}
		jobs = append(jobs, j.Job)
	}
	return jobs, nil
}

// all returns the jobs in order, up to the first error.
func (s *Spool) all() iter.Seq2[spooled, error] {
	return func(yield func(spooled, error) bool) {
		decoder := gob.NewDecoder(bufio.NewReaderSize(io.NewSectionReader(s.file, 0, 1<<62), 256<<10))
		for i := range s.Jobs {
			j := spooled{index: i}
			if err := decoder.Decode(&j); err != nil {
				yield(j, fmt.Errorf("read the temporary copy of the jobs: %w", err))
				return
			}
			if !yield(j, nil) {
				return
			}
		}
	}
}
