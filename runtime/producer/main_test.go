package producer

import (
	"os"
	"testing"

	"github.com/workpull/operator/internal/testing/pgtest"
)

func TestMain(m *testing.M) { os.Exit(pgtest.Main(m)) }
