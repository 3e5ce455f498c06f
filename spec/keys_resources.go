package spec

import "github.com/selfware/selfware/tree"

// Bounds for resource limits. Hardly any program can be loaded with less than minMemoryLimit. The other
// two bounds come from the kernel.
const (
	minMemoryLimit = 1 << 20
	maxProcesses   = 4_000_000
	maxWeight      = 10_000
)

const resourcesDoc = "Limits that the kernel enforces on all processes of the child together, with cgroup v2 (docs/guides/programs.md). " +
	"On a node that cannot enforce them the child runs without, and `status` says so."

var resourcesTable = table[tree.Resources]{name: "limits", doc: resourcesDoc,
	entries: []entry[tree.Resources]{
		bind(entry[tree.Resources]{name: "memory", field: "Resources.Memory", examples: []any{"256MiB"},
			doc: "If the child needs more memory than this, all its processes are killed (memory.max). At least 1MiB."},
			memoryLimitKind(), 0, func(l *tree.Resources) *int64 { return &l.Memory }),
		bind(entry[tree.Resources]{name: "memory_high", field: "Resources.MemoryHigh", examples: []any{"200MiB"},
			doc: "Above this much memory the child is throttled, and not killed (memory.high). At least 1MiB."},
			memoryLimitKind(), 0, func(l *tree.Resources) *int64 { return &l.MemoryHigh }),
		bind(entry[tree.Resources]{name: "processes", field: "Resources.Processes", examples: []any{200},
			doc: "How many processes and threads the child may have (pids.max)."},
			omitZero(intKind(1, maxProcesses)), 0, func(l *tree.Resources) *int { return &l.Processes }),
		bind(entry[tree.Resources]{name: "cpu", field: "Resources.CPU", examples: []any{"500m", 2},
			doc: "CPU cores that the child may use, also on an idle machine (cpu.max). A quota delays short bursts too: prefer `cpu_weight`."},
			withMinimum(cpuKind(), 1, "for no limit, leave it out"), 0, func(l *tree.Resources) *int64 { return &l.CPU }),
		bind(entry[tree.Resources]{name: "cpu_weight", field: "Resources.CPUWeight", examples: []any{50},
			doc: "Its share of CPU time when the children of a node compete for it (cpu.weight). A child without one has 100."},
			omitZero(intKind(1, maxWeight)), 0, func(l *tree.Resources) *int { return &l.CPUWeight }),
		bind(entry[tree.Resources]{name: "io_weight", field: "Resources.IOWeight", examples: []any{50},
			doc: "Its share of a disk's time when the children of a node compete for it (io.weight). A child without one has 100."},
			omitZero(intKind(1, maxWeight)), 0, func(l *tree.Resources) *int { return &l.IOWeight }),
		bind(entry[tree.Resources]{name: "required", field: "Resources.Required", examples: []any{true},
			doc: "Run the child only on a node that enforces all these limits. If there is none, it waits."},
			boolKind(), false, func(l *tree.Resources) *bool { return &l.Required }),
	}}

func resourcesEntry() entry[draft] {
	return bind(entry[draft]{name: "limits", workerOnly: true, restarts: true, field: "Program.Resources", doc: resourcesDoc,
		examples: []any{map[string]any{"memory": "256MiB", "processes": 200}}},
		resourcesKind(), nil, func(d *draft) **tree.Resources { return &d.program.Resources })
}

// resourcesKind accepts a map of resource limits, and refuses combinations in which a key has no effect.
func resourcesKind() kind[*tree.Resources] {
	k := optionalKind(resourcesTable.asKind())
	read := k.read
	k.read = func(r *reader, n *node) (*tree.Resources, bool) {
		if !r.checkNoUlimitKeys(n) {
			return nil, false
		}
		l, ok := read(r, n)
		switch {
		case !ok, *l == tree.Resources{}:
			return nil, ok
		case *l == tree.Resources{Required: true}:
			r.addError(n, "add one, such as memory: 256MiB", "%s: required has no effect without a limit", r.key)
		case l.Memory != 0 && l.MemoryHigh > l.Memory:
			size := memoryKind().write
			r.addError(n, "the child would be killed before it is throttled", "%s: memory_high %s is more than memory %s", r.key, size(l.MemoryHigh), size(l.Memory))
		default:
			return l, true
		}
		return nil, false
	}
	return k
}

// checkNoUlimitKeys reports a key in limits that belongs in ulimits, and returns false if there is one.
func (r *reader) checkNoUlimitKeys(n *node) bool {
	for _, name := range ulimitNames {
		if p, given := n.get(name); given && name != "cpu" {
			r.addError(p.key, `did you mean "ulimits"?`, "unknown key %q in %s: that is a limit of each single process", name, r.key)
			return false
		}
	}
	return true
}

func memoryLimitKind() kind[int64] {
	return withMinimum(memoryKind(), minMemoryLimit, "a number without a unit is bytes; for no limit, leave it out")
}

// withMinimum returns k with a lower bound. The value 0 means that the key is not set.
func withMinimum(k kind[int64], least int64, hint string) kind[int64] {
	read := k.read
	k.read = func(r *reader, n *node) (int64, bool) {
		v, ok := read(r, n)
		if ok && v < least {
			r.addMustBeError(n, "at least "+k.write(least), hint)
		}
		return v, ok && v >= least
	}
	return omitZero(k)
}
