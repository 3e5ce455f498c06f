package importer

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
)

// This file has the table that says how each key of Compose is handled. docs/reference/compose-keys.md is made from it.
//
// A key that isolates something, selects data or runs something is honoured. If it cannot be, it is refused. Only a key whose loss
// changes no result may get a warning, or nothing.

// outcome is how a key is handled.
type outcome int

const (
	// refused is an error that ignore accepts. It is the outcome of a key without a rule.
	refused outcome = iota
	// honoured keys are converted. A value that the conversion cannot use is refused.
	honoured
	// warned keys get a warning.
	warned
	// unneeded keys matter only to Docker's tools, or ask for what happens anyway.
	unneeded
)

// keyRule is a row of the table. The rule with the longest path applies to a key and to the keys inside it. If that path has
// several rules, the first whose condition holds applies.
type keyRule struct {
	paths   string // separated by spaces
	when    condition
	outcome outcome
	// why ends the message of a key that is not honoured. For the others, it is only in the reference.
	why string
}

// condition restricts a rule to some values. The zero value holds for all.
type condition struct {
	text  string // for the reference
	holds func(*compose.Value) bool
}

// isOneOf returns the condition that each text in a value is one of some words, which are separated by spaces.
func isOneOf(words string) condition {
	quoted := mapStrings(strings.Fields(words), func(word string) string { return "`" + word + "`" })
	return condition{strings.Join(quoted, ", "), hasOnlyTexts(strings.ReplaceAll(words, " ", "|"))}
}

var (
	always  = condition{}
	isTrue  = condition{"`true`", hasOnlyTexts(truePattern)}
	isFalse = condition{"`false`", hasOnlyTexts(falsePattern)}
)

const (
	asAnyway           = "that is what happens anyway"
	onlyForDocker      = "it matters only to Docker's tools"
	noSuchSetting      = "a container has no such setting"
	noSuchMountSetting = "a mount has no such setting"
	nodeSetsUpNetwork  = "the node sets up the network of a container by itself; reach services by their names"
	noSuchLimit        = "the key limits has no equivalent"
	noModels           = "nodes run no models; add a service that serves the model"
	useMigration       = "make it a service, and wait for that with " + compose.ConditionCompleted + " in depends_on"
	noDockerAPI        = "Docker does not run the containers, so its API knows nothing about them; " +
		"configure the service with the names of the other services instead, or remove it"
	runOnMachine = "; run this program without an image, in a tree file of its own, or keep it in Docker"
)

var projectKeyRules = []keyRule{
	{"name services include", always, honoured, ""},
	{"jobs", always, honoured, "each becomes a [job](compose.md#jobs)"},
	{"version", always, unneeded, onlyForDocker},
	{"models", always, warned, noModels},

	{"volumes", always, honoured, "see [Code and data](compose.md#code-and-data)"},
	{"volumes.name volumes.external", always, honoured, "see [Names of volumes](compose.md#names-of-volumes)"},
	{"volumes.driver volumes.driver_opts", always, honoured, "only `local`, and options that bind a folder"},
	{"configs", always, honoured, "only with `file`"},
	{"secrets", always, honoured, "see [Values and secrets](compose.md#values-and-secrets)"},
	{"configs.template_driver secrets.template_driver", always, refused, "templates are not filled in; supply the final content"},
	{"secrets.driver secrets.driver_opts", always, refused, "the cluster stores its own secrets; use `selfware-node secret set NAME`"},
	{"volumes.labels configs.labels secrets.labels networks.labels networks.attachable", always, unneeded, onlyForDocker},

	{"networks", always, honoured, ""},
	{"networks.external networks.enable_ipv6", isFalse, unneeded, asAnyway},
	{"networks.enable_ipv4", isTrue, unneeded, asAnyway},
	{"networks.driver", isOneOf("bridge overlay default"), unneeded, asAnyway},
	{"networks.ipam", isOneOf("default"), unneeded, asAnyway},
	{"networks.driver_opts", condition{"`enable_icc`, `host_binding_ipv4`", hasOnlyKeys("*.enable_icc *.host_binding_ipv4")}, honoured, ""}, // see composeroute
	{"networks.external", always, warned, "the services join no network of Docker; to reach a service of another project, add it to the key hosts"},
	{"networks.driver networks.driver_opts networks.enable_ipv4 networks.enable_ipv6 networks.ipam", always, warned, nodeSetsUpNetwork},
}

var serviceKeyRules = []keyRule{
	// What runs.
	{"image build pull_policy command entrypoint working_dir user umask init extends profiles", always, honoured, ""},
	{"environment env_file", always, honoured, "a name without a value here and in the caller's environment removes the variable"},
	{"stop_signal stop_grace_period restart scale depends_on", always, honoured, ""},
	{"healthcheck", always, honoured, "0 stands for the default"},
	{"triggers", always, honoured, "only in a [job](compose.md#jobs)"},
	{"triggers.manual", isTrue, unneeded, asAnyway},
	{"triggers.manual", always, warned, "`selfware-node run-job` can still start the job"},
	{"depends_on.restart", isFalse, unneeded, asAnyway},
	{"depends_on.restart", always, warned, "a service does not restart with its dependency, so it must reconnect"},
	{"depends_on.required", isTrue, unneeded, asAnyway},
	{"depends_on.required", always, warned, "a service waits for each deployed dependency, even if that fails"},
	{"platform", condition{"`linux/…`", hasOnlyTexts("linux(/.*)?")}, unneeded, "each node runs the image for its own architecture"},
	{"runtime", isOneOf("runc crun"), unneeded, asAnyway},
	{"platform runtime", always, refused, "nodes run only Linux images, with runc or crun; keep this service in Docker"},
	{"pull_refresh_after", always, warned, "there is no interval; with `pull_policy: always` or `refresh`, each deploy of the project looks for a newer image"},
	{"tty stdin_open", isFalse, unneeded, asAnyway},
	{"tty", always, warned, "a program has no terminal, so it may buffer its output"},
	{"stdin_open", always, warned, "a program has no input"},
	{"provider", always, refused, "nodes run no providers; create the resource yourself, and give its address to the services"},
	{"models", always, refused, noModels},
	{"annotations attach develop label_file labels deploy.labels", always, unneeded, "only the [routes of proxies](import.md#routes-of-proxies) are read"},

	// Hooks.
	{"pre_start.command pre_start.entrypoint", always, honoured, "the command follows the entry point"},
	{"post_start.command pre_stop.command", always, honoured, ""},
	{"pre_start.per_replica", isTrue, unneeded, asAnyway},
	{"pre_start.per_replica", always, warned, "a step runs before each start of each replica; to run it once, " + useMigration},
	{"pre_start.privileged post_start.privileged pre_stop.privileged", isFalse, unneeded, asAnyway},
	{"pre_start", always, refused, "a step runs with the image and the settings of its service; to give it its own, " + useMigration},
	{"post_start pre_stop", always, refused, "a hook runs with the user, folder and environment of its child"},

	// Files.
	{"volumes volumes_from configs secrets read_only", always, honoured, ""},
	{"tmpfs volumes.tmpfs", always, honoured, "in memory, with `size`, `mode`, `uid`, `gid`, `exec` and `ro`"},
	{"volumes.consistency volumes.bind.selinux volumes.volume.labels", always, unneeded, onlyForDocker},
	{"volumes.bind.propagation", isOneOf("private rprivate"), unneeded, asAnyway},
	{"volumes.bind.recursive", isOneOf("enabled"), unneeded, asAnyway},
	{"volumes.bind.propagation volumes.bind.recursive volumes.image", always, refused, noSuchMountSetting},
	{"volume_driver", isOneOf("local"), unneeded, asAnyway},
	{"volume_driver", always, refused, "a volume is a folder on one node"},
	{"configs.mode", condition{"`0444`", hasOnlyTexts("0?o?444|292")}, unneeded, asAnyway},
	{"configs.mode", always, refused, "a config is a read-only file that every user can read; to set its mode, make it a secret"},
	{"configs.uid configs.gid", always, warned, "a config is a read-only file that every user can read; to set its owner, make it a secret"},
	{"shm_size", always, unneeded, "`/dev/shm` may use half of the node's memory"},

	// Isolation.
	{"cap_add cap_drop", always, honoured, "[some capabilities](images.md#isolation) have no effect, or are refused"},
	{"security_opt", condition{"`no-new-privileges`", hasOnlyTexts(noNewPrivileges + "([:=](true|false))?")}, honoured, ""},
	{"security_opt", condition{"`unconfined`, `label=disable` or a default profile", hasOnlyTexts(unconfinedOptions)}, warned,
		"every container has the same profiles for seccomp and AppArmor, and no SELinux label"},
	{"security_opt", always, refused, "every container has the same profiles for seccomp and AppArmor, and no SELinux label"},
	{"privileged use_api_socket", isFalse, unneeded, asAnyway},
	{"privileged userns_mode", always, refused, "a container has no privileges on its machine" + runOnMachine},
	{"use_api_socket", always, refused, noDockerAPI},
	{"devices device_cgroup_rules gpus deploy.resources.reservations.devices deploy.resources.reservations.generic_resources", always, refused,
		"a container gets no devices" + runOnMachine},
	{"ipc", isOneOf("private shareable"), unneeded, asAnyway},
	{"pid ipc uts", always, refused, "a container shares no namespace with its machine or with another container; if the service needs that, keep it in Docker"},
	{"cgroup", isOneOf("private"), unneeded, asAnyway},
	{"cgroup cgroup_parent", always, refused, "the node gives each container a cgroup of its own"},
	{"isolation", isOneOf("default"), unneeded, asAnyway},
	{"sysctls", condition{"`net.ipv4.ip_unprivileged_port_start=0`", opensAllPorts}, unneeded, asAnyway},
	{"isolation sysctls storage_opt", always, refused, noSuchSetting},
	{"group_add", always, refused, "the program has the groups of its user; add the user to the group in the image"},
	{"credential_spec", always, refused, useSecrets},

	// The network.
	{"ports expose container_name hostname links extra_hosts networks", always, honoured, ""},
	{"ports.app_protocol ports.mode ports.name", always, unneeded, onlyForDocker},
	{"network_mode", isOneOf("host bridge default none"), honoured, ""},
	{"network_mode", always, refused, "a container has a network of its own, or the network of its machine with network: host; " +
		"let it reach the other service by its name instead of localhost"},
	{"networks.use_service_name_alias", isTrue, unneeded, asAnyway},
	{"networks.use_service_name_alias", always, refused, "the services on a network always find each other by their names"},
	{"networks.driver_opts networks.interface_name networks.link_local_ips networks.mac_address networks.gw_priority networks.priority", always, warned,
		nodeSetsUpNetwork},
	{"external_links", always, refused, "add the name to hosts, with an address or with a child"},
	{"dns dns_search", always, refused, "the container uses the name servers of its node"},
	{"dns_opt", always, warned, "the container uses the name servers of its node"},
	{"domainname mac_address", always, warned, noSuchSetting},
	{"deploy.endpoint_mode", isOneOf("vip"), unneeded, asAnyway},
	{"deploy.endpoint_mode", always, warned, "the name of a service has one address for all its replicas"},

	// Limits and logs.
	{"mem_limit cpus cpu_shares pids_limit ulimits blkio_config.weight deploy.resources", always, honoured, ""},
	{"mem_reservation deploy.resources.reservations", always, honoured, "they only decide which node has room for the service"},
	{"cpu_quota cpu_period", always, refused, "write the quota divided by the period as cpus"},
	{"cpuset cpu_rt_period cpu_rt_runtime blkio_config", always, refused, noSuchLimit},
	{"cpu_count cpu_percent mem_swappiness memswap_limit oom_kill_disable oom_score_adj blkio_config.weight_device", always, warned, noSuchLimit},
	{"logging", always, honoured, ""},
	{"logging.driver", isOneOf("none syslog journald"), honoured, ""},
	{"logging.driver", isOneOf("json-file local"), unneeded, asAnyway},
	{"logging.driver", always, refused, nodeKeepsLog},
	{"logging.options", condition{"`max-size`, `max-file`, `compress`", hasOnlyKeys("max-size max-file compress")}, unneeded, "every node limits its logs"},
	{"logging.options", always, warned, nodeKeepsLog},

	// Swarm's deploy.
	{"deploy deploy.restart_policy", always, honoured, ""},
	{"deploy.mode", isOneOf("replicated global"), honoured, ""},
	{"deploy.mode", always, refused, "move the service to jobs, or " + useMigration},
	{"deploy.replicas", always, honoured, ""},
	{"deploy.placement.constraints", always, honoured, "`node.hostname == NAME` [pins](supervision.md#pinned-children) the service, and `node.labels.KEY == VALUE` becomes `needs`"},
	{"deploy.placement.max_replicas_per_node", isOneOf("1"), honoured, ""},
	{"deploy.placement.max_replicas_per_node deploy.placement.preferences", always, warned, "replicas are spread over the nodes; see needs, nodes and spread"},
	{"deploy.update_config", always, honoured, ""},
	{"deploy.update_config.failure_action", isOneOf("continue"), warned, "see update"},
	{"deploy.update_config.delay deploy.update_config.max_failure_ratio deploy.rollback_config", always, warned, "see update"},
	{"deploy.restart_policy.window", always, warned, "see restart_policy"},
}

const (
	noNewPrivileges = "no-new-privileges"
	// unconfinedOptions are the values of security_opt whose loss takes no protection away.
	unconfinedOptions = noNewPrivileges + "([:=](true|false))?|(seccomp|apparmor|systempaths)[:=]unconfined|label[:=]disable|seccomp[:=]builtin|apparmor[:=]docker-default"
)

// findKeyRule returns the rule for the value v of the key at path. isOwn is false if the rule belongs to a key around it.
func findKeyRule(rules []keyRule, path string, v *compose.Value) (rule keyRule, isOwn bool) {
	for at := path; at != ""; at = at[:max(strings.LastIndex(at, "."), 0)] {
		for _, r := range rules {
			if slices.Contains(strings.Fields(r.paths), at) && (r.when.holds == nil || at == path && r.when.holds(v)) {
				return r, at == path
			}
		}
	}
	return keyRule{why: unknownKey}, false
}

// hasOnlyTexts returns a function that reports whether each text in a value is empty or matches expr, ignoring case.
func hasOnlyTexts(expr string) func(*compose.Value) bool {
	return func(v *compose.Value) bool {
		for item := range v.All() {
			if item.Text != "" && !matchesRegexp("^(?i:"+expr+")$", item.Text) {
				return false
			}
		}
		return true
	}
}

// hasOnlyKeys returns a function that reports whether a value is a map in which each key matches one of the patterns.
func hasOnlyKeys(patterns string) func(*compose.Value) bool {
	isOther := func(item *compose.Value) bool { return !matchesKeyPatterns(item.Key, patterns) }
	return func(v *compose.Value) bool { return v.IsMap && !slices.ContainsFunc(v.Items, isOther) }
}

func opensAllPorts(sysctls *compose.Value) bool {
	return hasOnlyKeys("net.ipv4.ip_unprivileged_port_start")(sysctls) && hasOnlyTexts("0")(sysctls)
}

// applyKeyRules notes the settings of a service with an image that the conversion has not taken.
func (s *composeService) applyKeyRules(sec *section) {
	var notNeeded []string
	for _, from := range sec.takeMatchingKeys("*") {
		isExtension := strings.HasPrefix(from.Key, "x-") || strings.Contains(from.Key, ".x-")
		switch rule, _ := findKeyRule(serviceKeyRules, from.Key, from.origin); {
		case isExtension || from.Text == "" && len(from.Items) == 0:
		case !serviceSchema.hasKey(from.Key): // checkAllKeys has the message
			s.c.noteSkipped(from, unknownKey)
		case slices.Contains(flattenedKeys, from.Key):
			s.c.noteBadValue(from, "it must be a map")
		case rule.outcome == refused:
			s.c.warnOfSkipped(from.Key, from, rule.why)
		case rule.outcome == warned:
			s.c.noteSkipped(from, rule.why)
		case rule.outcome == honoured && matchesKeyPatterns(from.Key, "deploy.* scale"):
			s.c.noteSkipped(from, "it has no effect with the other settings")
		default: // such as the interval of a disabled check
			notNeeded = append(notNeeded, from.Key)
		}
	}
	if len(notNeeded) > 0 {
		s.c.addRemark("Not needed here: %s.", strings.Join(notNeeded, ", "))
	}
}

// warnOfKey warns of a key without showing its value, which may come from an env file. It adds no comment to the tree file.
func (n *notes) warnOfKey(path string, v *compose.Value, why string) {
	n.addWarning("%s (%s): %s", textutil.Shorten(path, maxQuoted), formatPosition(v.File, v.Line), why)
}

// refuseKey is like warnOfKey, but apply makes it an error unless ignore has the key.
func (n *notes) refuseKey(path string, v *compose.Value, why string) {
	n.warnOfKey(path, v, why)
	n.markAsError(n.warnings[len(n.warnings)-1], path)
}
