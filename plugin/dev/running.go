package dev

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"syscall"

	"github.com/workpull/operator/internal/podenv"
)

// Running describes a run of local mode to the plug-in's other commands.
type Running struct {
	// Folder is the one in which it was started, without symbolic links.
	Folder string `json:"folder"`
	// Server is the URL of its own server.
	Server string `json:"server"`
	// Port is that of its first Producer.
	Port int `json:"port"`
}

// runningDir returns the user's folder that has a file for each run. A run holds a lock on its file, so the file of a
// killed run never leads to another program that has taken its port.
func runningDir() (string, error) {
	if state := os.Getenv("XDG_STATE_HOME"); filepath.IsAbs(state) {
		return filepath.Join(state, "workpull", "dev"), nil
	}
	home, err := os.UserHomeDir()
	return filepath.Join(home, ".local", "state", "workpull", "dev"), err
}

// FindRunning returns this user's runs of local mode, and removes the files of those that were killed.
func FindRunning() (all []Running) {
	dir, err := runningDir()
	if err != nil {
		return nil
	}
	entries, _ := os.ReadDir(dir) // local mode may never have run
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) != ".json" {
			continue
		}
		if r, ok := readRunning(filepath.Join(dir, entry.Name())); ok {
			all = append(all, r)
		}
	}
	return all
}

func readRunning(path string) (r Running, ok bool) {
	file, err := os.Open(path)
	if err != nil {
		return r, false
	}
	defer file.Close()
	if err = tryLock(file, false); err == nil {
		_ = os.Remove(path) // the next command tries again
	}
	return r, errors.Is(err, syscall.EWOULDBLOCK) && json.NewDecoder(io.LimitReader(file, 64<<10)).Decode(&r) == nil
}

// announce lets FindRunning find this run until the returned function is called.
func (m *machine) announce() (end func(), _ error) {
	dir, err := runningDir()
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	r := Running{Server: m.serverURL, Port: m.producers[0].ports[podenv.IntakePort]}
	if r.Folder, err = CurrentFolder(); err != nil {
		return nil, err
	}
	file, err := os.CreateTemp(dir, "")
	if err != nil {
		return nil, err
	}
	path := file.Name() + ".json" // readers see only a file that is locked and complete
	end = func() { _, _ = os.Remove(path), file.Close() }
	if err := errors.Join(tryLock(file, true), json.NewEncoder(file).Encode(r), os.Rename(file.Name(), path)); err != nil {
		end()
		return nil, err
	}
	return end, nil
}

// CurrentFolder returns the current folder in the form of Running.Folder.
func CurrentFolder() (string, error) {
	folder, err := os.Getwd()
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(folder)
}
