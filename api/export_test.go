package api

import "github.com/selfware/selfware/usage"

// RecordUsage adds a sample to the history, so that a test need not wait for the next one.
func (s *Server) RecordUsage(sample *usage.Sample) { s.usageHistory.Record(sample) }
