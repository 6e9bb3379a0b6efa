//go:build e2e

package e2e

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// keepLogs saves the log of each container of the world and of the operator to build/e2e/TEST/logs
// when the test ends. The kubelet removes the logs of a deleted pod, so their files are held open.
func (w *world) keepLogs() {
	w.Helper()
	dir := filepath.Join(env.dumps, w.Name(), "logs")
	w.must(os.RemoveAll(filepath.Dir(dir)), "remove the files of the last run")
	w.must(os.MkdirAll(dir, 0o755), "make the folder of logs")
	files := map[string]*os.File{}
	openNew := func() {
		for _, ns := range []string{w.ns, operatorNamespace} {
			// The file is NAMESPACE_POD_UID/CONTAINER/RESTARTS.log.
			paths, _ := filepath.Glob(filepath.Join(filepath.Dir(env.records), "node*/fs/var/log/pods", ns+"_*/*/*.log"))
			for _, path := range paths {
				name := filepath.Base(filepath.Dir(filepath.Dir(path)))[len(ns)+1:] + "_" + filepath.Base(path)
				if files[name] != nil {
					continue
				}
				if file, err := os.Open(path); err == nil {
					files[name] = file
				}
			}
		}
	}
	done := make(chan struct{})
	var watching sync.WaitGroup
	watching.Go(func() {
		for {
			openNew()
			select {
			case <-done:
				return
			case <-time.After(time.Second):
			}
		}
	})
	w.Cleanup(func() {
		close(done)
		watching.Wait()
		for name, file := range files {
			log, err := io.ReadAll(file)
			if err = errors.Join(err, file.Close(), os.WriteFile(filepath.Join(dir, name), log, 0o644)); err != nil {
				w.Errorf("save the log %s: %v", name, err)
			}
		}
	})
}
