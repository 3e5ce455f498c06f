package fsm

import (
	"slices"
	"strings"
	"time"
)

// LastRecord returns the leader's wall clock at the newest record, in Unix milliseconds; 0 if there is none.
func (v View) LastRecord() int64 {
	if n := len(v.s.records); n > 0 {
		return v.s.records[n-1].Wall
	}
	return 0
}

// LastOfNode returns the cluster time of the newest record about a node whose sentence contains phrase.
// An empty id matches every node. It returns false if no retained record matches.
func (v View) LastOfNode(id, phrase string) (time.Duration, bool) {
	for _, r := range slices.Backward(v.s.retainedRecords()) {
		if r.Node != "" && (id == "" || r.Node == id) && strings.Contains(r.InWords().Sentence, phrase) {
			return r.Time, true
		}
	}
	return 0, false
}
