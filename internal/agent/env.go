package agent

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/tree"
)

// Variables that a child finds in its environment, besides those of package fence.
// docs/reference/settings.md has them with these comments.
const (
	EnvChild    = "SELFWARE_CHILD"   // path of the child, such as shop/web/api
	EnvInstance = tree.EnvInstance   // number or name of the instance, or the node's name with each_node; set only if the child has instances
	EnvNode     = "SELFWARE_NODE"    // name of the node that the child runs on
	EnvAttempt  = "SELFWARE_ATTEMPT" // how many times the child has been restarted
	// Why the child was started: `initial`, `crash`, `oom` (it ran out of memory, and has `limits` or a
	// rule for `oom`), `group` (a sibling was restarted), `escalation` (its supervisor failed),
	// `shutdown` (a significant child exited), `dependency` (a tree in `after` restarted), `move`,
	// `failover:ID` (the node with that id was lost or stopped), `drain`, `nodes` (the cluster's nodes or their
	// labels changed), `operator`, `update`, `files` (a file in `watch_files` changed), `revert` (a
	// rollback), `retry` (the tree had failed), `resume`, `schedule` (a job is due), `wake` (it was asleep; see `idle`), or `autonomy` (its
	// node restarted it while there was no leader).
	EnvStartReason = "SELFWARE_START_REASON"
)

// reservedEnvPrefix is the prefix of the variables that only the agent sets.
const reservedEnvPrefix = "SELFWARE_"

// buildEnv returns the sorted variables that a life gets in addition to its node's environment. The
// program's own variables override base, and neither can override SELFWARE_*.
func buildEnv(base map[string]string, node string, ref tree.Ref, o *order) []string {
	env := make(map[string]string, len(base)+8)
	for _, m := range []map[string]string{base, o.program.Env} {
		for k, v := range m {
			if !strings.HasPrefix(k, reservedEnvPrefix) {
				env[k] = v
			}
		}
	}
	env[EnvChild] = ref.Path
	env[fence.EnvEpoch] = strconv.FormatUint(uint64(ref.Epoch), 10)
	env[fence.EnvGeneration] = strconv.FormatUint(o.generation, 10)
	env[fence.Env] = fence.Token{Generation: o.generation, Epoch: uint64(ref.Epoch)}.String()
	env[EnvNode] = node
	env[EnvStartReason] = o.reason
	env[EnvAttempt] = strconv.Itoa(o.attempt)
	if o.instance != "" {
		env[EnvInstance] = o.instance
	}
	list := make([]string, 0, len(env))
	for _, k := range slices.Sorted(maps.Keys(env)) {
		list = append(list, k+"="+env[k])
	}
	return list
}
