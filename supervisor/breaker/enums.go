package breaker

import (
	"fmt"
	"slices"
)

// State says whether calls may begin.
type State uint8

const (
	Closed State = iota
	Open
	HalfOpen
)

var stateNames = []string{Closed: "closed", Open: "open", HalfOpen: "half_open"}

func (s State) String() string { return enumName(stateNames, s) }

// MarshalText returns the name.
func (s State) MarshalText() ([]byte, error) { return marshalEnum("state", stateNames, s) }

// UnmarshalText reads a name as MarshalText returns it.
func (s *State) UnmarshalText(t []byte) error { return unmarshalEnum("state", stateNames, t, s) }

// Outcome says how a call ended.
type Outcome uint8

const (
	Success   Outcome = iota
	Failure           // it returned an error
	Timeout           // its context or its trial ran out of time
	Panic             // its function panicked or ended its goroutine
	Abandoned         // its caller cancelled it, which says nothing about what was called
)

var outcomeNames = []string{
	Success: "success", Failure: "failure", Timeout: "timeout", Panic: "panic", Abandoned: "abandoned",
}

func (o Outcome) isFailure() bool { return o == Failure || o == Timeout || o == Panic }

func (o Outcome) String() string { return enumName(outcomeNames, o) }

// MarshalText returns the name.
func (o Outcome) MarshalText() ([]byte, error) { return marshalEnum("outcome", outcomeNames, o) }

// UnmarshalText reads a name as MarshalText returns it.
func (o *Outcome) UnmarshalText(t []byte) error { return unmarshalEnum("outcome", outcomeNames, t, o) }

func enumName[T ~uint8](names []string, v T) string {
	if int(v) < len(names) {
		return names[v]
	}
	return fmt.Sprintf("unknown (%d)", uint8(v))
}

func marshalEnum[T ~uint8](typeName string, names []string, v T) ([]byte, error) {
	if int(v) >= len(names) {
		return nil, fmt.Errorf("cannot write %s %d: there is no such", typeName, uint8(v))
	}
	return []byte(names[v]), nil
}

func unmarshalEnum[T ~uint8](typeName string, names []string, t []byte, v *T) error {
	i := slices.Index(names, string(t))
	if i < 0 {
		return fmt.Errorf("cannot read %s %q: there is no such", typeName, t)
	}
	*v = T(i)
	return nil
}
