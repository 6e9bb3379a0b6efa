package main

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/workpull/operator/bench/internal/load"
)

const (
	subject       = "jobs"
	natsConsumers = 4
)

// nats runs the load on a JetStream stream in files, which keeps acknowledged jobs. Unless it is synced, the server syncs every two minutes.
func (r *run) nats(ctx context.Context, synced bool) (time.Duration, error) {
	s, err := server.NewServer(&server.Options{
		Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true, JetStream: true, StoreDir: r.dir, SyncAlways: synced,
	})
	if err != nil {
		return 0, err
	}
	s.Start()
	defer s.Shutdown()
	if !s.ReadyForConnections(time.Minute) {
		return 0, errors.New("the NATS server did not start")
	}
	clients, err1 := connect(s)
	workers, err2 := connect(s)
	if err := errors.Join(err1, err2); err != nil {
		return 0, err
	}
	defer clients.Conn().Close()
	defer workers.Conn().Close()
	if _, err := clients.CreateStream(ctx, jetstream.StreamConfig{Name: subject, Storage: jetstream.FileStorage}); err != nil {
		return 0, err
	}
	consumer, err := workers.CreateConsumer(ctx, subject, jetstream.ConsumerConfig{Durable: "workers", AckPolicy: jetstream.AckExplicitPolicy, MaxAckPending: -1})
	if err != nil {
		return 0, err
	}
	for range natsConsumers {
		if _, err := consumer.Consume(func(m jetstream.Msg) {
			if r.handle(m.Data()) == nil {
				_ = m.Ack() // without it the job is delivered again
			}
		}); err != nil {
			return 0, err
		}
	}
	begun, err := load.Submit(r.Load, r.Payloads(), asBytes, func(_ int, payloads [][]byte) error { return publish(ctx, clients, payloads) })
	if err != nil {
		return 0, err
	}
	return r.finish(ctx, begun, func() (int, error) {
		info, err := consumer.Info(ctx)
		if err != nil {
			return 0, err
		}
		return int(info.AckFloor.Stream), nil
	})
}

func connect(s *server.Server) (jetstream.JetStream, error) {
	connection, err := nats.Connect(s.ClientURL())
	if err != nil {
		return nil, err
	}
	return jetstream.New(connection)
}

func asBytes(payloads []string) (all [][]byte) {
	for _, payload := range payloads {
		all = append(all, []byte(payload))
	}
	return all
}

// publish returns when the server has acknowledged each payload.
func publish(ctx context.Context, js jetstream.JetStream, payloads [][]byte) (err error) {
	if len(payloads) == 1 {
		_, err := js.Publish(ctx, subject, payloads[0])
		return err
	}
	answers := make([]jetstream.PubAckFuture, len(payloads))
	for i, payload := range payloads {
		if answers[i], err = js.PublishAsync(subject, payload); err != nil {
			return err
		}
	}
	select {
	case <-js.PublishAsyncComplete():
	case <-ctx.Done():
		return ctx.Err()
	}
	for _, answer := range answers {
		select {
		case err := <-answer.Err():
			return err
		default:
		}
	}
	return nil
}
