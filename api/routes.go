package api

import (
	"context"
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/tree"
)

// answer is a JSON answer with the log index that it is from.
type answer[T any] struct {
	Index uint64 `header:"X-Selfware-Index" doc:"Log index that the answer is of"`
	Body  T
}

// The embedded parts of inputs have exported names, because huma ignores others.

// Asked is the input of a read.
type Asked struct {
	Stale bool   `query:"stale" doc:"Answer at once from this node's copy of the state, which may be out of date. Without it the answer has all that was acknowledged before the request."`
	tree  string // the only one that the answer may be about; empty: all
}

func (in *Asked) only(tree string) { in.tree = tree }

// shows tells whether the answer may be about a path.
func (in *Asked) shows(path string) bool { return in.tree == "" || tree.TreeName(path) == in.tree }

// named is the input of a read about one tree.
type named struct {
	Asked
	Name string `path:"name" maxLength:"64" doc:"Name of the tree"`
}

// Written is the input of a write.
type Written struct {
	Key string `header:"Idempotency-Key" doc:"Id of the request, at most 128 characters. What is sent again with the same id is done only once. The node makes one if it is absent."`
	By  string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Who asks; it is recorded with the decision"`
}

// File is the text of a tree file.
type File struct {
	RawBody []byte `contentType:"application/yaml" required:"true" doc:"The tree file, in YAML or JSON"`
}

// add registers a route, and the role that it takes.
func add[I, O any](s *Server, k kind, role access.Role, route huma.Operation, handle func(context.Context, *I) (*O, error)) {
	route.MaxBodyBytes = k.maxBody() + 1 // readBody has already checked this
	route.BodyReadTimeout = -1           // the body is in memory already
	route.Extensions = map[string]any{"x-role": role}
	s.rules[route.Method+" "+route.Path] = rule{kind: k, role: role, wholeCluster: isAboutWholeCluster(new(I))}
	huma.Register(s.huma, route, func(ctx context.Context, in *I) (*O, error) {
		rights := visitOf(ctx).rights
		if err := s.within(rights, in); err != nil {
			return nil, s.problem(err)
		}
		if role == access.Admin && rights.Name != "" && k != read {
			s.log.Info("a request that takes the role admin", "operation", route.OperationID, "by", rights.Name, "from", callerOf(ctx).Address)
		}
		out, err := handle(cluster.WithCaller(ctx, rights.Name), in)
		var e *elsewhere
		switch {
		case errors.As(err, &e):
			return nil, e
		case err != nil:
			return nil, s.problem(err)
		}
		return out, nil
	})
}

func get(id, path, tag, summary string) huma.Operation {
	return op(http.MethodGet, id, path, tag, summary)
}

func op(method, id, path, tag, summary string) huma.Operation {
	return huma.Operation{Method: method, OperationID: id, Path: path, Tags: []string{tag}, Summary: summary}
}

func (s *Server) routes() {
	s.treeRoutes()
	s.overviewRoutes()
	s.verbRoutes()
	s.rolloutRoutes()
	s.poolRoutes()
	s.runRoutes()
	s.nodeRoutes()
	s.eventRoutes()
	s.logRoutes()
	s.saysRoutes()
	s.portRoutes()
	s.monitoringRoutes()
	s.reloadRoutes()
	s.doctorRoutes()
	s.raftRoutes()
	s.upgradeRoutes()
	s.keyRoutes()
	s.lockRoutes()
	s.workerRoutes()
	s.secretRoutes()
	s.selfRoutes()
	s.accessRoutes()
}

func (s *Server) treeRoutes() {
	add(s, read, access.View, get("status", "/v1/status", "cluster", "The cluster with its nodes and trees"), s.getStatus)
	add(s, read, access.View, get("trees", "/v1/trees", "trees", "All trees with their workers"), s.getTrees)
	add(s, read, access.View, get("tree", "/v1/trees/{name}", "trees", "One tree with its supervisors and workers, in start order"), s.getTree)
	spec := get("spec", "/v1/trees/{name}/spec", "trees", "The file of a tree, in canonical YAML")
	spec.Responses = raw("application/yaml", "The tree file")
	add(s, read, access.Operate, spec, s.getSpec)
	add(s, write, access.Admin, op(http.MethodPut, "apply", "/v1/trees/{name}", "trees", "Create or change a tree"), s.apply)
	add(s, write, access.Admin, op(http.MethodDelete, "delete", "/v1/trees/{name}", "trees", "Stop a tree and remove it"), s.deleteTree)
	add(s, read, access.Operate, op(http.MethodPost, "plan", "/v1/plan", "trees", "What applying a tree file would change"), s.plan)
	s.severalRoutes()
	s.epochRoute()
	s.childrenRoute()
	add(s, read, access.View, get("explain", "/v1/explain", "trees", "How long each kind of fault can keep children from running"), s.explain)
	add(s, read, access.View, get("why", "/v1/why", "trees", "The decisions that led to the state of a worker, a supervisor or a tree"), s.why)
}

// epochRoute accepts the rest of the URL as a path, with its slashes. In the OpenAPI document
// the path is an ordinary parameter, in which a slash is written %2F; the route accepts that as
// well.
func (s *Server) epochRoute() {
	const taken, told = "/v1/epoch/{path...}", "/v1/epoch/{path}"
	add(s, read, access.None, get("epoch", taken, "trees", "Fencing token of the present run of a worker"), s.epoch)
	s.tell(taken, told)
}

// tell gives a route another path in the OpenAPI document.
func (s *Server) tell(taken, told string) {
	paths := s.huma.OpenAPI().Paths
	paths[told] = paths[taken]
	delete(paths, taken)
}

func (s *Server) verbRoutes() {
	for verb, summary := range map[string]string{
		"start":   "Start what is not running",
		"stop":    "Stop, until it is started again",
		"restart": "Stop and start again",
		"move":    "Move to another node",
		"pause":   "Suspend starts, restarts and moves until resume; what runs keeps running",
		"resume":  "End a pause, and start what should be running",
		"reset":   "Reset the restart count; nothing is started",
	} {
		add(s, write, access.Operate, op(http.MethodPost, verb, "/v1/"+verb, "children", summary),
			func(ctx context.Context, in *verbInput) (*answer[Done], error) { return s.verb(ctx, verb, in) })
	}
}

func (s *Server) poolRoutes() {
	add(s, write, access.Operate, op(http.MethodPost, "scale", "/v1/scale", "children", "Change the number of instances of a pool"), s.scale)
}

func (s *Server) nodeRoutes() {
	add(s, read, access.View, get("nodes", "/v1/nodes", "nodes", "All nodes"), s.getNodes)
	add(s, write, access.Operate, op(http.MethodPost, "drain", "/v1/nodes/{node}/drain", "nodes", "Move all children off a node, and place no more there"),
		func(ctx context.Context, in *nodeInput) (*answer[Done], error) { return s.drain(ctx, in, true) })
	add(s, write, access.Operate, op(http.MethodPost, "undrain", "/v1/nodes/{node}/undrain", "nodes", "Let a drained node take children again"),
		func(ctx context.Context, in *nodeInput) (*answer[Done], error) { return s.drain(ctx, in, false) })
	add(s, write, access.Admin, op(http.MethodPost, "leave", "/v1/nodes/{node}/leave", "nodes", "Remove a node from the cluster for good"), s.leave)
	add(s, write, access.Admin, op(http.MethodPost, "forget", "/v1/nodes/{node}/forget", "nodes", "Take a node that has left off the lists"), s.forget)
	s.leavingRoute()
	s.pauseNodeRoutes()
}

func (s *Server) raftRoutes() {
	add(s, read, access.View, get("peers", "/v1/raft/peers", "raft", "The nodes that hold the raft log, and which of them vote"), s.peers)
	add(s, once, access.Operate, op(http.MethodPost, "transfer", "/v1/raft/transfer", "raft", "Transfer leadership to another voter"), s.transfer)
	save := get("save-snapshot", "/v1/raft/snapshot", "raft", "Save the whole state of the cluster")
	save.Responses = raw("application/octet-stream", "The sealed snapshot")
	add(s, read, access.Admin, save, s.saveSnapshot)
	add(s, restore, access.Admin, op(http.MethodPut, "restore-snapshot", "/v1/raft/snapshot", "raft", "Restore a saved state, on all nodes"), s.restoreSnapshot)
}

func (s *Server) selfRoutes() {
	add(s, local, access.None, get("health", "/v1/health", "node", "Whether this node knows a leader: status 200 if it does, 503 if not"), s.health)
	add(s, local, access.None, get("version", "/v1/version", "node", "The version of this node"), s.version)
	add(s, local, access.View, get("hash", "/v1/hash", "node", "Log index and hash of this node's copy of the state"), s.hash)
}

// raw describes an answer that is not JSON.
func raw(contentType, what string) map[string]*huma.Response {
	return map[string]*huma.Response{"200": {
		Description: what,
		Content:     map[string]*huma.MediaType{contentType: {Schema: &huma.Schema{Type: huma.TypeString}}},
	}}
}
