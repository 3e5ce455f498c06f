package wire

import "encoding/binary"

// CgroupKey is the first variable in the environment of a process with Limits.Helper. Its value is the
// folder of the process's cgroup, or empty if there is none.
const CgroupKey = "SELFWARE_CGROUP"

// Limits are the limits that the cgroup of a new process must enforce. Zero means no limit.
type Limits struct {
	Memory, MemoryHigh  int64 // bytes
	Processes           int64
	CPU                 int64 // thousandths of a core
	CPUWeight, IOWeight int64
	// If Required is set and not all limits can be enforced, the answer is Failed.
	Required bool
	// Helper means that the process is this binary, which will execute the program. Join means that the
	// process enters the cgroup by itself.
	Helper, Join bool
}

// OOM describes a kill for lack of memory.
type OOM struct {
	Limit int64 // the process's own limit in bytes, if it reached that; 0 = memory ran out above its cgroup
	Peak  int64 // the most that its cgroup has used; 0 before Linux 5.19
}

// appendFixed encodes a struct of numbers that may be nil. readFixed decodes it.
func appendFixed[T Limits | OOM](b []byte, v *T) []byte {
	if v == nil {
		return append(b, 0)
	}
	b, _ = binary.Append(append(b, 1), binary.BigEndian, v) // it fails for other types only
	return b
}

func readFixed[T Limits | OOM](r *reader) *T {
	if r.readByte() == 0 {
		return nil
	}
	v := new(T)
	size, _ := binary.Decode(r.b, binary.BigEndian, v) // 0 if it is cut off
	r.consumeBytes(size)
	return v
}
