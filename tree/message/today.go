package message

// Today has the current wording of the messages that First words differently, and the wording of all
// newer messages.
var Today = Catalog{
	"level": "the cluster is at level {0} now[ (by {1})]: builds that know only a lower one cannot join it any more",

	"cluster.restored": "the state of cluster {0} was restored here",
	"state.restored":   "a saved state was restored (by {0})",

	// Of decisions about children.
	"alone":           "{path} was restarted {0} by {node}, which was disconnected from the leader[ (last because of {why})][; {1}]; budget {after} used",
	"alone.over":      "that run is over",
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
	"keeps":           "{path} changed: it keeps its former spec until the update of {0} reaches it ({1} at a time)",
	"keeps.new":       "{path} is to go back: it keeps its new spec until the update of {0} reaches it ({1} at a time)",
	"spoilt.secrets":  "{0} failed with the new value of a secret ({1})",
	"changed.secrets": "{path} restarts: a secret of it has a new value",
	"turn.secrets":    "{path} restarts: a secret of it has a new value ({0} of {1})",
	"updates.secrets": "{path} has secrets with new values: it restarts child by child, {0} of them",
	"updated.secrets": "{path} has its new secrets: {0} of {1} children have restarted",
	"keeps.secrets":   "a secret of {path} has a new value: it runs on with the former one until the update of {0} reaches it ({1} at a time)",
	"secrets.gone":    "former values of secrets are not kept; set another one: selfware-node secret set NAME",
	"reset":           "the restarts charged to {path} are forgotten ({because})[, with those of its siblings, since all children of {0} share a budget]; {before} were used[; {1}][; {2}]",

	// Of children that a node cannot start.
	"unfit":         "{path} cannot start on {node} ({why}): it goes to another node, uncharged",
	"unfit.waits":   "{path} cannot start on {node} ({why}): it waits there, uncharged",
	"unfit.nowhere": "{0}; {1}",
	"lacks.others":  "no other node can start it[ ({0})]",

	// Of children with several processes.
	"finished.left":   "{path} ended before its other processes ({why}); {0} children are not restarted after exit code 0",
	"watchdog.silent": "{path} restarts without WATCHDOG_PID, uncharged: it has sent no heartbeat, and seems to be a wrapper",

	// Of children on a machine that is out of memory.
	"oom.uncharged": "this one is not charged",

	// Of children that cannot be kept running, and have a rule for that.
	"exhausted":         "{path} {ended}[ on {node}] ({why})[ and {0}]: it stays down (on_exhausted: give_up)",
	"exhausted.budget":  "its budget is spent ({before})",
	"exhausted.retries": "on_exhausted: retry_after",

	// Of ports.
	"cluster.addresses": "the cluster would have more than {0} ports",
	"port.owned":        "{0} cannot have the port {1}: it belongs to {2}",
	"spec.port":         "cannot use {0}: the settings of its port {1q} are out of range, or do not fit together",
	"spec.ports.many":   "cannot use {0}: a child has at most {1} ports, and uses at most {2}",
	"spec.ports.names":  "cannot use {0}: ports and uses need names that give different variables, and uses the paths of children",

	// Of hooks and watched files.
	"changed.files":    "{path} restarts, uncharged: {why}",
	"spec.hook":        "cannot use {0}: a hook has at most {1} commands, none of them empty or with a negative timeout",
	"spec.reload":      "cannot use {0}: reload needs either a signal or a command",
	"spec.watch_files": "cannot use {0}: watch_files has at most {1} entries",
	"spec.update.how":  "cannot use {0}: update.how is restart or reload, not {1q}",

	// Of jobs.
	"job.scheduled":   "{path} is scheduled: {0}",
	"job.starts":      "run {0} of {path} starts ({because})",
	"job.queued":      "run {0} of {path} ({because}) starts when the one before it has ended",
	"job.skips":       "{path} skips the run that was {why}: {0}",
	"job.succeeded":   "run {0} of {path} succeeded on {node} ({why})",
	"job.failed":      "run {0} of {path} failed on {node} ({why})",
	"job.repeats":     "run {0} of {path} failed on {node} ({why}): repeat {1} of {2} follows[ in {delay}]",
	"job.restarts":    "run {0} of {path} is stopped and repeated: {1}",
	"job.stops":       "run {0} of {path} is stopped: {1}",
	"job.drained":     "run {0} of {path} stays on {node} until it ends ({why})",
	"job.due":         "due at {0} UTC",
	"job.late":        "{0}; missed: run_once",
	"job.missed":      "it could not start in time (missed: skip)",
	"job.overlap":     "run {0} has not ended (overlap: skip)",
	"job.full":        "{0} runs are in its queue, the limit",
	"job.replaced":    "replaced by run {0}",
	"job.timeout":     "timeout after {0}",
	"job.lost":        "lost with its node: {0}",
	"job.group":       "its group restarts because of {0}",
	"job.stopped":     "the job was stopped",
	"job.changed":     "the job has changed since the arguments were given",
	"job.restored":    "the state of the cluster was restored",
	"job.none":        "refused: {0} is not a job; that is a worker with a schedule, such as `schedule: manual`",
	"job.off":         "refused: {0} is stopped; first: selfware-node start {0a}",
	"job.busy":        "refused: {0} cannot start another run now: {1}",
	"job.idle":        "refused: the job {0} is not running; to run it now: selfware-node run-job {0a}",
	"job.move":        "refused: {0} is a job, and a run stays where it began; `needs` and `nodes` in its file say where the next one goes",
	"job.args":        "refused: the arguments of a run can have {0} bytes at most, and no NUL character",
	"job.args.func":   "refused: {0} runs a function, which takes no arguments",
	"spec.job":        "cannot use {0}: the job has no valid {1}",
	"spec.job.worker": "cannot use {0}: only a single worker that is not significant can have a schedule",

	// Of children that get another form.
	"turns":           "{path} restarts as {0} ({because})",
	"form.instances":  "{0} instances",
	"form.supervisor": "a supervisor",
	"form.worker":     "one worker",

	"circuit.unhealthy": "node {0}: circuit opened: no child is placed there until the node is healthy again",

	"stopping":       "the node stops",
	"node.stops":     "node {0} stops: each child there starts on another node as soon as it has ended",
	"move.stopping":  "refused: node {0} stops",
	"node.forgotten": "node {0} is taken off the lists (asked by {1})",
	"forget.member":  "refused: node {0} is {1}; it must leave first: selfware-node leave {0a}",

	// Of access, keys and secrets.
	"access.closed":     "the API is closed to other machines now (by {0}): requests from there need a credential",
	"access.granted":    "{0} has the role {1} now[ for tree {2}] (by {3})",
	"access.accepted":   "{0} has logged in for the first time",
	"access.removed":    "{0} has no access any more (by {1})",
	"access.unknown":    "refused: nobody called {0q} has access",
	"access.bad":        "refused: {0}",
	"access.many":       "refused: {0} people and programs have access, the limit; remove some: selfware-node access remove NAME",
	"access.invitation": "refused: this invitation does not hold any more: it lasts an hour, and can be used once",
	"keys.new":          "all keys of the cluster are new (by {0})",
	"keys.lock":         "the keys of the cluster are locked: no disk opens them (by {0})",
	"keys.lock.off":     "the lock is off: each node opens the keys of the cluster with its data dir (by {0})",
	"keys.recovery":     "the cluster has a new recovery code (by {0})",
	"notify.set":        "problems are posted to a new receiver, in the format {0} (by {1})",
	"notify.off":        "problems are no longer posted (by {0})",
	"secret.set":        "secret {0} has a new value (by {1})",
	"secret.removed":    "secret {0} is removed (by {1})",
	"secret.unknown":    "refused: there is no secret {0q}",
	"secret.missing":    "refused: {0} needs the secret {1}, and there is none; set it first: selfware-node secret set {1a}",
	"secret.used":       "refused: the secret {0} is used by {1}[ and {2} more]; change the tree file first",
	"secret.many":       "refused: at most {0} secrets are possible, of 64 KiB each and {1} MiB together",

	// Of worker nodes.
	"worker.token":    "there is a new token for worker nodes (by {0})",
	"worker.enrolled": "node {0} is enrolled as a worker node",
	"worker.open":     "refused: the API is open, so a worker node could do everything; close it first: selfware-node secure",
	"worker.tokens":   "refused: {0} tokens for worker nodes are valid, the limit; end them all: selfware-node rotate",
	"worker.ended":    "refused: this token for worker nodes has ended, or was used",
	"worker.name":     "refused: the name {0} belongs to another kind of node; give another --name, or remove that one: selfware-node leave {0a}",
	"worker.replaced": "another node has taken the place of this worker node",

	// Refusals.
	"update.none.revert": "refused: no update of {0} is under way; to go back to an older file: selfware-node rollout revert --to VERSION {0a}",
	"update.secrets":     "refused: only secrets of {0} have changed, and former values are not kept; set another one: selfware-node secret set NAME",
	"version.unknown":    "refused: version {0} of {1} is not kept; it has version {2}[, and before that {3}]",
	"level.needs":        "refused: {0} needs level {1}, and the cluster is at level {2}",
	"node.copy":          "refused: another start of node {0} was accepted, at {1}; was its data dir copied?",
	"asks.each":          "refused: {0} asks to be moved, but it is the instance that belongs to its node",
	"asks.word":          "refused: {0} asks for {1q}; a running child can only ask to be moved",
	"move.each":          "refused: {0} has one instance for each node, and none of them can move",
	"paused.form":        "refused: {0} would have to stop to become something else, and {1}; first: {2}",
	"reset.still":        "a reset starts nothing, {0} is {1}: selfware-node start {0a}",
	"move.paused":        "refused: node {0} is paused; first: selfware-node resume-node {0a}",
	"paused.start":       "refused: {0}, and nothing starts there; first: {1}",
	"tree.twice":         "refused: tree {0} is there twice",

	// What makes a spec unusable.
	"spec.secret.name":         "{0q} is no name of a secret: write the name of its tree, a slash and an id, such as shop/db",
	"spec.secret.file":         "cannot use {0}: {1q} cannot be the name of a file",
	"spec.secret.tree":         "cannot use {0}: {1q} is no secret of this tree: its name must begin with {2}/",
	"spec.secret.signal":       "cannot use {0}: on_secret has no effect without secrets",
	"spec.after.self":          "cannot use tree {0}: after: {1q} is in the tree itself",
	"spec.after.twice":         "cannot use tree {0}: after: {1q} is listed twice",
	"spec.exits.twice":         "{0} is listed twice: in {1} and in {2}",
	"spec.id.twice":            "cannot use {0}: the id {1q} is used twice",
	"spec.instances.two":       "cannot use {0}: only one of replicas, each_node and pool is possible",
	"spec.exhausted.temporary": "cannot use {0}: a temporary child is never restarted, so on_exhausted has no effect",
	"spec.retry_after":         "cannot use {0}: retry_after must not be negative",
	"spec.significant.many":    "cannot use {0}: it has instances, so it cannot be significant",
}
