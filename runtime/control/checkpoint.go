package control

import (
	"context"
	"errors"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/workpull/operator/runtime/control/controlpb"
)

// maxToken bounds the token of a checkpoint, in bytes.
const maxToken = 64

type backupServer struct {
	controlpb.UnimplementedBackupServer
	source Source
}

// Checkpoint implements controlpb.BackupServer.
func (s backupServer) Checkpoint(r *controlpb.CheckpointRequest, stream grpc.ServerStreamingServer[controlpb.CheckpointResponse]) error {
	if n := len(r.GetToken()); n == 0 || n > maxToken {
		return status.Errorf(codes.InvalidArgument, "token: has %d bytes, wanted 1 to %d", n, maxToken)
	}
	jobs, remove, err := s.source.Checkpoint(stream.Context(), r.GetToken())
	if err != nil {
		return status.Error(codes.FailedPrecondition, Cut(err.Error(), maxReason))
	}
	defer remove()
	if err := stream.Send(&controlpb.CheckpointResponse{Jobs: new(uint64(jobs))}); err != nil {
		return err
	}
	<-stream.Context().Done()
	return nil
}

// Checkpoint asks the producer to write a copy of its embedded queue on the queue's volume, and
// returns the number of jobs in it. The producer removes the copy when ctx ends or the connection
// is lost. The token comes from pebble.Maintenance.Backup.
func (c *Client) Checkpoint(ctx context.Context, token string) (int, error) {
	stream, err := controlpb.NewBackupClient(c.connection).Checkpoint(ctx, &controlpb.CheckpointRequest{Token: token})
	if err != nil {
		return 0, c.failed("write a checkpoint", err)
	}
	r, err := stream.Recv()
	if err != nil {
		return 0, c.failed("write a checkpoint", err)
	}
	if r.Jobs == nil {
		return 0, c.failed("write a checkpoint", errors.New("the answer has no number of jobs"))
	}
	return int(r.GetJobs()), nil
}
