package pgtest

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
)

// initial is a data folder as initdb leaves it. A process runs initdb once, because a copy takes a tenth of the time.
var initial struct {
	sync.Mutex
	entries []entry // a folder comes before what is in it
}

// entry is a file or a folder of a data folder.
type entry struct {
	path    string
	isDir   bool
	content []byte
}

// initialize makes the server's data folder. It does not sync, although the server does.
func (s *Server) initialize(logFolder string) (err error) {
	if logFolder != "" {
		return s.initdb("--waldir", logFolder)
	}
	initial.Lock()
	defer initial.Unlock()
	if initial.entries != nil {
		return s.writeData(initial.entries)
	}
	if err := s.initdb(); err != nil {
		return err
	}
	initial.entries, err = readData(os.DirFS(s.data()))
	return err
}

func (s *Server) initdb(flags ...string) error {
	password := filepath.Join(s.folder, "password")
	if err := os.WriteFile(password, []byte(Password+"\n"), 0o644); err != nil {
		return err
	}
	return s.run("initdb", append(flags, "-D", s.data(), "-U", Superuser, "--pwfile", password, "--auth-local=trust",
		"--auth-host=scram-sha-256", "--no-locale", "-E", "UTF8", "--no-sync", "--wal-segsize=1")...)
}

func readData(data fs.FS) ([]entry, error) {
	var entries []entry
	err := fs.WalkDir(data, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		e := entry{path: path, isDir: d.IsDir()}
		if !e.isDir {
			e.content, err = fs.ReadFile(data, path)
		}
		entries = append(entries, e)
		return err
	})
	if err != nil {
		return nil, err
	}
	return entries, nil
}

func (s *Server) writeData(entries []entry) (err error) {
	for _, e := range entries {
		path := filepath.Join(s.data(), e.path)
		if e.isDir {
			err = os.Mkdir(path, 0o700)
		} else {
			err = os.WriteFile(path, e.content, 0o600)
		}
		if err := errors.Join(err, s.Own(path)); err != nil {
			return err
		}
	}
	return nil
}
