package apitype

// LockState is the state of the lock; see ClusterStatus.
type LockState string

const (
	Locked   LockState = "locked"
	Unlocked LockState = "unlocked"
)

// Secret describes a secret of a tree. No request returns its value.
type Secret struct {
	Name    string   `json:"name"`
	Version uint64   `json:"version" doc:"Log index of its last change"`
	Users   []string `json:"users" doc:"Workers that use it"`
}

// SecretValues are the new values of secrets that are set together.
type SecretValues struct {
	Values map[string][]byte `json:"values" doc:"The values by the name of the secret, each in base64 and at most 64 KiB"`
}
