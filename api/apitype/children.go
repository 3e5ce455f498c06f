package apitype

import (
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// ChildHealth is the result of a child's liveness check.
type ChildHealth string

const (
	ChildHealthy   ChildHealth = "Healthy"
	ChildDegraded  ChildHealth = "Degraded"
	ChildUnhealthy ChildHealth = "Unhealthy"
)

// FailureSeverity says how serious the failure of an unhealthy child is.
type FailureSeverity string

const (
	FailureWarning  FailureSeverity = "Warning"
	FailureCritical FailureSeverity = "Critical"
	FailureFatal    FailureSeverity = "Fatal"
)

// Says is the last report of a running child, and the result of its health checks.
type Says struct {
	Path string `json:"path" example:"shop/web/api"`
	Node string `json:"node"` // its name
	PID  int    `json:"pid"`
	// Status is its last STATUS= (sd_notify(3)), as valid UTF-8 of at most about 256 bytes.
	Status string `json:"status,omitempty" example:"412 requests, 3 waiting" doc:"Its last STATUS= (sd_notify(3))"`
	// NotReady is why its readiness check fails, or why it is being stopped as unhealthy.
	NotReady string `json:"not_ready,omitempty" doc:"Why its readiness check fails, or why it is being stopped as unhealthy"`
	// NotEnforced says which of its limits its node does not enforce, and why.
	NotEnforced string `json:"not_enforced,omitempty" doc:"Which of its limits its node does not enforce, and why"`
	// Health is the last result of its liveness check, or Unhealthy for a function that was told to stop
	// and has not returned. Otherwise it is absent.
	Health   ChildHealth     `json:"health,omitempty" enum:"Healthy,Degraded,Unhealthy" doc:"Result of its liveness check. A function that was asked to stop and does not return is also Unhealthy"`
	Severity FailureSeverity `json:"severity,omitempty" enum:"Warning,Critical,Fatal" doc:"Severity of the failure, if it is Unhealthy"`
	Reason   string          `json:"reason,omitempty" doc:"Why it is not Healthy"`
	// Hooks says which hook runs, and why the last reload has failed.
	Hooks string `json:"hooks,omitempty" doc:"Which hook runs, and why the last reload has failed"`
	// Waiting says why its start waits for its files, volumes, ports or startup check.
	Waiting string `json:"waiting,omitempty" example:"fetching its files: 40 of 100 MB" doc:"Why its start waits for its files, volumes, ports or startup check"`
}

// ChildQuery selects a page of children.
type ChildQuery struct {
	Path        string `query:"path" maxLength:"8192" doc:"Only children at or below this path" example:"shop/web"`
	Node        string `query:"node" maxLength:"256" doc:"Only children on this node, by name or id"`
	Filter      string `query:"filter" maxLength:"256" doc:"Search words. Each must occur in the path, the node or the status; case is ignored"`
	Supervisors bool   `query:"supervisors" doc:"List trees and supervisors instead of workers"`
	Sort        string `query:"sort" default:"worst" enum:"worst,tree,cpu,memory,restarts,newest" doc:"Sort order. Ties, and all rows with the order tree, are in start order"`
	Offset      int    `query:"offset" minimum:"0" doc:"Number of rows to skip"`
	Limit       int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"Maximum number of children to list"`
}

// ChildPage is a part of a sorted list of children.
type ChildPage struct {
	Total int        `json:"total" doc:"Length of the whole list"`
	Rows  []ChildRow `json:"rows"`
	Of    *ChildRow  `json:"of,omitempty" doc:"The row of the path that was asked for"`
}

// ChildRow is a child with its counts and resource usage. For a supervisor they are summed over all
// children below it.
type ChildRow struct {
	Child       ChildStatus       `json:"child"`
	Severity    view.Severity     `json:"severity,omitempty" enum:"act,watch" doc:"Severity of the worst problem at or below this path"`
	Running     int               `json:"running"`
	Wanted      int               `json:"wanted" doc:"Workers that should run"`
	CPU         float64           `json:"cpu,omitempty" doc:"Cores"`
	Memory      int64             `json:"memory,omitempty" doc:"Bytes; absent if nothing was measured"`
	MemoryLimit int64             `json:"memory_limit,omitempty" doc:"Of a worker"`
	Restarts    int               `json:"restarts_last_hour,omitempty" doc:"Restarts and moves, counted from the events that are kept"`
	Pool        bool              `json:"pool,omitempty" doc:"Whether it can be scaled"`
	Rollout     tree.RolloutPhase `json:"rollout,omitempty" doc:"For a tree: the phase of its update"`
}

// Reloadable is a worker that has the key "reload" in its tree file.
type Reloadable struct {
	Path string `json:"path" example:"shop/web/api"`
	Runs bool   `json:"runs" doc:"Whether it has a process that could be reloaded"`
}

// Reload asks for the reload of one worker.
type Reload struct {
	Path string `json:"path" minLength:"1" maxLength:"8192" example:"shop/web/api"`
}

// Scale is a request to change the number of instances of a pool, or of a child with replicas.
type Scale struct {
	Path string `json:"path" minLength:"1" maxLength:"8192" doc:"Path of a pool, or of a child with replicas" example:"shop/jobs"`
	Size int    `json:"size" minimum:"0" maximum:"100000" doc:"Number of instances, until size or replicas changes in the tree file" example:"5"`
}
