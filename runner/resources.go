package runner

// Resources are limits of all processes of a child together, which its cgroup enforces. Zero means
// no limit.
type Resources struct {
	Memory, MemoryHigh  int64 // bytes above which it is killed, and throttled
	Processes           int   // and threads
	CPU                 int64 // thousandths of a core
	CPUWeight, IOWeight int
	Required            bool // it does not start unless all of them are enforced
}
