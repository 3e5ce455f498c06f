package fsm

// LastRecord returns the leader's wall clock at the newest record, in Unix milliseconds; 0 if there is none.
func (v View) LastRecord() int64 {
	if n := len(v.s.records); n > 0 {
		return v.s.records[n-1].Wall
	}
	return 0
}
