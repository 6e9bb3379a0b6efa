//go:build !linux

package testchild

import "os/exec"

func endWithParent(*exec.Cmd) {}
