package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/util/exec"

	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/podenv"
)

// program is the path of workpull in the stock image.
const program = "/workpull"

// killed is the exit status of a command whose container has ended.
const killed = 137

// Run runs the command in the active pod. Without one it takes the first pod, because a producer with
// a corrupt queue is not ready and needs a restore.
func (c *cluster) Run(ctx context.Context, producer string, arguments []string, in io.Reader, out, report io.Writer) error {
	p, err := c.producer(ctx, producer)
	if err != nil {
		return err
	}
	pod := cmp.Or(p.Status.ActivePod, children.ProducerName(producer)+"-0")
	options := &corev1.PodExecOptions{Container: podenv.ProducerContainer, Command: append([]string{program}, arguments...), Stdin: in != nil, Stdout: true, Stderr: true}
	address := c.core.RESTClient().Post().Namespace(c.namespace).Resource("pods").Name(pod).SubResource("exec").
		VersionedParams(options, scheme.ParameterCodec).Timeout(0).URL()
	websocket, err := remotecommand.NewWebSocketExecutor(c.config, http.MethodGet, address.String())
	if err != nil {
		return err
	}
	plain, err := remotecommand.NewSPDYExecutor(c.config, http.MethodPost, address)
	if err != nil {
		return err
	}
	either, err := remotecommand.NewFallbackExecutor(websocket, plain, needsSPDY)
	if err != nil {
		return err
	}
	err = either.StreamWithContext(ctx, remotecommand.StreamOptions{Stdin: in, Stdout: out, Stderr: report})
	exit, exited := errors.AsType[exec.CodeExitError](err)
	switch {
	case err == nil:
		return nil
	case exited && exit.Code <= 2: // those of workpull
		return ErrFailed
	case exited && exit.Code == killed, strings.Contains(err.Error(), "container not found"):
		return fmt.Errorf("the producer in pod %s has stopped (%w): try again when it runs", pod, err)
	case strings.Contains(err.Error(), "no such file"):
		return fmt.Errorf("the image of pod %s has no %s: copy it there from the stock image", pod, program)
	}
	return fmt.Errorf("run %s %s in pod %s: %w", program, arguments[0], pod, err)
}
