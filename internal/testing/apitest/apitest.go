// Package apitest runs a real API server for tests, without a kubelet, a
// scheduler or controllers.
package apitest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
)

// Need skips the test if the API server or etcd is missing.
func Need(t testing.TB) {
	t.Helper()
	programs.Need(t, programs.APIServer, programs.Etcd)
}

// Start starts an API server with its etcd, and stops them with the test.
func Start(t testing.TB) *rest.Config {
	t.Helper()
	Need(t)
	environment := &envtest.Environment{}
	stop, err := Launch(environment)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := stop(); err != nil {
			t.Log(err)
		}
	})
	return environment.Config
}

// Launch starts the API server and etcd of an environment, and returns what stops
// them. It sets their programs, and limits that a busy machine keeps: there an
// API server was seen to take 23 s to start.
//
// A test calls it after Need. It is not for TestMain, which cannot fail by name.
func Launch(environment *envtest.Environment) (stop func() error, err error) {
	log.SetLogger(logr.Discard())
	scripts, err := os.MkdirTemp("", "workpull-apitest-")
	if err != nil {
		return nil, fmt.Errorf("make a folder for the API server's scripts: %w", err)
	}
	stop = func() error {
		environment.UseExistingCluster = nil // or Stop would leave it
		err := environment.Stop()
		if err != nil {
			err = fmt.Errorf("stop the API server: %w", err)
		}
		return errors.Join(err, os.RemoveAll(scripts))
	}
	if err := start(environment, scripts); err != nil {
		return nil, errors.Join(fmt.Errorf("start the API server: %w", err), stop())
	}
	return stop, nil
}

func start(environment *envtest.Environment, scripts string) error {
	etcd, err := program(programs.Etcd, scripts)
	if err != nil {
		return err
	}
	apiServer, err := program(programs.APIServer, scripts)
	if err != nil {
		return err
	}
	environment.ControlPlane.Etcd = &envtest.Etcd{Path: etcd}
	environment.ControlPlane.GetAPIServer().Path = apiServer
	// All operators of a test process share an HTTP/2 connection, and their watches fill the default
	// of 100 streams. At that limit, the server can reset a request with PROTOCOL_ERROR.
	environment.ControlPlane.GetAPIServer().Configure().Set("http2-max-streams-per-connection", "1000")
	environment.ControlPlaneStartTimeout = await.Patience
	environment.ControlPlaneStopTimeout = await.Patience
	environment.CRDInstallOptions.MaxTime = await.Patience
	_, err = environment.Start()
	// envtest gives a new API server 5 s to make the default namespace. On a busy
	// machine that is too short, and envtest has to be told to use the same server
	// again.
	for deadline := time.Now().Add(await.Patience); err != nil && strings.Contains(err.Error(), "default namespace") && time.Now().Before(deadline); {
		existing := true
		environment.UseExistingCluster = &existing
		_, err = environment.Start()
	}
	return err
}

// Minor returns the minor version of the API server that Launch starts, such as 34.
func Minor() (int, error) {
	path, err := programs.APIServer.Find()
	if err != nil {
		return 0, err
	}
	out, err := exec.Command(path, "--version").Output()
	var minor int
	if err == nil {
		_, err = fmt.Sscanf(string(out), "Kubernetes v1.%d", &minor)
	}
	if err != nil {
		return 0, fmt.Errorf("read the version of %s: %w", path, err)
	}
	return minor, nil
}

func program(p programs.Program, scripts string) (string, error) {
	path, err := p.Find()
	if err != nil {
		return "", err
	}
	return endWithParent(path, scripts)
}

// endWithParent returns a script that runs a program so that the kernel ends it
// with this process. testchild does that for commands of a test's own; these are
// started by envtest. Where there is no setpriv, it returns the program.
func endWithParent(path, scripts string) (string, error) {
	setpriv, err := programs.Setpriv.Find()
	if err != nil {
		return path, nil
	}
	script := filepath.Join(scripts, filepath.Base(path))
	text := fmt.Sprintf("#!/bin/sh\nexec '%s' --pdeathsig KILL '%s' \"$@\"\n", setpriv, path)
	return script, os.WriteFile(script, []byte(text), 0o755)
}
