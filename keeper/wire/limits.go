package wire

import "encoding/binary"

// CgroupKey is the first variable in the environment of a Limits.Helper: the folder of its cgroup,
// empty if it has none.
const CgroupKey = "SELFWARE_CGROUP"

// Limits are what the cgroup of a new process is to enforce. Zero means no limit.
type Limits struct {
	Memory, MemoryHigh  int64 // bytes
	Processes           int64
	CPU                 int64 // thousandths of a core
	CPUWeight, IOWeight int64
	// Required: unless all are enforced, the answer is Failed.
	Required bool
	// Helper: the process is this binary, which is to execute the program. Join: it enters the cgroup
	// by itself.
	Helper, Join bool
}

// OOM describes a kill for lack of memory.
type OOM struct {
	Limit int64 // the process's own, in bytes, if it has reached that; 0: more than its cgroup was full
	Peak  int64 // the most that its cgroup has used; 0 before Linux 5.19
}

// appendFixed and readFixed code a struct of numbers that may be absent.
func appendFixed[T Limits | OOM](b []byte, v *T) []byte {
	if v == nil {
		return append(b, 0)
	}
	b, _ = binary.Append(append(b, 1), binary.BigEndian, v) // it fails for other types only
	return b
}

func readFixed[T Limits | OOM](r *reader) *T {
	if r.byte() == 0 {
		return nil
	}
	v := new(T)
	size, _ := binary.Decode(r.b, binary.BigEndian, v) // 0 if it is cut off
	r.skip(size)
	return v
}
