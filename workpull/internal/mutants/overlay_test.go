package main

import "testing"

func TestTheTextOfEachMutantOccursOnce(t *testing.T) {
	core, err := readSource("../core")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range mutants {
		if _, err := core.find(m); err != nil {
			t.Error(err)
		}
	}
}
