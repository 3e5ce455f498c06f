package pagesource

import (
	"context"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/status/usagehistory"
)

// Running is a web.Source that has running nodes.
type Running interface {
	// UsageHistory returns the last hour of a worker or, if path is empty, of a node.
	UsageHistory(ctx context.Context, path, node string) ([]usagehistory.NodeHistory, error)
	// Traffic returns the requests for the URLs of a tree, or of all trees if treeName is empty.
	Traffic(ctx context.Context, treeName string, history bool) ([]site.Traffic, error)
	// WhyStarting returns what the node of a worker says about its hooks and health checks.
	WhyStarting(ctx context.Context, path string) (string, error)
	// EachVolume visits what the nodes report about each volume: its size, and why it is faulty.
	EachVolume(ctx context.Context, visit func(name string, bytes int64, fault string)) error
}
