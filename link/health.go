package link

// Health is the result of a node's checks of its own memory, disk and clock. The zero value is healthy.
type Health struct {
	Level HealthLevel `cbor:"level" json:"level"`
	// Reason says what is wrong. It is empty if the node is healthy.
	Reason string `cbor:"reason" json:"reason"`
}

// HealthLevel is the health of a node.
type HealthLevel uint8

// A degraded node gets new children only if no other node fits. An unhealthy node has an open circuit,
// which keeps new children off it.
const (
	HealthWell HealthLevel = iota
	HealthDegraded
	HealthUnhealthy
)

var healthNames = [...]string{"healthy", "degraded", "unhealthy"}

func (l HealthLevel) String() string { return healthNames[min(int(l), len(healthNames)-1)] }
