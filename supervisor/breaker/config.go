package breaker

import (
	"fmt"
	"time"
)

// Config says when a circuit opens and closes. Use the same Config for every Step of a Circuit.
type Config struct {
	// FailureThreshold is how many failures in a row open a closed circuit.
	FailureThreshold int `json:"failure_threshold"`
	// SuccessThreshold is how many successful trials close a half-open circuit.
	SuccessThreshold int `json:"success_threshold"`
	// ResetTimeout is how long an open circuit allows no calls.
	ResetTimeout time.Duration `json:"reset_timeout"`
	// HalfOpenMaxRequests is how many trials can be under way at the same time.
	HalfOpenMaxRequests int `json:"half_open_max_requests"`
	// TrialTimeout is how long a trial may take before it counts as failed. For New, 0 means
	// DefaultTrialTimeout. For a Circuit, 0 means no limit: its owner must report the end of
	// every trial.
	TrialTimeout time.Duration `json:"trial_timeout,omitempty"`
}

// DefaultTrialTimeout is the default of TrialTimeout for a CircuitBreaker.
const DefaultTrialTimeout = 30 * time.Second

// DefaultConfig returns the defaults: 5 failures open a circuit for 30 s. Then 3 successful trials close
// it. At most 3 trials run at the same time, each for at most 30 s.
func DefaultConfig() Config {
	return Config{
		FailureThreshold: 5, SuccessThreshold: 3, ResetTimeout: 30 * time.Second,
		HalfOpenMaxRequests: 3, TrialTimeout: DefaultTrialTimeout,
	}
}

// Validate returns an error that says what is wrong.
func (c Config) Validate() error {
	switch {
	case c.FailureThreshold < 1:
		return fmt.Errorf("cannot use failure_threshold %d: it must be 1 or more", c.FailureThreshold)
	case c.SuccessThreshold < 1:
		return fmt.Errorf("cannot use success_threshold %d: it must be 1 or more", c.SuccessThreshold)
	case c.ResetTimeout <= 0:
		return fmt.Errorf("cannot use reset_timeout %v: it must be positive", c.ResetTimeout)
	case c.HalfOpenMaxRequests < 1:
		return fmt.Errorf("cannot use half_open_max_requests %d: it must be 1 or more", c.HalfOpenMaxRequests)
	case c.TrialTimeout < 0:
		return fmt.Errorf("cannot use trial_timeout %v: it must not be negative", c.TrialTimeout)
	}
	return nil
}
