package message

// Today has the current wording of the messages that First words differently, and the wording of all
// newer messages.
var Today = Catalog{
	"level": "the cluster is at feature level {0}[ (set by {1})]",

	// At level 0 the state stores "cluster.restored" in this wording, so it must not change.
	"cluster.restored": "the state of cluster {0} was restored here",
	"state.restored":   "a saved state was restored (by {0})",

	// Decisions about children.
	"alone":           "{path} was restarted {0} by {node}, which was disconnected from the leader[ (last because of {why})][; {1}]; restarts used: {after}",
	"alone.over":      "it no longer runs there",
	"budget":          "{used} of {max} in {period}[ (and {held} reserved for disconnected nodes)]",
	"after.anew":      "it was restarted",
	"paced":           "restarts are rate limited: more than {0} a second in the cluster",
	"asks.again":      "{path} asks to be moved ({why}) and stays on {node}: it was already moved at its own request within the last {0}",
	"reset.held":      "restarts reserved for disconnected nodes stay reserved",
	"suspended":       "{path} was about to start: it waits until {cause} is resumed",
	"pauses":          "{path} is paused ({because}): what runs keeps running, nothing starts",
	"stays.paused":    "{path} stays on {cause}, which is paused ({because}): nothing starts there",
	"spoilt.wrote":    "{0}, and wrote {1q}",
	"spoilt.alone":    "{0} restarted it while disconnected from the leader: {1}",
	"keeps":           "{path} changed: it keeps the previous revision until the update of {0} reaches it ({1} at a time)",
	"keeps.new":       "{path} will be rolled back: it keeps the new revision until the rollback of {0} reaches it ({1} at a time)",
	"spoilt.secrets":  "{0} failed with the new value of a secret ({1})",
	"changed.secrets": "{path} restarts: one of its secrets has a new value",
	"turn.secrets":    "{path} restarts: one of its secrets has a new value ({0} of {1})",
	"updates.secrets": "{path} begins a rolling restart because secrets have new values (children to restart: {0})",
	"updated.secrets": "{path} has its new secrets: {0} of {1} children have restarted",
	"keeps.secrets":   "a secret of {path} has a new value: it keeps the previous value until the update of {0} reaches it ({1} at a time)",
	"secrets.gone":    "previous values of secrets are not kept; set a new value: selfware-node secret set NAME",
	"reset":           "the restart count of {path} is reset ({because})[, for its siblings too, since all children of {0} share one restart limit]; it was {before}[; {1}][; {2}]",

	// Children that a node cannot start.
	"unfit":         "{path} cannot start on {node} ({why}): it moves to another node; this does not count as a restart",
	"unfit.waits":   "{path} cannot start on {node} ({why}): it waits there; this does not count as a restart",
	"unfit.nowhere": "{0}; {1}",
	"lacks.others":  "no other node can start it[ ({0})]",

	// Children with several processes.
	"finished.left":   "{path} exited before its other processes ({why}); {0} children are not restarted after exit code 0",
	"watchdog.silent": "{path} restarts without WATCHDOG_PID: it has sent no heartbeat, and seems to be a wrapper; this does not count as a restart",

	// Children on a machine that is out of memory.
	"oom.uncharged": "this does not count as a restart",

	// Children that cannot be kept running, and have a rule for that.
	"exhausted":         "{path} {ended}[ on {node}] ({why})[ and {0}]: it stays down (on_exhausted: give_up)",
	"exhausted.budget":  "has reached its restart limit ({before})",
	"exhausted.retries": "on_exhausted: retry_after",

	// Ports.
	"cluster.addresses": "the cluster would have more than {0} ports",
	"port.owned":        "{0} cannot use port {1}: it belongs to {2}",
	"spec.port":         "cannot use {0}: the settings of its port {1q} are out of range, or do not fit together",
	"spec.ports.many":   "cannot use {0}: a child has at most {1} ports, and uses at most {2}",
	"spec.ports.names":  "cannot use {0}: each name in ports and uses must give a different variable, and each value in uses must be the path of a child",

	// Editions, and the settings that came with edition 2.
	"spec.edition":         "cannot use {0}: the edition in a spec is 0 (for edition 1) or 2, not {1}",
	"spec.retry_max":       "cannot use {0}: on_exhausted.max needs retry_after, and must not be shorter than it",
	"spec.update.order":    "cannot use {0}: update.order is start_first or stop_first, not {1q}",
	"spec.update.canary":   "cannot use {0}: update.canary must be from 1 to {1}",
	"spec.start_first":     "cannot use {0}: order: start_first cannot be used with {1}; give it update.order stop_first",
	"spec.start_first.one": "cannot use {0}: order: start_first needs replicas or a pool",
	"spec.rebalance":       "cannot use {0}: rebalance needs replicas or a pool, and cannot be used with exclusive or move_after: never",

	// Hooks and watched files.
	"changed.files":    "{path} restarts: {why}; this does not count as a restart",
	"spec.hook":        "cannot use {0}: a hook has at most {1} commands, none of them empty or with a negative timeout",
	"spec.reload":      "cannot use {0}: reload needs either a signal or a command",
	"spec.watch_files": "cannot use {0}: watch_files has at most {1} entries",
	"spec.update.how":  "cannot use {0}: update.how is restart or reload, not {1q}",

	// Jobs.
	"job.scheduled":   "{path} is scheduled: {0}",
	"job.starts":      "run {0} of {path} starts ({because})",
	"job.queued":      "run {0} of {path} ({because}) starts when the previous run has ended",
	"job.skips":       "{path} skips the run that was {why}: {0}",
	"job.makes-up":    "run {0} of {path} makes up for the run that was {why}, and was skipped because of a lost run",
	"job.succeeded":   "run {0} of {path} succeeded on {node} ({why})",
	"job.failed":      "run {0} of {path} failed on {node} ({why})",
	"job.repeats":     "run {0} of {path} failed on {node} ({why}): retry {1} of {2} follows[ in {delay}]",
	"job.restarts":    "run {0} of {path} is stopped and repeated: {1}",
	"job.stops":       "run {0} of {path} is stopped: {1}",
	"job.drained":     "run {0} of {path} stays on {node} until it ends ({why})",
	"job.due":         "due at {0} UTC",
	"job.late":        "{0}; missed: run_once",
	"job.missed":      "it could not start in time (missed: skip)",
	"job.overlap":     "run {0} has not ended (overlap: skip)",
	"job.full":        "its queue is full ({0} runs)",
	"job.replaced":    "replaced by run {0}",
	"job.timeout":     "timeout after {0}",
	"job.lost":        "lost with its node: {0}",
	"job.group":       "its group restarts because of {0}",
	"job.stopped":     "the job was stopped",
	"job.changed":     "the job has changed since the arguments were given",
	"job.restored":    "the state of the cluster was restored",
	"job.none":        "refused: {0} is not a job; a job is a worker with a schedule, such as `schedule: manual`",
	"job.off":         "refused: {0} is stopped; start it first: selfware-node start {0a}",
	"job.busy":        "refused: {0} cannot start another run now: {1}",
	"job.idle":        "refused: the job {0} is not running; to run it now: selfware-node run-job {0a}",
	"job.move":        "refused: {0} is a job, and a run stays where it began; `needs` and `nodes` in its file say where the next one goes",
	"job.args":        "refused: the arguments of a run can have {0} bytes at most, and no NUL character",
	"job.args.func":   "refused: {0} runs a function, which takes no arguments",
	"spec.job":        "cannot use {0}: the job has no valid {1}",
	"spec.job.worker": "cannot use {0}: only a single worker that is not significant can have a schedule",

	// Children that get another form.
	"turns":           "{path} restarts as {0} ({because})",
	"form.instances":  "a group of instances ({0} in all)",
	"form.supervisor": "a supervisor",
	"form.worker":     "one worker",

	"circuit.unhealthy": "node {0}: circuit opened: no child is placed there until the node is healthy again",

	"stopping":       "the node is stopping",
	"node.stops":     "node {0} is stopping: each of its children starts on another node as soon as it has exited",
	"move.stopping":  "refused: node {0} is stopping",
	"node.forgotten": "node {0} is no longer listed (asked by {1})",
	"forget.member":  "refused: node {0} is {1}; it must leave first: selfware-node leave {0a}",

	// Access, keys and secrets.
	"access.closed":     "the API is closed to other machines now (by {0}): requests from there need a credential",
	"access.granted":    "{0} has the role {1} now[ for tree {2}] (by {3})",
	"access.accepted":   "{0} has logged in for the first time",
	"access.removed":    "{0} has no access any more (by {1})",
	"access.unknown":    "refused: nobody called {0q} has access",
	"access.bad":        "refused: {0}",
	"access.many":       "refused: the limit of {0} people and programs with access is reached; remove some: selfware-node access remove NAME",
	"access.invitation": "refused: this login token is no longer valid: it expires after an hour, and can be used only once",
	"keys.new":          "all keys of the cluster were replaced (by {0})",
	"keys.lock":         "the keys of the cluster are locked: they can no longer be decrypted from a node's disk (by {0})",
	"keys.lock.off":     "the lock is off: each node can decrypt the keys of the cluster from its data dir (by {0})",
	"keys.recovery":     "the cluster has a new recovery code (by {0})",
	"notify.set":        "problems are posted to a new receiver, in the format {0} (by {1})",
	"notify.off":        "problems are no longer posted (by {0})",
	"secret.set":        "secret {0} has a new value (by {1})",
	"secret.removed":    "secret {0} is removed (by {1})",
	"secret.unknown":    "refused: there is no secret {0q}",
	"secret.missing":    "refused: {0} needs the secret {1}, which does not exist; set it first: selfware-node secret set {1a}",
	"secret.used":       "refused: the secret {0} is used by {1}[ and {2} more]; change the tree file first",
	"secret.many":       "refused: at most {0} secrets are possible, of 64 KiB each and {1} MiB together",

	// Worker nodes.
	"worker.token":    "there is a new token for worker nodes (by {0})",
	"worker.enrolled": "node {0} is enrolled as a worker node",
	"worker.open":     "refused: the API needs no login, so a worker node would have all rights; close it first: selfware-node secure",
	"worker.tokens":   "refused: the limit of {0} valid tokens for worker nodes is reached; revoke them all: selfware-node rotate",
	"worker.ended":    "refused: this token for worker nodes has expired, or was already used",
	"worker.name":     "refused: the name {0} belongs to another kind of node; give another --name, or remove that one: selfware-node leave {0a}",
	"worker.replaced": "another node has taken the place of this worker node",

	// Refusals.
	"update.none.revert": "refused: no update of {0} is under way; to roll back to an earlier revision: selfware-node rollout revert --to VERSION {0a}",
	"update.secrets":     "refused: only secrets of {0} have changed, and previous values are not kept; set a new value: selfware-node secret set NAME",
	"version.unknown":    "refused: revision {0} of {1} is not kept; the current revision is {2}[, and the earlier ones are {3}]",
	"level.needs":        "refused: {0} needs level {1}, and the cluster is at level {2}",
	"node.copy":          "refused: another start of node {0} was accepted, at {1}; was its data dir copied?",
	"asks.each":          "refused: {0} asks to be moved, but it is the instance that belongs to its node",
	"asks.word":          "refused: {0} asks for {1q}; a running child can only ask to be moved",
	"move.each":          "refused: {0} has one instance for each node, and none of them can move",
	"paused.form":        "refused: {0} must stop to become another kind of child, but {1}; resume it first: {2}",
	"reset.still":        "a reset starts nothing, and {0} is {1}; to start it: selfware-node start {0a}",
	"move.paused":        "refused: node {0} is paused; resume it first: selfware-node resume-node {0a}",
	"paused.start":       "refused: {0}, and nothing starts there; resume it first: {1}",
	"tree.twice":         "refused: tree {0} is given twice",

	// What makes a spec unusable.
	"spec.secret.name":         "{0q} is not a valid name for a secret: write the name of its tree, a slash and an id, such as shop/db",
	"spec.secret.file":         "cannot use {0}: {1q} cannot be the name of a file",
	"spec.secret.tree":         "cannot use {0}: the secret {1q} does not belong to this tree: its name must begin with {2}/",
	"spec.secret.signal":       "cannot use {0}: on_secret has no effect without secrets",
	"spec.after.self":          "cannot use tree {0}: after: {1q} is in the tree itself",
	"spec.after.twice":         "cannot use tree {0}: after: {1q} is listed twice",
	"spec.exits.twice":         "{0} is listed twice: in {1} and in {2}",
	"spec.id.twice":            "cannot use {0}: the id {1q} is used twice",
	"spec.instances.two":       "cannot use {0}: only one of replicas, each_node and pool is possible",
	"spec.exhausted.temporary": "cannot use {0}: a temporary child is never restarted, so on_exhausted has no effect",
	"spec.retry_after":         "cannot use {0}: retry_after must not be negative",
	"spec.significant.many":    "cannot use {0}: it has instances, so it cannot be significant",

	// Exits and failures. In "restart" and "move", {0} is who restarts with the child, and {1} is why it waits.
	"finished":      "{path} exited normally ({why}); {0} children are not restarted after that",
	"finished.said": "{path} exited normally ({why}): it is finished",
	"failed.said":   "{path} failed permanently ({why}): it is not restarted",
	"leaves":        "{path} is removed from the tree ({because})",
	"asks":          "{path} asks to be moved ({why}): it leaves {node} for another node; this does not count as a restart",
	"restart":       "{path} {ended}[ on {node}] ({why}): restarting it[ {0}][ after {delay}]; restarts used: {after}[; {1}]",
	"move":          "{path} {ended}[ on {node}] ({why}): moving it to another node[ {0}][ after {delay}]; restarts used: {after}[; {1}]",
	"move-after":    "{path} {ended}[ on {node}] ({why}); {2} crashes in a row there: moving it to another node[ {0}][ after {delay}]; restarts used: {after}[; {1}]",
	"ended":         "exited",

	// Supervisors that give up or shut down.
	"gives-up":      "{path} {ended} ({why}) and has reached its restart limit ({before}): {0} gives up",
	"gave-up":       "{0} reached its restart limit: {1}",
	"gave-up.fatal": "{0} failed permanently: {1}",
	"ends":          "{path} stops because of {cause}; {0} supervisors are not restarted",
	"shuts":         "{0}; it is significant, so {1} shuts down (auto_shutdown: {2})",
	"shuts.last":    "{0}; it was the last significant child, so {1} shuts down (auto_shutdown: {2})",
	"shut":          "{0}, which is significant, has exited",
	"shut.last":     "{0}, which was the last significant child, has exited",

	// Nodes that are lost, drained or fenced.
	"awaits-lease":    "{path} may still be running on {node} ({why}): it waits until the lease of that node has expired",
	"ended-with-node": "{path} stopped together with {node} ({why})",
	"uprooted":        "{path} cannot keep running on {node} ({why}): it restarts, there or elsewhere; this does not count as a restart",
	"uprooted.moves":  "{path} cannot keep running on {node} ({why}): it moves to another node; this does not count as a restart",
	"uprooted.stays":  "{path} cannot keep running on {node} ({why}): it restarts there; this does not count as a restart",
	"uprooted.waits":  "{path} cannot keep running on {node} ({why}): it waits for its node; this does not count as a restart",
	"node.undrained":  "node {0} accepts children again (asked by {1})",
	"lease-over":      "its lease has expired",
	"pause.over":      "the pause has expired",

	// Pauses and resets.
	"ended-on":       "{path} exited on {node} ({why})",
	"ended.paused":   "{path} exited while it was paused",
	"awaits-resume":  "{0}; {1}: it waits until it is resumed; this does not count as a restart",
	"postponed":      "{path} should start ({because}); {0}: it waits until it is resumed",
	"keeps.paused":   "{path} changed; {0}: it keeps the previous revision until it is resumed",
	"changed.paused": "{path} changed while it was paused: it restarts with the new revision",
	"resumes":        "{path} is resumed after {0} (asked by {why})[, but {1} still][; still paused: {2}]",
	"resumes.node":   "{path} continues: node {cause} is resumed (by {why})",
	"reset.tree":     "all restart counts in {path} are reset ({because})[; {1}][; {2}]",

	// Updates, rollbacks and pools.
	"changed":        "{path} changed: it restarts with the new revision",
	"wanted":         "{path} should run again: it restarts once it has stopped ({because})",
	"back":           "{path} rolls back to the previous revision",
	"back.uncharged": "{why}: it rolls back to the previous revision; this does not count as a restart",
	"turn":           "{path} changed: it restarts with the new revision ({0} of {1})",
	"turn.back":      "{path} rolls back to the previous revision ({0} of {1})",
	"updates":        "{path} begins a rolling update (children to update: {0})",
	"updated":        "{path} is updated: {0} of {1} children have the new revision",
	"update-resumes": "the update of {path} continues ({because})",
	"halted.stuck":   "{0}, and it cannot be rolled back: {1}",
	"reverts":        "{path} rolls back to the previous revision: {0}",
	"reverted":       "{path} is rolled back to the previous revision: {why}",
	"spoilt":         "{0} failed with the new revision ({1})",
	"spoilt.ended":   "it had exited",
	"scaled":         "{path} is scaled from {0} to {1} ({because})",
	"new-spec":       "new revision by {0}",

	// Commands that are refused.
	"kind.instances":   "refused: {0} cannot change between a single worker and a worker with instances; give it a new id",
	"kind.supervisor":  "refused: {0} cannot change between a worker with instances and a supervisor; give it a new id",
	"kind.worker":      "refused: {0} cannot change between a worker and a supervisor; give it a new id",
	"leaving":          "refused: {0} is being removed from the tree",
	"move.none":        "refused: nothing to move: {0} is already on that node, or is not running",
	"paused.above":     "refused: {0}; resume that instead",
	"scale.no-pool":    "refused: {0} is not a pool; to change the number of replicas, edit the tree file and apply it",
	"scale.size":       "refused: the pool {0} can have 0 to {1} instances (its max), not {2}",
	"update.halted":    "refused: the update of {0} is already halted",
	"update.reverting": "refused: {0} is already being rolled back; apply a tree file to change it",
	"update.tree":      "refused: an update covers a whole tree; name the tree {0} instead",
	"tree.circle":      "refused: these trees wait for each other, so none of them could start: {0}",
	"node.many":        "refused: the cluster has reached its limit of {0} nodes",
	"cluster.trees":    "refused: the cluster has reached its limit of {0} trees",

	// Circuit breakers of nodes.
	"circuit.half-open": "node {0}: circuit half-open: at most {1} children at once are placed there as a trial",

	// More reasons why a spec is invalid.
	"spec.after.path":          "cannot use tree {0}: after: {1q} is not a valid path: {2}",
	"spec.each_node":           "cannot use {0}: move_after, move_on and spread have no effect with each_node, whose instances never move or share a node",
	"spec.exits.exit":          "{0} has {1q}, which is neither an exit code from 0 to 255 nor the full name of a signal that terminates a process",
	"spec.kind.children":       "cannot use {0}: it has children but is not a supervisor",
	"spec.max_restarts.shared": "cannot use {0}: it has its own max_restarts, but shares the restart limit of {1} (scope: supervisor)",
	"spec.significant.never":   "cannot use {0}: it is significant, but auto_shutdown of {1} is never; set it to any or all",
}
