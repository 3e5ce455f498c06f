package api

import (
	"net/http"

	"github.com/selfware/selfware/access"
)

// rule is what holds for the requests of a route.
type rule struct {
	kind kind
	role access.Role // that the caller must have
	// wholeCluster: a caller whose rights are for one tree may not use the route at all.
	wholeCluster bool
}

// ruleOf returns the rule of a route. A route without one is for administrators only.
func (s *Server) ruleOf(pattern string) rule {
	need, known := s.rules[pattern]
	if !known {
		need.role = access.Admin
	}
	return need
}

// kind tells which node answers a request, and whether the request may be repeated.
type kind int

const (
	// local requests are answered by the node that received them.
	local kind = iota
	// read requests go to the leader; with stale=true they are answered here.
	read
	// write requests go to the leader with a request id. If one is repeated, it gets the answer
	// of the first.
	write
	// once requests go to the leader and are never repeated after they were sent.
	once
	// restore is like once, with a large body.
	restore
	// follow requests are reads that do not end by themselves.
	follow
	// readLogs requests go to the node that has the log.
	readLogs
	// await is like once, for work at the node of a child that has time limits of its own.
	await
	// tunnel is like local, and lasts as long as its client wants.
	tunnel
)

// long: the request lasts as long as its client wants.
func (k kind) long() bool { return k == follow || k == readLogs || k == await || k == tunnel }

// retry is true if a request may be repeated although it may have been carried out.
func (k kind) retry() bool { return k != once && k != restore && k != await }

func (k kind) maxBody() int64 {
	if k == restore {
		return MaxSnapshot
	}
	return maxBody
}

// kind returns the kind of a request by its route. Requests without a route are local.
func (s *Server) kind(r *http.Request) kind {
	_, pattern := s.mux.Handler(r)
	return s.rules[pattern].kind
}
