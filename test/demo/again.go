package main

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// answerTimeout ends a demo that a script has started on a terminal.
const answerTimeout = 5 * time.Minute

// wantsAnotherRun keeps the page open until the user answers. A run is over in less time than it takes to find a browser.
func (d *demo) wantsAnotherRun(ctx context.Context) bool {
	if d.keyboard == nil {
		return false
	}
	d.out.say("the dashboard is still at %s", d.page)
	d.out.say("press Enter to end, or r and Enter to run the jobs again")
	answer := make(chan string, 1)
	go func() {
		var word string
		_, _ = fmt.Fscanln(d.keyboard, &word) // no word is no
		answer <- word
	}()
	select {
	case word := <-answer:
		return strings.EqualFold(word, "r")
	case <-ctx.Done():
	case <-time.After(answerTimeout):
	}
	return false
}
