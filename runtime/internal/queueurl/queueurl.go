// Package queueurl finds the URL of a PostgreSQL queue in a program's settings: in a variable, in a file, or in both.
package queueurl

import (
	"log/slog"
	"strings"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/reread"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/runtime/node"
)

// First returns the URL that a program starts with, or a *node.SettingError. The variable comes before the file,
// because the kubelet sets it again for each start of a container, while the file may lag.
func First(url, file string) (string, error) {
	setting := podenv.QueueURL
	var err error
	if url == "" && file != "" {
		setting = podenv.QueueURLFile
		url, err = read(file)
	}
	if err == nil {
		err = postgres.CheckURL(url)
	}
	if err != nil {
		return "", &node.SettingError{Setting: setting, Cause: strings.TrimPrefix(err.Error(), postgres.ErrAddress.Error()+": ")}
	}
	return url, nil
}

// Login returns the login that begins with the first URL and follows the file, or nil without a file.
func Login(first, file string, logger *slog.Logger) *postgres.Login {
	if file == "" {
		return nil
	}
	return postgres.NewLogin(first, func() (string, error) { return read(file) }, logger.With("file", file))
}

func read(file string) (string, error) {
	text, err := reread.Read(file)
	return string(text), err
}
