package stock

import (
	"testing"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/testkeys"
)

func TestCommandsNeedTheProducersKeys(t *testing.T) {
	t.Parallel()
	ring, c := testkeys.Rings(t, "shop/jobs", 0)[0], newContainer(t, "jobs")
	c.environment[podenv.TLSDir] = testkeys.Write(t, t.TempDir(), ring.Producer, ring.Trust)
	c.start()
	c.exec(0, nil, "top", "--once")
	for _, folder := range []string{"", testkeys.Write(t, t.TempDir(), ring.Worker, ring.Trust)} {
		c.environment[podenv.TLSDir] = folder
		c.refuses("needs its own keys in WORKPULL_TLS_DIR", nil, "top", "--once")
	}
}
