package supervisor

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"time"
)

// This file reads the JSON of the Rust crate selfware. tree/rust_keys.go explains why json.Unmarshal only refuses it.

// UnmarshalRustJSON is like json.Unmarshal, but also reads what the Rust crate selfware writes:
//
//	RestartPolicy  {"max_restarts":3,"max_seconds":30,"backoff_strategy":{"Fixed":{"seconds":2}}}
//	Backoff        {"Fixed":{"seconds":2}} or {"Exponential":{"base_seconds":1,"max_seconds":60}}
//	Strategy       "OneForOne", "OneForAll" or "RestForOne"
//
// A policy's max_seconds is in seconds only if the policy has backoff_strategy and no backoff. Otherwise it is in
// nanoseconds, as json.Marshal writes it. A backoff that has neither form, or an incomplete form of the crate, is an error.
// After an error, v is unchanged. Build checks the values, such as the name of a strategy.
func UnmarshalRustJSON[T RestartPolicy | Backoff | Strategy](data []byte, v *T) error {
	if v == nil {
		return fmt.Errorf("cannot read JSON into a nil %T", v)
	}
	value := *v
	var err error
	switch into := any(&value).(type) {
	case *RestartPolicy:
		err = readRustPolicy(data, into)
	case *Backoff:
		err = readRustBackoff(data, into)
	case *Strategy:
		err = readRustStrategy(data, into)
	}
	if err != nil {
		return fmt.Errorf("cannot read a %T: %w", value, err)
	}
	*v = value
	return nil
}

func readRustStrategy(data []byte, s *Strategy) error {
	err := json.Unmarshal(data, s)
	rustNames := map[Strategy]Strategy{"OneForOne": OneForOne, "OneForAll": OneForAll, "RestForOne": RestForOne}
	*s = cmp.Or(rustNames[*s], *s)
	return err
}

func readRustPolicy(data []byte, p *RestartPolicy) error {
	var given struct {
		MaxRestarts *int            `json:"max_restarts"`
		MaxSeconds  *int64          `json:"max_seconds"`
		Backoff     json.RawMessage `json:"backoff"`
		RustBackoff json.RawMessage `json:"backoff_strategy"`
	}
	err := json.Unmarshal(data, &given)
	if err == nil {
		err = json.Unmarshal(data, &struct {
			*RestartPolicy
			// These fields hide the keys that a policy refuses.
			Backoff     json.RawMessage `json:"backoff"`
			RustBackoff json.RawMessage `json:"backoff_strategy"`
		}{RestartPolicy: p})
	}
	switch {
	case err != nil:
		return err
	case given.Backoff != nil:
		return readRustBackoff(given.Backoff, &p.Backoff)
	case given.RustBackoff == nil:
		return nil
	case given.MaxRestarts == nil:
		return errors.New("max_restarts is missing")
	}
	var windowErr error
	p.MaxSeconds, windowErr = secondsToDuration("max_seconds", given.MaxSeconds)
	p.Backoff, err = parseRustBackoff(given.RustBackoff)
	return cmp.Or(windowErr, err)
}

func readRustBackoff(data []byte, b *Backoff) (err error) {
	var keys map[string]json.RawMessage
	var own struct{ Kind, Base, Max json.RawMessage }
	if json.Unmarshal(data, &keys) != nil || json.Unmarshal(data, &own) != nil {
		return json.Unmarshal(data, b) // it is no object, and this error names the right type
	}
	if len(keys) == 0 || own.Kind != nil || own.Base != nil || own.Max != nil {
		return json.Unmarshal(data, &struct {
			*Backoff
			// These fields hide the keys that a backoff refuses.
			Fixed, Exponential json.RawMessage
		}{Backoff: b})
	}
	*b, err = parseRustBackoff(data)
	return err
}

// parseRustBackoff reads a backoff that must have one of the forms of the Rust crate.
func parseRustBackoff(data []byte) (Backoff, error) {
	var given struct {
		Fixed *struct {
			Seconds *int64 `json:"seconds"`
		}
		Exponential *struct {
			Base *int64 `json:"base_seconds"`
			Max  *int64 `json:"max_seconds"`
		}
	}
	switch err := json.Unmarshal(data, &given); {
	case err != nil:
		return Backoff{}, fmt.Errorf("%s: %w", rustBackoffForms, err)
	case (given.Fixed == nil) == (given.Exponential == nil):
		return Backoff{}, errors.New(rustBackoffForms)
	case given.Fixed != nil:
		wait, err := secondsToDuration("Fixed.seconds", given.Fixed.Seconds)
		return Backoff{Kind: Fixed, Base: wait}, err
	}
	base, baseErr := secondsToDuration("Exponential.base_seconds", given.Exponential.Base)
	longest, err := secondsToDuration("Exponential.max_seconds", given.Exponential.Max)
	return Backoff{Kind: Exponential, Base: base, Max: longest}, cmp.Or(baseErr, err)
}

const rustBackoffForms = `a backoff must be like {"Fixed":{"seconds":2}} or {"Exponential":{"base_seconds":1,"max_seconds":60}}`

// secondsToDuration converts the value of a key that is required. seconds is nil if the key is missing.
func secondsToDuration(key string, seconds *int64) (time.Duration, error) {
	const most = int64(math.MaxInt64 / time.Second)
	switch {
	case seconds == nil:
		return 0, fmt.Errorf("%s is missing", key)
	case *seconds < 0 || *seconds > most:
		return 0, fmt.Errorf("%s is %d, and must be 0 to %d", key, *seconds, most)
	}
	return time.Duration(*seconds) * time.Second, nil
}
