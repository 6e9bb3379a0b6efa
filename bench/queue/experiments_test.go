package main

import "testing"

// The table has the bars that the queues are to reach.
func TestBars(t *testing.T) {
	want := map[string]float64{
		"Pebble, 256 credits, empty queue":                                40_000,
		"Pebble, 256 credits, empty queue: of the bare Pebble loop":       60,
		"Pebble, 256 credits, a million waiting":                          25_000,
		"Pebble, 256 credits, a million waiting: of the bare Pebble loop": 60,
		"Pebble, 1 credit: of the bare Pebble loop":                       60,
		"PostgreSQL, 256 credits":                                         20_000,
		"Pebble, reload of a million waiting: to the first dispatch":      3,
		"Pebble, reload of a million waiting: memory":                     250,
		"Pebble, reload of a million scheduled: to the first dispatch":    3,
		"Pebble, reload of a million scheduled: memory":                   250,
	}
	for _, e := range experiments(full, "") {
		for _, m := range e.Measures {
			if m.Bar != want[m.Name] {
				t.Errorf("%s has the bar %v, want %v", m.Name, m.Bar, want[m.Name])
			}
			delete(want, m.Name)
		}
	}
	if len(want) > 0 {
		t.Errorf("no measures %v", want)
	}
}
