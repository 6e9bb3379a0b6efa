package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCompare(t *testing.T) {
	listed := parse(`# Conformance

| rule | what | test |
|---|---|---|
| 1 | a wrong configuration | workpull TestA<br>workpull/internal/core TestTranscripts/producer/lane |
| B3 | rejection | queue/pebble TestQueue/B3_progress_is_fenced<br>workpull TestB |
`)
	named := tests{
		"1":  {"workpull TestA", "workpull/internal/core TestTranscripts/producer/lane"},
		"B3": {"queue/pebble TestQueue", "workpull TestB"},
	}
	require.NoError(t, compare(listed, named))

	named["1"][0] = "workpull TestRenamed"
	require.EqualError(t, compare(listed, named), `evidence/conformance.md is out of date: run make test, then make conformance:
rule 1: workpull TestA does not name it
rule 1: workpull TestRenamed is missing`)
}
