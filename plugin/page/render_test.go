package page

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestASentenceKeepsTheNameThatItBeginsWith(t *testing.T) {
	for text, want := range map[string]string{
		"the queue is full":                 "The queue is full.",
		"mailers-0 ended (exit status 3).":  "mailers-0 ended (exit status 3).",
		"mailers: no image":                 "mailers: no image.",
		"spec.replicas must not be below 0": "spec.replicas must not be below 0.",
	} {
		assert.Equal(t, want, sentence(text))
	}
}
