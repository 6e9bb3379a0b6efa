package submit

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/workpull/operator/internal/httpapi"
)

const (
	// FreshRun is how long the same command continues an interrupted run. Later it may be tomorrow's run of the same file.
	FreshRun = 12 * time.Hour
	// An entry is stored as four numbers: the hashes of the id, the body and the setting, and a time.
	entryBytes = 32
	// The shared file replaces its predecessor when a run finds it larger than ledgerBytes.
	ledgerBytes = 32 << 20
)

// Ledger notes the work for which the plug-in has made each job. A producer compares only the body, the kind
// and the group. The files only grow at their ends, so commands can share them.
type Ledger struct {
	Spool *Spool
	// Queue names the producer's queue, which keeps an id for at least Window. So no other job can have it until then.
	Queue  string
	Window time.Duration
	Now    func() time.Time

	shared, own string // paths, which may be empty
	files       []*os.File
	entries     []entry // one for each job of the spool, sorted; nil until an id is known
	err         error   // the first
}

// entry is the latest job that the plug-in has made with an id. Without one, it has only the id.
type entry struct {
	work
	id      uint64
	until   int64 // the Unix time at which the Window ends
	current bool  // the id still belongs to that job
}

// Share uses the file that all runs have in a folder.
func (l *Ledger) Share(dir string) {
	l.shared, l.err = filepath.Join(dir, "ledger"), cmp.Or(l.err, os.MkdirAll(dir, 0o700))
	if info, err := os.Stat(l.shared); err == nil && info.Size() > ledgerBytes {
		_ = os.Rename(l.shared, l.shared+".old") // another command may have done it, or may have the file open on Windows
	}
	l.open(l.shared)
}

// Accompany also uses a file beside the results, so that an interrupted run can continue on another machine.
func (l *Ledger) Accompany(results string) {
	l.own = hiddenBeside(results, "ledger")
	l.open(l.own)
}

func (l *Ledger) open(path string) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if l.err = cmp.Or(l.err, err); err != nil {
		return
	}
	if info, err := file.Stat(); err == nil && info.Size()%entryBytes != 0 {
		_, _ = file.Write(make([]byte, entryBytes-info.Size()%entryBytes)) // a torn entry then has no time
	}
	l.files = append(l.files, file)
}

// Close removes the file beside the results, unless the run was cut. It returns the first error of writing.
func (l *Ledger) Close(cut bool) error {
	for _, file := range l.files {
		if l.err = cmp.Or(l.err, file.Close()); file.Name() == l.own && !cut {
			l.err = cmp.Or(l.err, os.Remove(l.own))
		}
	}
	return l.err
}

// judge gives each outcome of a batch its Match, and notes the jobs that the batch has made.
func (l *Ledger) judge(part []spooled, outcomes []httpapi.Outcome) ([]Answer, error) {
	answers, until := make([]Answer, len(outcomes)), l.Now().Add(l.Window).Unix()
	var made []byte
	for i := range outcomes {
		a, j := &answers[i], &part[outcomes[i].Index]
		id, w := hashOf(l.Queue, j.ID), workOf(j, l.Spool.group)
		if a.Outcome = outcomes[i]; a.IDTaken || a.SameBody != nil {
			if err := l.load(); err != nil {
				return nil, err
			}
			a.Match = match(j, w, &a.Outcome, *cmp.Or(l.find(id), new(entry)))
		}
		if a.Problem == "" && !a.Known && a.Match == Own {
			for _, n := range []uint64{id, w.body, w.setting, uint64(until)} {
				made = binary.BigEndian.AppendUint64(made, n)
			}
		}
	}
	for _, file := range l.files {
		_, err := file.Write(made)
		l.err = cmp.Or(l.err, err)
	}
	return answers, nil
}

func (l *Ledger) find(id uint64) *entry {
	if at, ok := slices.BinarySearchFunc(l.entries, id, func(e entry, id uint64) int { return cmp.Compare(e.id, id) }); ok {
		return &l.entries[at]
	}
	return nil
}

// load reads the entries for the spool's ids, once.
func (l *Ledger) load() error {
	if l.entries != nil {
		return nil
	}
	l.entries = make([]entry, 0, l.Spool.Jobs)
	for j, err := range l.Spool.all() {
		if err != nil {
			return err
		}
		l.entries = append(l.entries, entry{id: hashOf(l.Queue, j.ID)})
	}
	slices.SortFunc(l.entries, func(a, b entry) int { return cmp.Compare(a.id, b.id) })
	l.read(l.own, true)
	if l.shared != "" {
		l.read(l.shared+".old", false)
		l.read(l.shared, false)
	}
	return nil
}

// read takes the later entries of a file, as far as it can be read. A job can outlast its Window. So for FreshRun after
// that, an entry still shows that a row is other work. It shows the same work only to the run that was cut.
func (l *Ledger) read(path string, cut bool) {
	file, err := os.Open(path)
	if err != nil {
		return
	}
	defer file.Close()
	in, now := bufio.NewReaderSize(file, 256<<10), l.Now()
	var stored [entryBytes]byte
	number := func(i int) uint64 { return binary.BigEndian.Uint64(stored[8*i:]) }
	for oldest := now.Add(-FreshRun).Unix(); ; {
		if _, err := io.ReadFull(in, stored[:]); err != nil {
			return
		}
		e, w, until := l.find(number(0)), work{number(1), number(2)}, int64(number(3))
		if e != nil && until >= max(e.until, oldest) {
			e.work, e.until, e.current = w, until, cut || until > now.Unix() || e.current && e.work == w
		}
	}
}
