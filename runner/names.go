package runner

import "github.com/selfware/selfware/runner/logs"

// Earlier versions had logs in this package. Programs that use it find the old names here.

// LogOptions is logs.Options.
type LogOptions = logs.Options

// LogSettings is logs.Settings.
type LogSettings = logs.Settings

// LogLine is logs.Line.
type LogLine = logs.Line

var (
	// ErrNoLogs is logs.ErrNone.
	ErrNoLogs = logs.ErrNone
	// ErrTooManyFollowers is logs.ErrTooManyFollowers.
	ErrTooManyFollowers = logs.ErrTooManyFollowers
)
