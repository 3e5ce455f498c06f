package repostate

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"github.com/selfware/selfware/tree"
)

const (
	// Parts is the number of parts of a repository's data. Each check reads the next part, counting from 1.
	Parts = 12
	// AllParts stands for all data.
	AllParts = -1

	// checkInterval is a little less than a week, so that every run of a weekly backup has a check.
	checkInterval = 7*24*time.Hour - 2*time.Hour
	// checkRetry is the delay after a check that could not finish.
	checkRetry = time.Hour
)

// State describes a repository as the last stored backup has found it.
type State struct {
	// Address is the Digest of the repository's address, and ID is the id that restic has given the repository.
	Address string `cbor:"1,keyasint,omitempty"`
	ID      string `cbor:"2,keyasint,omitempty"`
	// Check is zero if there was none.
	Check Check `cbor:"3,keyasint,omitzero"`
	// Unreadable says why some snapshots cannot be listed.
	Unreadable string `cbor:"4,keyasint,omitempty"`
	// NotExpired says why expired snapshots stay. IsAppendOnly is set if the server forbids their removal.
	NotExpired   string `cbor:"5,keyasint,omitempty"`
	IsAppendOnly bool   `cbor:"6,keyasint,omitempty"`
}

// Check is the result of restic's check.
type Check struct {
	// At is when the run with the check began.
	At   tree.WallTime `cbor:"1,keyasint,omitempty"`
	Part int           `cbor:"2,keyasint,omitempty"`
	// Fault is "" if the check has passed. A check with a Fault has either found damage, or could not finish.
	Fault     string `cbor:"3,keyasint,omitempty"`
	IsDamaged bool   `cbor:"4,keyasint,omitempty"`
}

// Request has what an operator may ask of one run.
type Request struct {
	// AcceptsNew lets the run use whichever repository is at the address, or create one.
	AcceptsNew bool `cbor:"1,keyasint,omitempty" level:"4" key:"--accept-new-repository"`
	// ChecksAll makes the run check all data.
	ChecksAll bool `cbor:"2,keyasint,omitempty" level:"4" key:"--check"`
}

// Task says what a node must do besides storing a backup.
type Task struct {
	// Address is for the State that the node reports.
	Address string `cbor:"address,omitempty"`
	// ID is the id that the repository must have. If it is "", any repository will do, and a missing one is created.
	ID string `cbor:"id,omitempty"`
	// CheckPart is the part to check, or 0 for no check.
	CheckPart int `cbor:"check_part,omitempty"`
	// IsDamaged is set if the last check has found damage. Nothing expires then.
	IsDamaged bool `cbor:"is_damaged,omitempty"`
}

// Digest identifies an address without revealing a password in it.
func Digest(address string) string {
	sum := sha256.Sum256([]byte(address))
	return hex.EncodeToString(sum[:8])
}

// NextPart returns the part that a run must check after the check c, or 0. A part is repeated until it has passed, so that
// the check of another part cannot hide its damage.
func (c Check) NextPart(run tree.JobRun) int {
	age := run.Started.Time().Sub(c.At.Time()).Abs()
	isOnRequest := run.Due == 0
	switch {
	case c.Part == 0:
		return 1
	case c.Fault == "" && age >= checkInterval:
		return max(c.Part, 0)%Parts + 1
	case c.Fault == "":
		return 0
	case isOnRequest, age >= checkInterval, !c.IsDamaged && age >= checkRetry:
		return c.Part
	}
	return 0
}

// Then returns what is known after a later check, which may be zero. Only a check that passes clears known damage.
func (c Check) Then(later Check) Check {
	if later.Part == 0 {
		return c
	}
	if c.IsDamaged && later.Fault != "" && !later.IsDamaged {
		c.At = later.At
		return c
	}
	return later
}
