package record

// EarlyCopy says how far the home has come with the part of a conversion during which the workers still run. The Phase is Plain
// or Active meanwhile.
type EarlyCopy string

// The values of EarlyCopy.
const (
	NoEarlyCopy      EarlyCopy = ""
	EarlyCopyRunning EarlyCopy = "running"
	EarlyCopyEnded   EarlyCopy = "ended"
)

// The operations of an early copy.
const (
	// BeginEarlyCopy is proposed by the leader.
	BeginEarlyCopy Op = "begin early copy"
	// EndEarlyCopy is proposed by the home, with the generation that it builds in Change.Number. A failed early copy ends this way too.
	EndEarlyCopy Op = "end early copy"
	// ReleaseUsers is proposed by the leader. It lets the update of the volume's workers go on.
	ReleaseUsers Op = "release users"
)

// HasEarlyCopy reports whether the home prepares a conversion, or has prepared one that has not begun. m may be nil.
func (m *Mirror) HasEarlyCopy() bool { return m != nil && m.Early != NoEarlyCopy }

// GenerationBeingBuilt returns the generation that a conversion or its early copy builds, or 0. m may be nil.
func (m *Mirror) GenerationBeingBuilt() uint64 {
	switch {
	case !m.IsConverting() && !m.HasEarlyCopy():
		return 0
	case m.HasImage():
		return m.Next
	}
	return m.ID
}
