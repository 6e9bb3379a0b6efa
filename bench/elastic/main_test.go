package main

import "testing"

func TestOnlyFiguresThatWereMeasuredHaveRows(t *testing.T) {
	rows := rowsOf(`BenchmarkFortyWorkers
    world_test.go:99: all pods are gone 4.1 s after their owners
--- FAIL: BenchmarkFortyWorkers
BenchmarkScaleDownUnderLoad 	       1	9000 ns/op	         0 interrupted
BenchmarkLoad/producers=100-2   	       1	7000 ns/op	       120.5 creates/s
`)
	if len(rows) != 2 || rows[0].Value != 0 || *rows[0].Bar != 0 || rows[1].Measure != "kwok, 100 producers: pods created" || rows[1].Value != 120.5 {
		t.Errorf("want no job interrupted and 120.5 pods created, got %+v", rows)
	}
}
