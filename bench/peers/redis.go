package main

import (
	"context"
	_ "embed" // for the script
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/hibiken/asynq"

	"github.com/workpull/operator/bench/internal/load"
	"github.com/workpull/operator/bench/internal/servers"
)

// slots is the number of jobs that a worker of asynq runs at once, as Workpull's does.
const slots = 8

//go:embed bullmq.cjs
var bullMQScript []byte

// withRedis runs a peer beside a Redis server that syncs its log each second.
func (r *run) withRedis(ctx context.Context, peer func(ctx context.Context, port string) (time.Duration, error)) (time.Duration, error) {
	port, stop, err := servers.Redis(ctx, r.dir, "everysec")
	if err != nil {
		return 0, err
	}
	defer stop()
	return peer(ctx, port)
}

// asynq has no batches. By default its server would sleep for a second whenever the queue is empty.
func (r *run) asynq(ctx context.Context, port string) (time.Duration, error) {
	redis := asynq.RedisClientOpt{Addr: "127.0.0.1:" + port, PoolSize: r.Clients + slots}
	server := asynq.NewServer(redis, asynq.Config{Concurrency: slots, TaskCheckInterval: 5 * time.Millisecond, LogLevel: asynq.ErrorLevel})
	if err := server.Start(asynq.HandlerFunc(func(_ context.Context, task *asynq.Task) error { return r.handle(task.Payload()) })); err != nil {
		return 0, err
	}
	defer server.Shutdown()
	client, inspector := asynq.NewClient(redis), asynq.NewInspector(redis)
	defer client.Close()
	defer inspector.Close()
	begun, err := load.Submit(r.Load, r.Payloads(),
		func(payloads []string) *asynq.Task { return asynq.NewTask("job", []byte(payloads[0])) },
		func(_ int, task *asynq.Task) error {
			_, err := client.EnqueueContext(ctx, task)
			return err
		})
	if err != nil {
		return 0, err
	}
	return r.finish(ctx, begun, func() (int, error) {
		info, err := inspector.GetQueueInfo("default")
		if err != nil {
			return 0, err
		}
		return info.ProcessedTotal - info.FailedTotal, nil
	})
}

// bullMQ runs the script with one client. NODE_PATH must lead to the packages of package.json.
func (r *run) bullMQ(ctx context.Context, port string) (time.Duration, error) {
	var lines strings.Builder
	payload := r.Payloads()
	for range r.Jobs {
		fmt.Fprintln(&lines, payload())
	}
	script := filepath.Join(r.dir, "bullmq.cjs")
	if err := os.WriteFile(script, bullMQScript, 0o600); err != nil {
		return 0, err
	}
	node := servers.Command(ctx, "node", script, port, strconv.Itoa(r.Jobs), strconv.Itoa(r.Batch))
	node.Stdin = strings.NewReader(lines.String())
	took, err := node.Output()
	if err != nil {
		return 0, fmt.Errorf("run BullMQ: %w", err)
	}
	return time.ParseDuration(strings.TrimSpace(string(took)))
}
