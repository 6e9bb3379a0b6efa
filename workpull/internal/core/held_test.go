package core

import (
	"slices"
	"testing"
)

func TestIllegalChangesAreCountedAndTheFirstOfEachKindIsReported(t *testing.T) {
	p := newRig(t, ProducerConfig{}, 1, 1).p
	p.setState(&Job{ID: "legal", state: jobConfirming}, jobFinished)
	p.setState(&Job{ID: "a\n", state: jobFinished}, jobDead)
	p.setState(&Job{ID: "b", state: jobFinished}, jobDead)
	p.setState(&Job{ID: "c", state: jobEnding}, jobFinished)

	want := []Effect{
		{Kind: IllegalChange, Reason: `job "a\n" went from the state finished to dead`},
		{Kind: IllegalChange, Reason: `job "c" went from the state ending to finished`},
	}
	if got := p.Take(); !slices.Equal(got, want) {
		t.Errorf("the effects are %+v, want %+v", got, want)
	}
	if n := p.Snapshot(0).IllegalStateChanges; n != 3 {
		t.Errorf("the count is %d, want 3", n)
	}
	if p.Check() == nil {
		t.Error("Check finds nothing")
	}
}
