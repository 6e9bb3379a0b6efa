package control

import (
	"context"
	"errors"
	"strings"
	"unicode/utf8"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Bounds of what a call may carry.
const (
	maxIdentity = 512 // bytes
	maxUID      = 256
)

// refusal is an error of the source as gRPC has it.
func refusal(err error) error {
	switch {
	case errors.Is(err, context.Canceled):
		return status.Error(codes.Canceled, Cut(err.Error(), maxReason))
	case errors.Is(err, context.DeadlineExceeded):
		return status.Error(codes.DeadlineExceeded, Cut(err.Error(), maxReason))
	}
	return status.Error(codes.Unavailable, Cut(err.Error(), maxReason))
}

func checkUID(what, v string) error {
	if v == "" || len(v) > maxUID || strings.Contains(v, "/") || !utf8.ValidString(v) {
		return status.Errorf(codes.InvalidArgument, "%s: is %q, wanted UTF-8 of 1 to %d bytes without a slash", what, Cut(v, maxText), maxUID)
	}
	return nil
}

func checkText(what, v string, longest int) error {
	if v == "" || len(v) > longest || !utf8.ValidString(v) {
		return status.Errorf(codes.InvalidArgument, "%s: %q has %d bytes, wanted UTF-8 of 1 to %d bytes", what, Cut(v, maxText), len(v), longest)
	}
	return nil
}
