package api

import "github.com/selfware/selfware/usage"

// Monitoring is the part of Config for usage, metrics and notifications. All of it is optional.
type Monitoring struct {
	// Usage measures this node and its children.
	Usage func() *usage.Sample
}

// monitoring is the part of Server for the same.
type monitoring struct {
	usages usageCache
}

func (s *Server) monitoringRoutes() {
	s.usageRoutes()
}
