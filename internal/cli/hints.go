package cli

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
)

// hint tells people who type a command of another tool what to use instead.
type hint struct {
	// typed lists command lines, without the name of the program, separated by commas. Each ends with
	// the word that is refused or, if that word is an unknown command, may have one more word.
	typed  string
	advice string
}

var hints = []hint{
	{"deploy, up, create, update, submit, install, enable, job run, stack deploy, service create, service update",
		"To deploy or update programs, describe them in a tree file and run `selfware-node apply FILE`."},
	{"ps, ls, list, get, pods, trees, services, service, jobs, job, list-units",
		"`selfware-node tree` lists the programs, `selfware-node nodes` lists the nodes, and `selfware-node status` shows an overview."},
	{"node ls, node list, node status, get nodes, get node, members, server members, machines list, machines ls",
		"To list the nodes, run `selfware-node nodes`."},
	{"node, cluster, swarm",
		"The commands for nodes have no prefix: nodes, init, join, drain, undrain, pause-node, resume-node, upgrade and leave."},
	{"describe, inspect, show, info",
		"`selfware-node why PATH` shows the state and history of a program. `selfware-node tree TREE --file` prints its tree file."},
	{"edit, patch, set, cat, config",
		"Save the tree file with `selfware-node tree TREE --file`, edit it, and run `selfware-node apply FILE`."},
	{"rollback, undo, revert, history, rollout undo, rollout rollback, rollout list, rollout ls",
		"`selfware-node rollout revert TREE` rolls back the last update. To go further back, find the revision with `selfware-node rollout history TREE`, then run `selfware-node rollout revert TREE --to N`."},
	{"rollout status, wait",
		"`selfware-node tree TREE` shows the progress of an update. `selfware-node apply FILE --wait` waits until it has finished."},
	{"promote, rollout promote, rollout continue",
		"`selfware-node rollout resume TREE` continues an update that waits after its canary, is paused or has halted."},
	{"rollout restart",
		"`selfware-node restart PATH --rolling` restarts the instances under PATH one at a time."},
	{"backup, snapshot, save, dump, raft backup, raft save, raft snapshot create",
		"To back up the cluster state, run `selfware-node raft snapshot save FILE`.\n" +
			"To back up the volumes of a child that has the key `backup`, run `selfware-node run-job PATH/backup`."},
	{"restore, snapshot restore, raft restore, volume restore, backup restore",
		"To restore the cluster state, run `selfware-node raft snapshot restore FILE`.\n" +
			"To restore the data of a volume, run `selfware-node volumes restore VOLUME`."},
	{"cordon, taint, node drain, maintenance",
		"`selfware-node drain NODE` moves all programs off a node. `selfware-node pause-node NODE` leaves them running and starts nothing there:\n" +
			"a program that crashes on a paused node stays down until `selfware-node resume-node NODE`."},
	{"uncordon",
		"Run `selfware-node undrain NODE` after a drain, or `selfware-node resume-node NODE` after a pause."},
	{"node rm, node remove, node leave",
		"To remove a node from the cluster, run `selfware-node leave NODE`."},
	{"label, labels, node update",
		"No command changes labels. Set them with --label for init or join, or stop the node and edit node.json in its data dir."},
	{"shell, sh, ssh, attach", "To open a shell with the user, folder and variables of a program, run `selfware-node exec PATH -- sh`."},
	{"exec --it, exec -i, exec --interactive",
		"Leave this flag out. exec always passes on standard input, and gives the command a terminal if you run it in one."},
	{"cp, push, pull, build",
		"`selfware-node apply compose.yaml` builds the images of a Compose project. To copy a program to the nodes, name its folder in the key `files`, then run `selfware-node apply FILE`."},
	{"down, rm, remove, destroy, purge, undeploy, uninstall",
		"`selfware-node delete TREE` stops a tree and removes it. `selfware-node stop PATH` only stops programs."},
	{"kill, signal, disable",
		"`selfware-node stop PATH` stops a program, `selfware-node restart PATH` restarts it, and `selfware-node reload PATH` makes it read its configuration."},
	{"log, tail, journal, journalctl",
		"`selfware-node logs PATH` prints the output of programs. A node's own log goes to its standard error, which systemd keeps in the journal."},
	{"daemon-reload, reread",
		"After you change a tree file, run `selfware-node apply FILE`."},
	{"reset-failed",
		"`selfware-node start PATH` starts a failed program, and `selfware-node reset PATH` clears its restart count."},
	{"is-active, is-failed, health",
		"`selfware-node status --check` exits with code 1 if the cluster has a problem."},
	{"diff, apply --dry-run", "To see what would change, run `selfware-node plan FILE`."},
	{"check, lint, verify", "`selfware-node validate FILE` checks a tree file, and `selfware-node doctor` checks the machines."},
	{"port-forward, proxy, tunnel", "To reach a program's port from this machine, run `selfware-node forward PATH`."},
	{"stats, monit, watch", "To watch the cluster live, run `selfware-node top`."},
	{"ui, web", "To open the web interface, run `selfware-node dashboard`."},
	{"secrets, get secrets", "To list the secrets, run `selfware-node secret list`."},
	{"secret create, secret add, secret put, secret update", "To create or change a secret, run `selfware-node secret set SECRET`."},
	{"secret rm, secret delete", "To remove a secret, run `selfware-node secret remove SECRET`."},
	{"secret get, secret show, secret inspect",
		"`selfware-node secret list` shows only the names. To read the variables of a program, run `selfware-node exec PATH -- printenv`."},
	{"volume, pv, pvc, get pv, get pvc, volumes inspect", "To list the volumes, run `selfware-node volumes`."},
	{"volume create, volumes create, volumes add",
		"A volume is created when a child with `volumes:` in its tree file first starts. To bring data, run `selfware-node volumes import VOLUME FILE`."},
	{"volume rm, volume prune, volumes rm, volumes delete, volumes prune", "To delete a volume and its data, run `selfware-node volumes remove VOLUME`."},
	{"export, volumes backup, volumes save",
		"If the child has the key `backup`, `selfware-node run-job PATH/backup` makes a backup now. `selfware-node volumes export VOLUME FILE` saves an archive."},
	{"volumes move, volumes migrate", "A volume moves with its child: run `selfware-node move PATH --to NODE`."},
	{"users, acl", "To see who has access, run `selfware-node access list`."},
	{"access create, access grant", "To give access, run `selfware-node access add NAME --role ROLE`."},
	{"access renew", "To replace a token, repeat its `selfware-node access add NAME --role ROLE` with all the same flags."},
	{"access rm, access delete, access revoke", "To revoke access, run `selfware-node access remove NAME`."},
	{"raft list-peers, raft list, raft ls, raft status", "To list the voters and the leader, run `selfware-node raft peers`."},
	{"logs --previous, logs -p", "To see the output of the run before the latest one, run `selfware-node logs PATH --run=-2`."},
	{"logs --tail", "To print only the last lines, run `selfware-node logs PATH -n 20`."},
	{"scale --replicas", "Give the number as an argument: `selfware-node scale PATH SIZE`."},
	{"man, docs, keys", "`selfware-node schema` describes each key of a tree file. So does the man page selfware-tree(5), which the packages install."},
	{"get events", "To list recent events, run `selfware-node events`."},
}

// findHint returns the advice for a refused word, or "" if there is none. path has the commands before
// the word, and rest has the words after it. Advice that also fits the next word is preferred.
func findHint(path []string, word string, rest []string) string {
	typed := strings.Join(append(slices.Clone(path), word), " ")
	candidates := []string{typed}
	if len(rest) > 0 {
		candidates = []string{typed + " " + rest[0], typed}
	}
	for _, candidate := range candidates {
		for _, h := range hints {
			if slices.Contains(strings.Split(h.typed, ", "), candidate) {
				return h.advice
			}
		}
	}
	return ""
}

// suggestName returns "; did you mean NAME?" if word looks like a misspelling of one of the names, and
// otherwise "". It allows one typing error, or two in a long word.
func suggestName(word string, names []string) string {
	allowed := 1
	switch letters := len(strings.TrimLeft(word, "-")); {
	case letters < 3:
		return ""
	case letters >= 8:
		allowed = 2
	}
	best, least := "", allowed+1
	for _, name := range names {
		distance := textutil.EditDistance(word, name)
		if distance < least {
			best, least = name, distance
		}
	}
	if best == "" {
		return ""
	}
	return "; did you mean " + best + "?"
}
