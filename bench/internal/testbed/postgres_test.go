package testbed

import "testing"

func TestAStageReportsAsATestDoes(t *testing.T) {
	s := new(stage)
	var order []int
	err := s.play(func() {
		s.Helper()
		s.Cleanup(func() { order = append(order, 1) })
		s.Cleanup(func() { order = append(order, 2) })
		s.Errorf("a remark on %d", 7)
		s.Fatalf("cannot do %d", 8)
		t.Error("went on after Fatalf")
	})
	if err == nil || err.Error() != "cannot do 8" {
		t.Errorf("error %v, want that of Fatalf", err)
	}
	if err := s.end(); err == nil || err.Error() != "a remark on 7" {
		t.Errorf("error %v at the end, want that of Errorf", err)
	}
	if len(order) != 2 || order[0] != 2 {
		t.Errorf("cleaned up in the order %v, want the latest first", order)
	}
}
