//go:build linux

package fields_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/tree"
)

// handledBeforeTheRunner has the fields of tree.Program that have no field of the same name in runner.Spec.
var handledBeforeTheRunner = []string{
	// The agent turns these into other fields of runner.Spec.
	"ExpandEnv", "FillsInstance", "SecretEnv", "JobRun", "Uses", "Files", "Volumes", "Scratch",
	"BeforeStart", "AfterStart", "BeforeStop", "AfterStop", "Reload", "WatchFiles",
	// The runner does not need these to start a process.
	"Func", "EncryptEnv", "OnSecret", "SecretVersion", "Mirror", "Idle",
}

// TestRunnerHasEveryFieldOfAProgram finds a key that would be accepted and have no effect. Once the runner has the field,
// TestSpecOf in package agent checks that the agent sets it.
func TestRunnerHasEveryFieldOfAProgram(t *testing.T) {
	missing := findMissingFields[tree.Program, runner.Spec]()
	for _, name := range missing {
		if !slices.Contains(handledBeforeTheRunner, name) {
			t.Errorf("Program.%s does not reach the runner: add it to Spec in internal/process/runner/spec.go and to runnerSpecOf in internal/agent/adapter.go, "+
				"or to handledBeforeTheRunner in internal/treeinfo/fields/runner_test.go", name)
		}
	}
	for _, name := range handledBeforeTheRunner {
		if !slices.Contains(missing, name) {
			t.Errorf("remove %s from handledBeforeTheRunner: runner.Spec has that field, or tree.Program does not", name)
		}
	}
}

func TestRunnerHasEveryFieldOfAHealthCheck(t *testing.T) {
	for typeName, missing := range map[string][]string{
		"Probe":     findMissingFields[tree.Probe, runner.Probe](),
		"Readiness": findMissingFields[tree.Readiness, runner.Readiness](),
		"Liveness":  findMissingFields[tree.Liveness, runner.Liveness](),
	} {
		for _, name := range missing {
			t.Errorf("%s.%s does not reach the runner: add it to internal/process/runner/spec.go and internal/agent/adapter.go, "+
				"and to checkTarget in internal/process/runner/probe.go if it is a kind of check", typeName, name)
		}
	}
}

// findMissingFields returns the names of the fields of the struct From that the struct To does not have.
func findMissingFields[From, To any]() (missing []string) {
	for field := range reflect.TypeFor[From]().Fields() {
		if _, found := reflect.TypeFor[To]().FieldByName(field.Name); !found {
			missing = append(missing, field.Name)
		}
	}
	return missing
}
