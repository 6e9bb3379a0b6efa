package apply_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/controllers/internal/apply"
)

func TestConflictMessageNamesOneObjectOrSeveral(t *testing.T) {
	require.Equal(t, "Service jobs already exists and is not owned by this Producer; delete it, or use another name for the Producer",
		apply.ConflictMessage("Producer", []string{"Service jobs"}))
	require.Equal(t, "Pod a-0, Pod a-1 already exist and are not owned by this WorkerPool; delete them, or use another name for the WorkerPool",
		apply.ConflictMessage("WorkerPool", []string{"Pod a-0", "Pod a-1"}))
}
