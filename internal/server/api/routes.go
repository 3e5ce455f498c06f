package api

import (
	"net/http"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/tree"
)

// This file is the table of all routes. The first line of a row has the method and path, the kind of request, the lowest
// role that may send it, and the handler. See route.go for the other fields.

// addAllRoutes adds the sections of the table. Each section is a tag in the OpenAPI document, and a heading in the reference.
func (s *Server) addAllRoutes() {
	s.addClusterRoutes(routeGroup{s, "cluster"})
	s.addTreeRoutes(routeGroup{s, "trees"})
	s.addFileRoutes(routeGroup{s, "files"})
	s.addChildRoutes(routeGroup{s, "children"})
	s.addNodeRoutes(routeGroup{s, "nodes"})
	s.addEventRoutes(routeGroup{s, "events"})
	s.addPortRoutes(routeGroup{s, "ports"})
	s.addMonitoringRoutes(routeGroup{s, "monitoring"})
	s.addSecretRoutes(routeGroup{s, "secrets"})
	s.addVolumeRoutes(routeGroup{s, "volumes"})
	s.addAccessRoutes(routeGroup{s, "access"})
	s.addRaftRoutes(routeGroup{s, "raft"})
	s.addLocalNodeRoutes(routeGroup{s, "node"})
}

func (s *Server) addClusterRoutes(g routeGroup) {
	g.add("GET /v1/status", read, access.View, s.getStatus, route{id: "status",
		summary: "Get the status of the cluster, with its nodes and trees"})
	g.add("POST /v1/rotate", once, access.Admin, s.rotateKeys, route{id: "rotate", risk: harmless,
		summary: "Replace all keys of the cluster, including the join token"})
	g.add("POST /v1/recovery", once, access.Admin, s.setRecovery, route{id: "set-recovery", risk: purpose,
		summary: "Set the recovery code, which decrypts the secrets in backups"})
	g.add("PUT /v1/lock", once, access.Admin, s.lockSecrets, route{id: "lock", risk: harmless,
		summary: "Turn the lock on: no disk holds a key that decrypts the secrets"})
	g.add("DELETE /v1/lock", once, access.Admin, s.removeLock, route{id: "remove-lock", risk: purpose,
		summary: "Turn the lock off: each node can decrypt the secrets from its data dir"})
	g.add("POST /v1/unlock", once, access.Admin, s.unlockSecrets, route{id: "unlock", risk: purpose,
		summary: "Unlock the cluster with the recovery code, after all voters were down"})
	g.add("GET /v1/network", read, access.View, s.getNetwork, route{id: "network",
		summary: "Get the range of addresses for containers, and each node's block"})
	g.add("PUT /v1/network", write, access.Admin, s.setNetworkRange, route{id: "set-network", risk: harmless,
		summary: "Change the range from which new containers get their addresses"})
	g.add("PUT /v1/network/firewall", write, access.Admin, s.setNetworkFirewall, route{id: "set-network-firewall", risk: purpose,
		summary: "Turn the rules in DOCKER-USER on or off for containers"})
	g.add("GET /v1/problems", read, access.View, s.getProblems, route{id: "problems", staleByDefault: true,
		summary: "List the problems of the cluster, with their causes and remedies"})
	g.add("POST /v1/upgrade/finish", write, access.Admin, s.finishUpgrade, route{id: "finish-upgrade", risk: harmless,
		summary: "Finish an upgrade: turn on the features of the new version. After that, no node can go back to an older version"})
}

func (s *Server) addTreeRoutes(g routeGroup) {
	g.add("GET /v1/trees", read, access.View, s.getTrees, route{id: "trees",
		summary: "List all trees with their workers"})
	g.add("GET /v1/trees/{name}", read, access.View, s.getTree, route{id: "tree",
		summary: "Get one tree with its supervisors and workers, in start order"})
	g.add("GET /v1/trees/{name}/spec", read, access.Operate, s.getSpec, route{id: "spec",
		summary:  "Get the file of a tree, in canonical YAML",
		response: rawResponse("application/yaml", "The tree file")})
	g.add("PUT /v1/trees/{name}", write, access.Admin, s.applyTree, route{id: "apply", risk: sideEffect,
		summary: "Create or change a tree"})
	g.add("DELETE /v1/trees/{name}", write, access.Admin, s.deleteTree, route{id: "delete", risk: sideEffect,
		summary: "Stop a tree and remove it"})
	g.add("POST /v1/plan", read, access.Operate, s.planTree, route{id: "plan", risk: harmless,
		summary: "Show what applying a tree file would change"})
	g.add("GET /v1/explain", read, access.View, s.getExplanation, route{id: "explain",
		summary: "Show the longest downtime for each kind of fault"})
	g.add("GET /v1/why", read, access.View, s.getWhy, route{id: "why",
		summary: "List the decisions that led to the state of a worker, a supervisor or a tree"})
	g.add("GET /v1/epoch/{path...}", read, access.None, s.getEpoch, route{id: "epoch",
		summary: "Get the fencing token (epoch) of the current run of a worker"})
	g.add("GET /v1/children", read, access.View, s.getChildren, route{id: "children", filtersSentEmpty: []string{"path", "node"},
		summary: "List children with their CPU and memory use, sorted, filtered and in pages"})
	g.add("GET /v1/trees/{name}/versions", read, access.View, s.getVersions, route{id: "versions",
		summary: "List the revisions of a tree file that are kept, and what changed after each"})
	g.add("GET /v1/trees/{name}/diff", read, access.Operate, s.getRevisionDiff, route{id: "diff",
		summary: "Compare two revisions of a tree file"})
	g.add("POST /v1/rollout/pause", write, access.Operate, s.rolloutHandler(tree.RolloutPause), route{id: "rollout-pause", risk: harmless,
		summary: "Pause the update of a tree, so that no more children are updated"})
	g.add("POST /v1/rollout/resume", write, access.Operate, s.rolloutHandler(tree.RolloutResume), route{id: "rollout-resume", risk: harmless,
		summary: "Continue the update of a tree that was paused or has halted"})
	g.add("POST /v1/rollout/revert", write, access.Operate, s.rolloutHandler(tree.RolloutRevert), route{id: "rollout-revert", risk: sideEffect,
		summary: "Roll a tree back to its previous revision"})
	g.add("POST /v1/trees", write, access.Admin, s.changeTrees, route{id: "change-trees", risk: sideEffect,
		summary: "Create, change and delete several trees in one atomic step"})
	g.add("POST /v1/plans", read, access.Operate, s.planTrees, route{id: "plan-trees", risk: harmless,
		summary: "Show what applying several tree files at once would change"})
}

func (s *Server) addFileRoutes(g routeGroup) {
	g.add("GET /v1/trees/{name}/files", read, access.Operate, s.getTreeFiles, route{id: "files",
		summary: "List the folders of a tree's current revision, and the architectures of the nodes"})
	g.add("POST /v1/trees/{name}/files/{digest}/plan", bulk, access.Operate, s.previewUpload, route{id: "plan-upload", risk: harmless,
		summary: "Show what the upload of a folder would send, and which files differ",
		request: rawRequest(binaryType, "The manifest of the folder")})
	g.add("POST /v1/trees/{name}/files/plan-room", bulk, access.Operate, s.planRoom, route{id: "plan-room", risk: harmless,
		summary: "Show which revisions would give way to an upload",
		request: rawRequest(binaryType, "The tree file and the folders to upload, as JSON")})
	g.add("POST /v1/trees/{name}/files/make-room", bulk, access.Admin, s.makeRoom, route{id: "make-room", risk: purpose,
		summary: "Give up old revisions if room for an upload is short",
		request: rawRequest(binaryType, "The tree file and the folders to upload, as JSON")})
	g.add("POST /v1/trees/{name}/files/prune", bulk, access.Admin, s.pruneRevisions, route{id: "prune", risk: purpose,
		summary: "Give up the old revisions whose files take room"})
	g.add("GET /v1/trees/{name}/files/{digest}/fingerprints", bulk, access.Admin, s.getFingerprints, route{id: "fingerprints",
		summary:  "Get a short hash of each file of a folder on the leader, to shorten the manifest of the next upload",
		response: rawResponse(binaryType, "The fingerprints")})
	g.add("PUT /v1/trees/{name}/files/{digest}/manifest", bulk, access.Admin, s.beginUpload, route{id: "begin-upload", risk: harmless,
		summary: "Begin or resume the upload of a folder, and list the missing blocks",
		request: rawRequest(binaryType, "The manifest of the folder")})
	g.add("POST /v1/trees/{name}/files/{digest}/blocks", bulk, access.Admin, s.uploadBlocks, route{id: "upload-blocks", risk: harmless,
		summary: "Upload blocks; after the code conflict, begin the upload again",
		request: rawRequest(binaryType, "A stream of blocks")})
	g.add("POST /v1/trees/{name}/files/{digest}/finish", bulk, access.Admin, s.finishUpload, route{id: "finish-upload", risk: harmless,
		summary: "Finish the upload of a folder"})
	g.add("POST /v1/trees/{name}/files/stage", bulk, access.Admin, s.stageFiles, route{id: "stage-files", risk: harmless,
		summary: "Make nodes fetch uploaded folders, and get their progress; repeat this until it is ready"})
	g.add("GET /v1/trees/{name}/files/{digest}/manifest", bulk, access.Admin, s.getManifest, route{id: "manifest",
		summary:  "Download the manifest of a folder",
		response: rawResponse(binaryType, "The manifest of the folder")})
	g.add("POST /v1/trees/{name}/files/{digest}/read", bulk, access.Admin, s.readBlocks, route{id: "read-blocks", risk: harmless,
		summary:  "Download blocks of a folder",
		response: rawResponse(binaryType, "A stream of blocks")})
}

func (s *Server) addChildRoutes(g routeGroup) {
	g.add("POST /v1/start", write, access.Operate, s.childActionHandler("start"), route{id: "start", risk: harmless,
		summary: "Start the children at a path that are not running"})
	g.add("POST /v1/stop", write, access.Operate, s.childActionHandler("stop"), route{id: "stop", risk: harmless,
		summary: "Stop a child or a tree until it is started again"})
	g.add("POST /v1/restart", write, access.Operate, s.childActionHandler("restart"), route{id: "restart", risk: harmless,
		summary: "Restart a child or a tree"})
	g.add("POST /v1/move", write, access.Operate, s.childActionHandler("move"), route{id: "move", risk: sideEffect,
		summary: "Move a child to another node"})
	g.add("POST /v1/pause", write, access.Operate, s.childActionHandler("pause"), route{id: "pause", risk: harmless,
		summary: "Suspend starts, restarts and moves until resume; what runs keeps running"})
	g.add("POST /v1/resume", write, access.Operate, s.childActionHandler("resume"), route{id: "resume", risk: harmless,
		summary: "End a pause, and start what should be running"})
	g.add("POST /v1/reset", write, access.Operate, s.childActionHandler("reset"), route{id: "reset", risk: harmless,
		summary: "Reset the restart count; nothing is started"})
	g.add("POST /v1/scale", write, access.Operate, s.scalePool, route{id: "scale", risk: sideEffect,
		summary: "Change the number of instances of a pool, or of a child with replicas"})
	g.add("GET /v1/says", read, access.View, s.getChildReports, route{id: "says",
		summary: "Get the status texts and health of workers from the node where they run",
		description: "Covers one worker, or all workers on a node that report a status or have a liveness check. " +
			"Empty if it does not run, or reports nothing. This is not replicated: if the node cannot be reached, the answer is an error."})
	g.add("GET /v1/exec", read, access.Admin, s.getExecTarget, route{id: "exec-target",
		summary: "Choose the running worker or instance in which to run a command"})
	g.add("POST /v1/exec", execute, access.Admin, s.execInWorker, route{id: "exec", risk: purpose,
		summary: "Run a command in the environment of a worker, and turn this connection into its input and output",
		description: "After the answer 101 both sides send frames, which the reference on programs describes. " +
			"The command is killed when the connection ends. The request is never repeated.",
		status: http.StatusSwitchingProtocols})
	g.add("GET /v1/instances", read, access.View, s.getInstances, route{id: "instances",
		summary: "List the names in a named pool"})
	g.add("POST /v1/instances", write, access.Operate, s.changeInstances, route{id: "change-instances", risk: sideEffect,
		summary: "Add instances to a named pool, and remove others"})
	g.add("GET /v1/logs", readLogs, access.Operate, s.streamLogs, route{id: "logs",
		summary: "Read the output of a worker from the node where it runs or last ran",
		description: "One LogLine in JSON per line; empty lines keep the connection alive. The last line may be {\"problem\": Problem}. " +
			"With follow, the answer continues until the child moves to another node; then send the request again. " +
			"A very long line comes in parts, all but the last with `more`. With details, a text that is not UTF-8 is also in `raw`, in base64.",
		response: rawResponse("application/x-ndjson", "Log lines")})
	g.add("GET /v1/logs/names", read, access.Operate, s.getLogNames, route{id: "log-names",
		summary: "List the workers at or below a path that have a log on a node, including removed workers"})
	g.add("POST /v1/dry-run", read, access.Operate, s.dryRun, route{id: "dry-run", risk: harmless,
		summary: "Show what an action would stop and start, without doing it"})
	g.add("POST /v1/rebalance", write, access.Operate, s.rebalance, route{id: "rebalance", risk: harmless,
		summary: "Spread instances that share a node over other nodes"})
	g.add("GET /v1/reload", read, access.View, s.getReloadable, route{id: "reloadable",
		summary: "List the workers at and below a path that have `reload`, in start order"})
	g.add("POST /v1/reload", await, access.Operate, s.reloadWorker, route{id: "reload", risk: harmless,
		summary:     "Make one worker read its configuration again, and wait until it has",
		description: "A reload that fails is refused, with the reason. The request is never repeated, and lasts as long as the reload."})
	g.add("POST /v1/runs", write, access.Operate, s.runJob, route{id: "run-job", risk: harmless,
		summary: "Start a run of a job or of a backup now"})
	g.add("DELETE /v1/runs", write, access.Operate, s.cancelBackup, route{id: "cancel-backup", risk: harmless,
		summary: "Cancel the runs of a backup that are under way"})
	g.add("GET /v1/runs/{number}", read, access.Operate, s.getRun, route{id: "run",
		summary: "Get one run of a job"})
	g.add("GET /v1/requests", read, access.Operate, s.monitoring.getRequests, route{id: "requests", filtersSentEmpty: []string{"node"},
		summary: "Get the last requests for the URLs of a child or a tree, from all nodes"})
}

func (s *Server) addNodeRoutes(g routeGroup) {
	g.add("GET /v1/nodes", read, access.View, s.getNodes, route{id: "nodes",
		summary: "List all nodes"})
	g.add("POST /v1/nodes/{node}/drain", write, access.Operate, s.drainNode, route{id: "drain", risk: harmless,
		summary: "Move all children off a node, and place no more there"})
	g.add("POST /v1/nodes/{node}/undrain", write, access.Operate, s.undrainNode, route{id: "undrain", risk: harmless,
		summary: "Let a drained node accept children again"})
	g.add("POST /v1/nodes/{node}/leave", write, access.Admin, s.removeNode, route{id: "leave", risk: purpose,
		summary: "Remove a node from the cluster permanently"})
	g.add("POST /v1/nodes/{node}/forget", write, access.Admin, s.forgetNode, route{id: "forget", risk: harmless,
		summary: "Stop listing a node that has left"})
	g.add("GET /v1/nodes/{node}/doctor", read, access.Operate, s.getDoctorReport, route{id: "doctor",
		summary: "Have a node check its machine and test the ports of the other nodes"})
	g.add("GET /v1/nodes/{node}/details", read, access.Admin, s.getNodeDetails, route{id: "details",
		summary: "Get the log, goroutines, limits and metrics of a node"})
	g.add("POST /v1/nodes/{node}/pause", write, access.Operate, s.pauseNode, route{id: "pause-node", risk: harmless,
		summary: "Suspend starts, restarts and moves on a node; what runs keeps running"})
	g.add("POST /v1/nodes/{node}/resume", write, access.Operate, s.resumeNode, route{id: "resume-node", risk: harmless,
		summary: "End the pause of a node, and start what should be running"})
	g.add("GET /v1/nodes/{node}/drain", read, access.View, s.previewDrain, route{id: "leaving",
		summary:     "List the children that a drain would move, and which of them fit on no other node",
		description: "Instances that belong to the node, and children that are paused, are not listed."})
	g.add("POST /v1/nodes/{node}/trust", write, access.Admin, s.trustNode, route{id: "trust", risk: purpose,
		summary: "Let a worker node get the secrets, volumes and backups of any child"})
	g.add("POST /v1/nodes/{node}/untrust", write, access.Admin, s.untrustNode, route{id: "untrust", risk: harmless,
		summary: "Give a worker node secrets, volumes and backups only for children that ask for it"})
	g.add("POST /v1/worker-tokens", once, access.Admin, s.createWorkerToken, route{id: "worker-token", risk: purpose,
		summary: "Create a join token for worker nodes"})
	g.add("POST /v1/enroll", write, access.None, s.enrollWorkerNode, route{id: "enroll", risk: purpose,
		summary: "Join as a worker node with a join token, over TLS or on the same machine"})
}

func (s *Server) addEventRoutes(g routeGroup) {
	g.add("GET /v1/events", read, access.View, s.listEvents, route{id: "events",
		summary: "List the events after a position, or the latest events"})
	g.add("GET /v1/events/stream", follow, access.View, s.streamEvents, route{id: "follow-events",
		summary: "Stream past and new events as server-sent events",
		description: "Each event is a message whose id is INDEX.N and whose data is an Event in JSON. " +
			"A client that reconnects with Last-Event-ID receives every event exactly once. " +
			"A message of the type problem, with a Problem as its data, ends the stream.",
		response: rawResponse("text/event-stream", "Events, until the client ends it or the leader changes")})
}

func (s *Server) addPortRoutes(g routeGroup) {
	g.add("GET /v1/ports", read, access.View, s.getPorts, route{id: "ports",
		summary: "List all ports, with their addresses and the instances behind them"})
	g.add("GET /v1/targets", read, access.View, s.getTargets, route{id: "targets",
		summary: "List the ports as targets for Prometheus (http_sd_configs)"})
	g.add("GET /v1/ports/{path...}", local, access.None, s.getPortHealth, route{id: "port-health",
		summary:        "Check whether a connection to this node would reach a program that is ready: 200 or 503, without a body",
		description:    "For load balancers. A port without `publish` or `url` requires the role view.",
		documentedPath: "/v1/ports/{path}/health",
		status:         http.StatusOK})
	g.add("GET /v1/connections", local, access.View, s.getConnections, route{id: "connections",
		summary: "Count the connected and the waiting clients of each port on this node"})
	g.add("GET /v1/connect", local, access.Operate, s.checkConnect, route{id: "check-connect",
		summary: "Get the port that a POST would connect to, if the caller is allowed to connect"})
	g.add("POST /v1/connect", tunnel, access.Operate, s.openTunnel, route{id: "connect", risk: purpose,
		summary:     "Turn this connection into a tunnel to a port",
		description: "After the answer 101 each side sends chunks, as in the chunked coding of HTTP/1.1. A last chunk, without a trailer, ends its direction.",
		status:      http.StatusSwitchingProtocols})
	g.add("GET /v1/urls", read, access.View, s.getURLs, route{id: "urls",
		summary: "List all URLs, with their certificates and the requests of the last minute"})
	g.add("PUT /v1/urls/settings", write, access.Admin, s.setURLSettings, route{id: "set-url-settings", risk: purpose, secretBody: true,
		summary: "Replace the settings for all URLs"})
	g.add("POST /v1/certificates/{host}/renew", write, access.Admin, s.renewCertificate, route{id: "renew-certificate", risk: harmless,
		summary: "Order a new certificate for a host now"})
	g.add("GET /v1/urls/health", local, access.None, s.getURLHealth, route{id: "urls-health",
		summary:     "Check whether this node should get requests for URLs: 200 or 503, without a body",
		description: "For load balancers. It needs no leader, and does not depend on any child.",
		status:      http.StatusOK})
}

func (s *Server) addMonitoringRoutes(g routeGroup) {
	g.add("GET /metrics", local, access.View, s.monitoring.getNodeMetrics, route{id: "metrics",
		summary:  "Get the metrics of this node and its children",
		response: rawResponse("text/plain", "The metrics")})
	g.add("GET /metrics/cluster", local, access.View, s.getClusterMetrics, route{id: "cluster-metrics",
		summary:  "Get the metrics of the cluster from this node's copy of the state, even without a leader",
		response: rawResponse("text/plain", "The metrics")})
	g.add("GET /v1/scrape", local, access.View, s.monitoring.getScrapeTargets, route{id: "scrape",
		summary: "List all metrics endpoints, for http_sd_configs of Prometheus"})
	g.add("GET /v1/notify", read, access.Admin, s.monitoring.getNotify, route{id: "notify",
		summary: "Get the receiver of notifications, and the state of delivery"})
	g.add("PUT /v1/notify", write, access.Admin, s.setNotify, route{id: "set-notify", risk: purpose, secretBody: true,
		summary: "Post to a URL when a serious problem begins and when it ends"})
	g.add("DELETE /v1/notify", write, access.Admin, s.removeNotify, route{id: "remove-notify", risk: harmless, secretBody: true,
		summary: "Turn notifications off and delete the URL"})
	g.add("POST /v1/notify/test", once, access.Admin, s.monitoring.testNotify, route{id: "test-notify", risk: harmless,
		summary: "Post a test message from the leader"})
	g.add("PUT /v1/notify/heartbeat", write, access.Admin, s.setHeartbeat, route{id: "set-heartbeat", risk: purpose, secretBody: true,
		summary: "Make the leader request a URL every minute"})
	g.add("DELETE /v1/notify/heartbeat", write, access.Admin, s.removeHeartbeat, route{id: "remove-heartbeat", risk: harmless, secretBody: true,
		summary: "Turn the heartbeat off and delete its URL"})
	g.add("GET /v1/traffic", read, access.View, s.monitoring.getTraffic, route{id: "traffic",
		summary: "Count the requests for each URL, with their errors and latencies"})
	g.add("GET /v1/usage", read, access.View, s.getUsage, route{id: "usage", filtersSentEmpty: []string{"path"},
		summary:     "Get the CPU and memory use of nodes and their children",
		description: "The figures come from the nodes that are alive, and may be some seconds old."})
	g.add("GET /v1/usage/history", read, access.View, s.monitoring.getUsageHistory, route{id: "usage-history",
		summary:     "Get the CPU and memory use of a worker or a node in the last hour",
		description: "Give either path or node. For a worker, the answer has an entry for each node on which it has recently run."})
}

func (s *Server) addSecretRoutes(g routeGroup) {
	g.add("GET /v1/secrets", read, access.View, s.getSecrets, route{id: "secrets",
		summary: "List the names of all secrets, and the workers that use them"})
	g.add("POST /v1/secrets", write, access.Admin, s.setSecrets, route{id: "set-secrets", risk: purpose, secretBody: true,
		summary: "Set several secrets, all or none; a worker that uses them restarts once"})
	g.add("PUT /v1/secrets/{name...}", write, access.Admin, s.setSecret, route{id: "set-secret", risk: purpose, secretBody: true,
		summary: "Set the value of a secret; the workers that use it restart, or receive their on_secret signal"})
	g.add("DELETE /v1/secrets/{name...}", write, access.Admin, s.removeSecret, route{id: "remove-secret", risk: purpose, secretBody: true,
		summary: "Remove a secret that is not in use"})
}

func (s *Server) addVolumeRoutes(g routeGroup) {
	g.add("GET /v1/volumes", read, access.View, s.getVolumes, route{id: "volumes",
		summary:     "List the volumes, with their nodes, sizes and moves",
		description: "Only the leader knows sizes, paths and progress, so a stale answer may lack them."})
	g.add("DELETE /v1/volumes/{name...}", write, access.Admin, s.removeVolume, route{id: "remove-volume", risk: purpose,
		summary: "Remove a volume that no worker runs on, and delete its data"})
	g.add("POST /v1/volumes/{name}/accept", write, access.Admin, s.acceptVolume, route{id: "accept-volume", risk: purpose,
		summary: "Use the older copy of a volume that its node has found, and give up the later changes"})
	g.add("POST /v1/volumes/{name}/promote", write, access.Admin, s.promoteVolume, route{id: "promote-volume", risk: purpose,
		summary: "Use a copy of a mirrored volume that may lack confirmed writes"})
	g.add("POST /v1/volumes/{name}/repair", await, access.Admin, s.repairVolume, route{id: "repair-volume", risk: sideEffect,
		summary:     "Check and repair the file system of a mirrored volume",
		description: "Its workers must be stopped. The request lasts as long as the repair."})
	g.add("GET /v1/volumes/{name...}", bulk, access.Admin, s.exportVolume, route{id: "export-volume",
		summary:     "Get the data of a volume as a tar archive; workers that run on it are frozen for a moment",
		description: "If the export fails after it has begun, the connection is broken.",
		response:    rawResponse(tarType, "The archive")})
	g.add("PUT /v1/volumes/{name...}", bulk, access.Admin, s.importVolume, route{id: "import-volume", risk: purpose,
		summary: "Fill a volume from a tar archive; its tree need not exist yet",
		request: rawRequest(tarType, "The archive")})
	g.add("GET /v1/trees/{name}/volumes/{volume}/owner", read, access.Operate, s.getVolumeOwner, route{id: "volume-owner",
		summary: "Show who owns a folder of a shared volume"})
	g.add("GET /v1/backups", await, access.Operate, s.getBackups, route{id: "backups", filtersSentEmpty: []string{"volume"},
		summary: "List the backups of volumes, on nodes and in repositories"})
	g.add("DELETE /v1/backups/{name}", await, access.Admin, s.removeBackup, route{id: "remove-backup", risk: purpose,
		summary: "Delete a backup: a copy on a node, or a snapshot in a repository"})
	g.add("GET /v1/erasures", read, access.Operate, s.getErasures, route{id: "erasures",
		summary:     "List the unfinished erasures of named instances and snapshots",
		description: "Only the leader knows why a place is not cleared, so a stale answer may lack the reasons."})
	g.add("GET /v1/backups/{name}/archive", bulk, access.Admin, s.exportBackup, route{id: "export-backup",
		summary:     "Get the data of a backup as a tar archive",
		description: "If the export fails after it has begun, the connection is broken.",
		response:    rawResponse(tarType, "The archive")})
	g.add("POST /v1/backups/{name}/restore", await, access.Admin, s.restoreVolumes, route{id: "restore-backup", risk: purpose,
		summary:     "Begin to restore a backup, with all volumes of its instant",
		description: "The children that use the volumes are stopped and started again. The changes since the backup are lost."})
	g.add("GET /v1/backups/{name}/preview", await, access.Admin, s.previewRestore, route{id: "preview-restore",
		summary: "Say which volumes a restore would replace, and on which node"})
	g.add("GET /v1/restores/{id}", read, access.Operate, s.getVolumeRestore, route{id: "volume-restore",
		summary: "Get the progress of a restore of volumes"})
	g.add("DELETE /v1/restores/{id}", write, access.Admin, s.cancelRestore, route{id: "cancel-restore", risk: harmless,
		summary: "Cancel a restore of volumes"})
	g.add("POST /v1/backups/search", await, access.Admin, s.searchBackups, route{id: "search-backups", risk: harmless,
		summary:     "List the backups that other clusters have made of the new volumes of a tree file",
		description: "A volume is new if it does not exist, or began empty within the last week. The list has the last backup of each earlier volume."})
}

func (s *Server) addAccessRoutes(g routeGroup) {
	g.add("GET /v1/access", read, access.Admin, s.getAccess, route{id: "access",
		summary: "List who may use the API"})
	g.add("PUT /v1/access/{name}", once, access.Admin, s.grantAccess, route{id: "grant", risk: purpose,
		summary: "Grant or change access to the API; the previous credential is revoked"})
	g.add("DELETE /v1/access/{name}", write, access.Admin, s.revokeAccess, route{id: "ungrant", risk: harmless,
		summary: "Revoke access to the API"})
	g.add("POST /v1/login", write, access.None, s.handleLogin, route{id: "login", risk: purpose,
		summary: "Exchange a login token (invitation) for a credential, over TLS or on the same machine"})
	g.add("GET /v1/login", read, access.None, s.getRights, route{id: "rights",
		summary: "Get the rights of the caller"})
}

func (s *Server) addRaftRoutes(g routeGroup) {
	g.add("GET /v1/raft/peers", read, access.View, s.getPeers, route{id: "peers",
		summary: "List the nodes that hold the raft log, and which of them vote"})
	g.add("POST /v1/raft/transfer", once, access.Operate, s.transferLeadership, route{id: "transfer", risk: harmless,
		summary: "Transfer leadership to another voter"})
	g.add("GET /v1/raft/snapshot", read, access.Admin, s.saveSnapshot, route{id: "save-snapshot",
		summary:  "Save a backup (snapshot) of the state of the cluster",
		response: rawResponse("application/octet-stream", "The sealed snapshot")})
	g.add("PUT /v1/raft/snapshot", restore, access.Admin, s.restoreSnapshot, route{id: "restore-snapshot", risk: purpose,
		summary: "Restore a backup on all nodes"})
	g.add("POST /v1/raft/restore", restore, access.Admin, s.restoreWithSecrets, route{id: "restore-with-secrets", risk: purpose, secretBody: true,
		summary: "Restore the backup of another cluster together with its secrets"})
}

func (s *Server) addLocalNodeRoutes(g routeGroup) {
	g.add("GET /v1/health", local, access.None, s.getHealth, route{id: "health",
		summary: "Check whether this node knows a leader: status 200 if it does, 503 if not"})
	g.add("GET /v1/version", local, access.None, s.getVersion, route{id: "version",
		summary: "Get the version of this node"})
	g.add("GET /v1/hash", local, access.View, s.getHash, route{id: "hash",
		summary: "Get the log index and hash of this node's copy of the state"})
}
