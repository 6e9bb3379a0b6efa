package main

import (
	"context"
	"fmt"
	"os/exec"

	"golang.org/x/sync/errgroup"
)

// images are the names of the images that the demo needs in a cluster.
var images = []string{"operator", "workpull", "example-thumbnailer"}

// clusterTool is the program of test/cluster, relative to the root of the repository.
const clusterTool = "build/bin/cluster"

// startCluster brings a cluster up on this machine and loads the images onto its nodes.
func (m *machine) startCluster(ctx context.Context) error {
	if err := m.buildClusterTool(ctx); err != nil {
		return err
	}
	group, building := errgroup.WithContext(ctx)
	group.Go(func() error { return m.step(building, "build the images", m.command(building, ".", "make", "images")) })
	group.Go(func() error {
		build := m.clusterCommand(building, "build")
		build.Stdout = m.out.lines() // the first build takes minutes
		if err := m.step(building, "build Kubernetes, unless it is cached", build); err != nil {
			return err
		}
		up := m.clusterCommand(building, "up", "--nodes", fmt.Sprint(m.nodes))
		return m.step(building, fmt.Sprintf("bring up a cluster of %d nodes", m.nodes), up)
	})
	if err := group.Wait(); err != nil {
		return err
	}
	arguments := []string{"load-image"}
	for _, name := range images {
		arguments = append(arguments, m.path("build/images/"+name+".tar"))
	}
	return m.step(ctx, "load the images", m.clusterCommand(ctx, arguments...))
}

func (m *machine) stopCluster(ctx context.Context) error {
	if err := m.buildClusterTool(ctx); err != nil {
		return err
	}
	return m.step(ctx, "bring the cluster down, if there is one", m.clusterCommand(ctx, "down"))
}

func (m *machine) buildClusterTool(ctx context.Context) error {
	return m.step(ctx, "build the cluster tool", m.command(ctx, "test/cluster", "go", "build", "-o", m.path(clusterTool), "./cmd/cluster"))
}

func (m *machine) clusterCommand(ctx context.Context, arguments ...string) *exec.Cmd {
	return m.command(ctx, "test/cluster", m.path(clusterTool), arguments...)
}
