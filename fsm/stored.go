package fsm

// StoredRecords returns all retained records, oldest first, without copying them or making their
// sentences readable (Record.InWords). The caller must not change them.
func (v View) StoredRecords() []Record { return v.s.retainedRecords() }
