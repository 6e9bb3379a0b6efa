// Command release writes the files of a release into one folder, pushes its images, or installs Workpull on a local cluster.
// `make release`, `make release-push` and `make local-install` run it in the root of the repository, so its messages name their variables.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/spf13/cobra"

	"github.com/workpull/operator/tools/internal/localcluster"
	"github.com/workpull/operator/tools/internal/release"
)

func main() {
	// An interrupted build removes its unfinished folder.
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	if err := command().ExecuteContext(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

func command() *cobra.Command {
	o := release.Options{Root: ".", Log: os.Stdout}
	root := &cobra.Command{
		Use:               "release",
		Short:             "Build a release and push its images",
		SilenceUsage:      true,
		SilenceErrors:     true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
	}
	root.PersistentFlags().StringVar(&o.Version, "version", "", "vX.Y.Z, with an optional pre-release")
	root.PersistentFlags().StringVar(&o.Dir, "dir", "build/release", "the release is the folder DIR/VERSION")
	root.PersistentFlags().StringVar(&o.ImagePrefix, "image-prefix", "", "images are named PREFIX/NAME:VERSION")

	var check bool
	build := &cobra.Command{
		Use:   "build --version VERSION IMAGE:PACKAGE...",
		Short: "Write the files of a release into one folder",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, images []string) error {
			o.Images = images
			if check {
				return o.Check()
			}
			return release.Build(cmd.Context(), o)
		},
	}
	build.Flags().StringVar(&o.Platforms, "platforms", "", "OS/ARCH, separated by commas (default: all)")
	build.Flags().StringVar(&o.DownloadURL, "download-url", "", "where the folder will be published, for the Krew manifest")
	build.Flags().StringVar(&o.Kustomize, "kustomize", "kustomize", "the program that renders install.yaml")
	build.Flags().BoolVar(&check, "check", false, "check the arguments and build nothing")

	var load string
	install := &cobra.Command{
		Use:   "local-install IMAGE:PACKAGE...",
		Short: "Build the images, load them into the local cluster of kubectl's context, and install the operator",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, images []string) error {
			o.Images = images
			return localcluster.Install(cmd.Context(), o, strings.Fields(load))
		},
	}
	install.Flags().StringVar(&load, "load", "", "further images of Docker or Podman, or archives, separated by spaces")

	root.AddCommand(build, install, &cobra.Command{
		Use:   "push --version VERSION",
		Short: "Push the images of a release, with Docker's credentials",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return release.Push(cmd.Context(), o, remote.DefaultTransport)
		},
	})
	return root
}
