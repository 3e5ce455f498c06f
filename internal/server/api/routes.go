package api

import (
	"context"
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

// answer is a JSON answer with the log index that it is from.
type answer[T any] struct {
	Index uint64 `header:"X-Selfware-Index" doc:"Log index of the state that the answer shows"`
	Body  T
}

// The embedded parts of inputs have exported names, because huma ignores others.

// Asked is the input of a read.
type Asked struct {
	Stale bool   `query:"stale" doc:"Answer at once from this node's copy of the state, which may be out of date. Without it the answer includes every change that was acknowledged before the request."`
	tree  string // the only tree that the answer may cover; empty means all trees
}

func (in *Asked) restrictToTree(tree string) { in.tree = tree }

// mayShow reports whether the answer may include a path.
func (in *Asked) mayShow(path string) bool { return in.tree == "" || tree.TreeName(path) == in.tree }

// treeNameInput is the input of a read about one tree.
type treeNameInput struct {
	Asked
	Name string `path:"name" maxLength:"64" doc:"Name of the tree"`
}

// Written is the input of a write.
type Written struct {
	Key string `header:"Idempotency-Key" doc:"Id of the request, at most 128 characters. A request that is repeated with the same id is carried out only once. If it is absent, the node generates an id."`
	By  string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded with the decision"`
}

// File is the text of a tree file.
type File struct {
	RawBody []byte `contentType:"application/yaml" required:"true" doc:"The tree file, in YAML or JSON"`
}

// addRoute registers a route and the role that it requires.
func addRoute[I, O any](s *Server, k requestKind, role access.Role, route huma.Operation, handle func(context.Context, *I) (*O, error)) {
	route.MaxBodyBytes = k.maxBody() + 1 // readBody has already checked this
	route.BodyReadTimeout = -1           // the body is in memory already
	route.Extensions = map[string]any{"x-role": role}
	declareRisk(&route)
	s.rules[route.Method+" "+route.Path] = routeRule{kind: k, role: role, wholeCluster: isAboutWholeCluster(new(I)), hasJSONBody: hasJSONBody[I]()}
	huma.Register(s.huma, route, func(ctx context.Context, in *I) (*O, error) {
		rights := requestInfoOf(ctx).rights
		if err := s.checkTreeScope(rights, in); err != nil {
			return nil, s.toProblem(err)
		}
		if role == access.Admin && rights.Name != "" && k != read {
			s.log.Info("a request that takes the role admin", "operation", route.OperationID, "by", rights.Name, "from", callerOf(ctx).Address)
		}
		out, err := handle(ctx, in)
		var e *nodeRedirect
		switch {
		case errors.As(err, &e):
			return nil, e
		case err != nil:
			return nil, s.toProblemFor(rights.Tree, err)
		}
		return out, nil
	})
}

func newGetOperation(id, path, tag, summary string) huma.Operation {
	return newOperation(http.MethodGet, id, path, tag, summary)
}

func newOperation(method, id, path, tag, summary string) huma.Operation {
	return huma.Operation{Method: method, OperationID: id, Path: path, Tags: []string{tag}, Summary: summary}
}

func (s *Server) addAllRoutes() {
	s.addTreeRoutes()
	s.addFileRoutes()
	s.addOverviewRoutes()
	s.addChildActionRoutes()
	s.addRolloutRoutes()
	s.addPoolRoutes()
	s.addRebalanceRoute()
	s.addJobRunRoutes()
	s.addNodeRoutes()
	s.addEventRoutes()
	s.addLogRoutes()
	s.addChildReportRoutes()
	s.addPortRoutes()
	s.addURLRoutes()
	s.addNetworkRoutes()
	s.addMonitoringRoutes()
	s.addReloadRoutes()
	s.addExecRoutes()
	s.addDoctorRoutes()
	s.addRaftRoutes()
	s.addUpgradeRoutes()
	s.addKeyRoutes()
	s.addLockRoutes()
	s.addWorkerNodeRoutes()
	s.addTrustRoutes()
	s.addSecretRoutes()
	s.addVolumeRoutes()
	s.addLocalNodeRoutes()
	s.addAccessRoutes()
}

func (s *Server) addTreeRoutes() {
	addRoute(s, read, access.View, newGetOperation("status", "/v1/status", "cluster", "Get the status of the cluster, with its nodes and trees"), s.getStatus)
	addRoute(s, read, access.View, newGetOperation("trees", "/v1/trees", "trees", "List all trees with their workers"), s.getTrees)
	addRoute(s, read, access.View, newGetOperation("tree", "/v1/trees/{name}", "trees", "Get one tree with its supervisors and workers, in start order"), s.getTree)
	spec := newGetOperation("spec", "/v1/trees/{name}/spec", "trees", "Get the file of a tree, in canonical YAML")
	spec.Responses = rawResponse("application/yaml", "The tree file")
	addRoute(s, read, access.Operate, spec, s.getSpec)
	addRoute(s, write, access.Admin, newOperation(http.MethodPut, "apply", "/v1/trees/{name}", "trees", "Create or change a tree"), s.applyTree)
	addRoute(s, write, access.Admin, newOperation(http.MethodDelete, "delete", "/v1/trees/{name}", "trees", "Stop a tree and remove it"), s.deleteTree)
	addRoute(s, read, access.Operate, newOperation(http.MethodPost, "plan", "/v1/plan", "trees", "Show what applying a tree file would change"), s.planTree)
	s.addMultiTreeRoutes()
	s.addEpochRoute()
	s.addChildrenRoute()
	addRoute(s, read, access.View, newGetOperation("explain", "/v1/explain", "trees", "Show the longest downtime for each kind of fault"), s.getExplanation)
	addRoute(s, read, access.View, newGetOperation("why", "/v1/why", "trees", "List the decisions that led to the state of a worker, a supervisor or a tree"), s.getWhy)
}

// addEpochRoute adds a route that takes the rest of the URL as a child's path, including slashes. In the
// OpenAPI document the path is an ordinary parameter, in which a slash is written %2F; the route accepts
// that as well.
func (s *Server) addEpochRoute() {
	const muxPath, documentedPath = "/v1/epoch/{path...}", "/v1/epoch/{path}"
	addRoute(s, read, access.None, newGetOperation("epoch", muxPath, "trees", "Get the fencing token (epoch) of the current run of a worker"), s.getEpoch)
	s.renameOpenAPIPath(muxPath, documentedPath)
}

// renameOpenAPIPath gives a route another path in the OpenAPI document.
func (s *Server) renameOpenAPIPath(muxPath, documentedPath string) {
	paths := s.huma.OpenAPI().Paths
	paths[documentedPath] = paths[muxPath]
	delete(paths, muxPath)
}

func (s *Server) addChildActionRoutes() {
	for verb, summary := range map[string]string{
		"start":   "Start the children at a path that are not running",
		"stop":    "Stop a child or a tree until it is started again",
		"restart": "Restart a child or a tree",
		"move":    "Move a child to another node",
		"pause":   "Suspend starts, restarts and moves until resume; what runs keeps running",
		"resume":  "End a pause, and start what should be running",
		"reset":   "Reset the restart count; nothing is started",
	} {
		addRoute(s, write, access.Operate, newOperation(http.MethodPost, verb, "/v1/"+verb, "children", summary),
			func(ctx context.Context, in *verbInput) (*answer[apitype.Done], error) {
				return s.runChildAction(ctx, verb, in)
			})
	}
}

func (s *Server) addPoolRoutes() {
	s.addInstanceRoutes()
	addRoute(s, write, access.Operate, newOperation(http.MethodPost, "scale", "/v1/scale", "children", "Change the number of instances of a pool, or of a child with replicas"), s.scalePool)
}

func (s *Server) addNodeRoutes() {
	addRoute(s, read, access.View, newGetOperation("nodes", "/v1/nodes", "nodes", "List all nodes"), s.getNodes)
	addRoute(s, write, access.Operate, newOperation(http.MethodPost, "drain", "/v1/nodes/{node}/drain", "nodes", "Move all children off a node, and place no more there"), s.drainNode)
	addRoute(s, write, access.Operate, newOperation(http.MethodPost, "undrain", "/v1/nodes/{node}/undrain", "nodes", "Let a drained node accept children again"), s.undrainNode)
	addRoute(s, write, access.Admin, newOperation(http.MethodPost, "leave", "/v1/nodes/{node}/leave", "nodes", "Remove a node from the cluster permanently"), s.removeNode)
	addRoute(s, write, access.Admin, newOperation(http.MethodPost, "forget", "/v1/nodes/{node}/forget", "nodes", "Stop listing a node that has left"), s.forgetNode)
	s.addDrainPreviewRoute()
	s.addPauseNodeRoutes()
}

func (s *Server) addRaftRoutes() {
	addRoute(s, read, access.View, newGetOperation("peers", "/v1/raft/peers", "raft", "List the nodes that hold the raft log, and which of them vote"), s.getPeers)
	addRoute(s, once, access.Operate, newOperation(http.MethodPost, "transfer", "/v1/raft/transfer", "raft", "Transfer leadership to another voter"), s.transferLeadership)
	save := newGetOperation("save-snapshot", "/v1/raft/snapshot", "raft", "Save a backup (snapshot) of the state of the cluster")
	save.Responses = rawResponse("application/octet-stream", "The sealed snapshot")
	addRoute(s, read, access.Admin, save, s.saveSnapshot)
	addRoute(s, restore, access.Admin, newOperation(http.MethodPut, "restore-snapshot", "/v1/raft/snapshot", "raft", "Restore a backup on all nodes"), s.restoreSnapshot)
	addRoute(s, restore, access.Admin, newOperation(http.MethodPost, "restore-with-secrets", restorePath, "raft", "Restore the backup of another cluster together with its secrets"), s.restoreWithSecrets)
}

func (s *Server) addLocalNodeRoutes() {
	addRoute(s, local, access.None, newGetOperation("health", "/v1/health", "node", "Check whether this node knows a leader: status 200 if it does, 503 if not"), s.getHealth)
	addRoute(s, local, access.None, newGetOperation("version", "/v1/version", "node", "Get the version of this node"), s.getVersion)
	addRoute(s, local, access.View, newGetOperation("hash", "/v1/hash", "node", "Get the log index and hash of this node's copy of the state"), s.getHash)
}

// rawResponse describes an answer that is not JSON, for the OpenAPI document.
func rawResponse(contentType, what string) map[string]*huma.Response {
	return map[string]*huma.Response{"200": {
		Description: what,
		Content:     map[string]*huma.MediaType{contentType: {Schema: &huma.Schema{Type: huma.TypeString}}},
	}}
}
