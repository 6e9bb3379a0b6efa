// Package argocd checks the health checks in config/argocd with Argo CD's Lua interpreter.
package argocd

import (
	"os"
	"strings"
	"testing"

	lua "github.com/yuin/gopher-lua"
	"sigs.k8s.io/yaml"
)

func TestHealthFollowsTheStatus(t *testing.T) {
	var patch struct {
		Data map[string]string `json:"data"`
	}
	load(t, "../../config/argocd/health.yaml", &patch)
	var objects map[string]map[string]any
	load(t, "testdata/objects.yaml", &objects)
	objects["producer-without-status"] = map[string]any{"kind": "Producer", "metadata": map[string]any{"generation": 1.0}}

	// Each value is the start of the result.
	want := map[string]string{
		"producer-without-status":               "Progressing: waiting for the operator",
		"producer-new":                          "Progressing: waiting for the operator",
		"producer-starting":                     "Progressing: the producer has no ready pod",
		"producer-ready":                        "Healthy: the producer is accepting jobs",
		"producer-name-conflict":                "Degraded: Service taken already exists",
		"pool-new":                              "Progressing: waiting for the operator",
		"pool-waiting-for-producer":             "Progressing: Producer jobs is not available",
		"pool-without-producer":                 "Degraded: Producer job does not exist",
		"pool-starting":                         "Progressing: workers are starting",
		"pool-ready":                            "Healthy: all workers are ready",
		"pool-scaled-to-zero":                   "Healthy: the pool is scaled to zero",
		"pool-changed":                          "Progressing: waiting for the operator",
		"pool-rolling-out":                      "Progressing: updated workers available",
		"pool-wrong-image":                      "Degraded: the template failed earlier: pod fixed-0 cannot start",
		"pool-corrected":                        "Progressing: waiting for the operator",
		"pool-paused":                           "Healthy: spec.paused is true",
		"pool-suspended":                        "Healthy: spec.suspend is true",
		"pool-suspended-without-ready-producer": "Healthy: spec.suspend is true",
		"budget-new":                            "Progressing: waiting for the operator",
		"budget-changed":                        "Progressing: waiting for the operator",
		"budget-ready":                          "Healthy: the operator divides",
		"budget-too-small":                      "Degraded: one pod of pool large requests 4",
	}
	if len(objects) != len(want) {
		t.Fatalf("%d objects for %d results", len(objects), len(want))
	}
	for name, prefix := range want {
		t.Run(name, func(t *testing.T) {
			kind, _ := objects[name]["kind"].(string)
			script := patch.Data["resource.customizations.health.workpull.dev_"+kind]
			if got := health(t, script, objects[name]); !strings.HasPrefix(got, prefix) {
				t.Errorf("got %q, want %q", got, prefix)
			}
		})
	}
}

func load(t *testing.T, file string, into any) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict(text, into); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
}

// health returns a script's result as "status: message". The script gets only the base library, because Argo CD turns
// most others off.
func health(t *testing.T, script string, object map[string]any) string {
	t.Helper()
	vm := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer vm.Close()
	vm.Pop(lua.OpenBase(vm))
	vm.SetGlobal("obj", toLua(vm, object))
	if err := vm.DoString(script); err != nil {
		t.Fatal(err)
	}
	result, ok := vm.Get(-1).(*lua.LTable)
	if !ok {
		t.Fatalf("the script returned %v, want a table", vm.Get(-1))
	}
	return result.RawGetString("status").String() + ": " + result.RawGetString("message").String()
}

func toLua(vm *lua.LState, value any) lua.LValue {
	table := vm.NewTable()
	switch value := value.(type) {
	case string:
		return lua.LString(value)
	case float64:
		return lua.LNumber(value)
	case []any:
		for _, item := range value {
			table.Append(toLua(vm, item))
		}
	case map[string]any:
		for key, item := range value {
			table.RawSetString(key, toLua(vm, item))
		}
	}
	return table
}
