package process

import (
	"errors"
	"syscall"
)

// Local mode does not start on Windows. These functions only let the plug-in compile there.

func inGroup(int) *syscall.SysProcAttr { return nil }

func groupOf(int) (int, error) { return 0, errors.ErrUnsupported }

func kill(int, syscall.Signal) error { return errors.ErrUnsupported }
