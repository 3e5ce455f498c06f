package fsm

// StoredRecords returns all records that are kept, oldest first, without copying them or putting them
// into words (Record.InWords). Do not change them.
func (v View) StoredRecords() []Record { return v.s.kept() }
