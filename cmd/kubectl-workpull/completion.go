package main

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// completionTimeout keeps a shell usable while a cluster does not answer.
const completionTimeout = 3 * time.Second

// completer returns the words that can follow some arguments. A failed request gives none.
type completer func(ctx context.Context, c *connection, arguments []string, begun string) []string

// completion completes Producers for the first argument, and further words by a completer. Without one,
// the shell offers files for the later arguments.
func (c *connection) completion(more completer) cobra.CompletionFunc {
	return func(command *cobra.Command, arguments []string, begun string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if more == nil && len(arguments) > 0 {
			return nil, cobra.ShellCompDirectiveDefault
		}
		ctx, cancel := context.WithTimeout(command.Context(), completionTimeout)
		defer cancel()
		if c.noteTarget(arguments); c.open(ctx) != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		var words []string
		if len(arguments) == 0 {
			producers, _ := c.site.Producers(ctx)
			words = site.Names(producers)
		}
		if more != nil {
			words = append(words, more(ctx, c, arguments, begun)...)
		}
		return safeWords(words, begun), cobra.ShellCompDirectiveNoFileComp
	}
}

// safeWords returns the words with a beginning that need no quotes. The scripts of shells evaluate some of them.
func safeWords(words []string, begun string) []string {
	return slices.DeleteFunc(words, func(word string) bool { return !strings.HasPrefix(word, begun) || display.ShellWord(word) != word })
}

// offerFromStatus completes the values of a flag from the Producer's status.
func (c *connection) offerFromStatus(command *cobra.Command, flag string, values func(*job.Status) []string) {
	c.offerOfProducer(command, flag, func(ctx context.Context, p *site.Producer, _ string) []string {
		if status, err := p.Status(ctx); err == nil {
			return values(status)
		}
		return nil
	})
}

// offerOfProducer completes the values of a flag from the named Producer, or else from the only one.
func (c *connection) offerOfProducer(command *cobra.Command, flag string, values func(ctx context.Context, p *site.Producer, begun string) []string) {
	complete := func(command *cobra.Command, arguments []string, begun string) (words []cobra.Completion, _ cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(command.Context(), completionTimeout)
		defer cancel()
		if c.noteTarget(arguments); c.open(ctx) != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		if len(arguments) == 0 {
			if producers, _ := c.site.Producers(ctx); len(producers) == 1 {
				arguments = site.Names(producers)
			}
		}
		words = afterProducer(values)(ctx, c, arguments, begun)
		return safeWords(words, begun), cobra.ShellCompDirectiveNoFileComp
	}
	_ = command.RegisterFlagCompletionFunc(flag, complete) // most commands lack the flag
}

func kindNames(s *job.Status) (names []string) {
	kinds, _ := site.BusiestKinds(s, job.MaxKinds)
	for _, k := range kinds {
		names = append(names, k.Kind)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func nothing(context.Context, *connection, []string, string) []string { return nil }

// poolNames offers pools in place of a Producer.
func poolNames(ctx context.Context, c *connection, arguments []string, _ string) (words []string) {
	if len(arguments) == 0 {
		pools, _ := c.site.Pools(ctx)
		for _, p := range pools {
			words = append(words, "pool/"+p.Name)
		}
	}
	return words
}

// jobIDs offers the ids of jobs after a Producer. The empty state stands for all.
func jobIDs(states ...job.State) completer {
	return afterProducer(func(ctx context.Context, p *site.Producer, begun string) (words []string) {
		for _, state := range states {
			page, _ := p.List(ctx, job.Filter{State: state, Prefix: begun})
			for _, j := range page.Jobs {
				words = append(words, j.ID)
			}
		}
		return words
	})
}

// podNames offers the pods that are registered with a Producer.
func podNames(ctx context.Context, p *site.Producer, _ string) (words []string) {
	if status, err := p.Status(ctx); err == nil {
		for _, w := range status.Workers {
			words = append(words, w.Pod)
		}
	}
	slices.SortFunc(words, display.ComparePods)
	return slices.Compact(words)
}

func afterProducer(words func(ctx context.Context, p *site.Producer, begun string) []string) completer {
	return func(ctx context.Context, c *connection, arguments []string, begun string) []string {
		if len(arguments) == 0 {
			return nil
		}
		p, err := c.site.Producer(ctx, arguments[0])
		if err != nil {
			return nil
		}
		return words(ctx, p, begun)
	}
}

// offer completes the values of a flag.
func offer(command *cobra.Command, flag string, values ...string) {
	_ = command.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
}
