package site

import "time"

// Limit names a limit of a node's proxy. It is a label of the metric limit_reached_total, so it never changes.
type Limit string

// The values of Limit.
const (
	LimitConnections Limit = "url_connections"
	LimitRequests    Limit = "url_requests"
	LimitStreams     Limit = "url_streams"
	LimitFiles       Limit = "url_files"
	LimitMemory      Limit = "url_memory"
	LimitForwarded   Limit = "url_forwarded"
	LimitPasswords   Limit = "url_passwords"
	LimitHeaders     Limit = "url_headers"
)

// LimitRow describes a Limit.
type LimitRow struct {
	Limit Limit
	// What is the beginning of its row in docs/reference/limits.md.
	What string
}

// Limits lists all limits.
func Limits() []LimitRow {
	return []LimitRow{
		{LimitConnections, "connections of clients"},
		{LimitRequests, "requests in progress"},
		{LimitStreams, "WebSockets and event streams"},
		{LimitFiles, "open files for URLs"},
		{LimitMemory, "memory of the relay"},
		{LimitForwarded, "requests from other nodes"},
		{LimitPasswords, "password checks"},
		{LimitHeaders, "number of headers"},
	}
}

// LimitReport says how often a relay has reached a limit, and who gave way last.
type LimitReport struct {
	Times uint64
	// Since is when the relay began to reach the limit. It is zero if nobody has had to give way within RecentTime.
	Since time.Time
	// Client is set if an address holds the most. Otherwise Child and Key, which is URL.Key, name the site. All are empty
	// for connections of many addresses that have not named a site.
	Client, Child, Key string
}
