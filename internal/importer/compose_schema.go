package importer

import (
	"slices"
	"strings"
)

// This file lists the keys of Compose. compose_keys.go says how each key is handled.

// keySchema describes a part of a Compose file. The path of a key leaves out lists and the names that the user chooses,
// as in networks.aliases.
type keySchema struct {
	// keysByPath has the keys that a map may have. A map that is not listed, such as environment, may have any key.
	keysByPath map[string]string
	// namedMaps has the paths of the maps whose keys the user chooses. keysByPath describes their values.
	namedMaps string
	// booleans has the paths of the keys that are true or false, and choices has the other keys with a fixed set of values.
	booleans string
	choices  map[string]choice
	rules    []keyRule
}

// hasKey reports whether the schema has the key at path.
func (s keySchema) hasKey(path string) bool {
	parent, key, isNested := strings.CutLast(path, ".")
	if !isNested {
		parent, key = "", path
	}
	return slices.Contains(strings.Fields(s.keysByPath[parent]), key)
}

// choice has the values of a key, separated by spaces. Those in more are regular expressions, and are not suggested.
type choice struct{ words, more string }

var projectSchema = keySchema{
	keysByPath: map[string]string{
		"": "configs include jobs models name networks secrets services version volumes",

		"configs":          "content environment external file labels name template_driver",
		"configs.external": "name",
		"include":          "env_file path project_directory",
		"models":           "context_size model name runtime_flags",
		"secrets":          "driver driver_opts environment external file labels name template_driver",
		"secrets.external": "name",
		"volumes":          "driver driver_opts external labels name",
		"volumes.external": "name",

		"networks": "attachable driver driver_opts enable_ipv4 enable_ipv6 external internal ipam labels name",

		"networks.external":    "name",
		"networks.ipam":        "config driver options",
		"networks.ipam.config": "aux_addresses gateway ip_range subnet",
	},
	namedMaps: "configs models networks secrets volumes",
	booleans: `configs.external secrets.external volumes.external networks.attachable networks.enable_ipv4
		networks.enable_ipv6 networks.external networks.internal`,
	rules: projectKeyRules,
}

const (
	// serviceKeys includes triggers, which only a job has, and volume_driver, which the current schema lacks.
	serviceKeys = `annotations attach blkio_config build cap_add cap_drop cgroup cgroup_parent command configs
		container_name cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset
		credential_spec depends_on deploy develop device_cgroup_rules devices dns dns_opt dns_search domainname
		entrypoint env_file environment expose extends external_links extra_hosts gpus group_add healthcheck hostname
		image init ipc isolation label_file labels links logging mac_address mem_limit mem_reservation mem_swappiness
		memswap_limit models network_mode networks oom_kill_disable oom_score_adj pid pids_limit platform ports
		post_start pre_start pre_stop privileged profiles provider pull_policy pull_refresh_after read_only restart
		runtime scale secrets security_opt shm_size stdin_open stop_grace_period stop_signal storage_opt sysctls tmpfs
		triggers tty ulimits umask use_api_socket user userns_mode uts volume_driver volumes volumes_from working_dir`
	buildKeys = `additional_contexts args cache_from cache_to context dockerfile dockerfile_inline entitlements
		extra_hosts isolation labels network no_cache no_cache_filter platforms privileged provenance pull sbom secrets
		shm_size ssh tags target ulimits`
	attachmentKeys = `aliases driver_opts gw_priority interface_name ipv4_address ipv6_address link_local_ips
		mac_address priority use_service_name_alias`
	blkioKeys  = "device_read_bps device_read_iops device_write_bps device_write_iops weight weight_device"
	deployKeys = "endpoint_mode labels mode placement replicas resources restart_policy rollback_config update_config"
	deviceKeys = "capabilities count device_ids driver options"
	grantKeys  = "gid mode source target uid"
	execKeys   = "command environment privileged user working_dir"
	updateKeys = "delay failure_action max_failure_ratio monitor order parallelism"
)

var serviceSchema = keySchema{
	keysByPath: map[string]string{
		"":                   serviceKeys,
		"build":              buildKeys,
		"build.secrets":      grantKeys,
		"build.ulimits":      "hard soft",
		"configs":            grantKeys,
		"credential_spec":    "config file registry",
		"depends_on":         "condition required restart",
		"develop":            "watch",
		"develop.watch":      "action exec ignore include initial_sync path target",
		"develop.watch.exec": execKeys,
		"devices":            "permissions source target",
		"env_file":           "format path required",
		"extends":            "file service",
		"gpus":               deviceKeys,
		"healthcheck":        "disable interval retries start_interval start_period test timeout",
		"logging":            "driver options",
		"models":             "endpoint_var model_var",
		"networks":           attachmentKeys,
		"ports":              "app_protocol host_ip mode name protocol published target",
		"post_start":         execKeys,
		"pre_start":          serviceKeys + " per_replica",
		"pre_stop":           execKeys,
		"provider":           "options type",
		"secrets":            grantKeys,
		"triggers":           "manual schedule",
		"triggers.schedule":  "concurrency cron missed_fires timezone",
		"ulimits":            "hard soft",
		"volumes":            "bind consistency image read_only source target tmpfs type volume",
		"volumes.bind":       "create_host_path propagation recursive selinux",
		"volumes.image":      "subpath",
		"volumes.tmpfs":      "mode size",
		"volumes.volume":     "labels nocopy subpath",

		"blkio_config":                   blkioKeys,
		"blkio_config.device_read_bps":   "path rate",
		"blkio_config.device_read_iops":  "path rate",
		"blkio_config.device_write_bps":  "path rate",
		"blkio_config.device_write_iops": "path rate",
		"blkio_config.weight_device":     "path weight",

		"deploy":                        deployKeys,
		"deploy.placement":              "constraints max_replicas_per_node preferences",
		"deploy.placement.preferences":  "spread",
		"deploy.resources":              "limits reservations",
		"deploy.resources.limits":       "cpus memory pids",
		"deploy.resources.reservations": "cpus devices generic_resources memory",
		"deploy.restart_policy":         "condition delay max_attempts window",
		"deploy.rollback_config":        updateKeys,
		"deploy.update_config":          updateKeys,

		"deploy.resources.reservations.devices":                                  deviceKeys,
		"deploy.resources.reservations.generic_resources":                        "discrete_resource_spec",
		"deploy.resources.reservations.generic_resources.discrete_resource_spec": "kind value",
	},
	namedMaps: "build.ulimits depends_on models networks ulimits",
	booleans: `attach init oom_kill_disable privileged read_only stdin_open tty use_api_socket depends_on.required
		depends_on.restart env_file.required healthcheck.disable networks.use_service_name_alias post_start.privileged
		pre_start.per_replica pre_start.privileged pre_stop.privileged triggers.manual volumes.read_only
		volumes.bind.create_host_path volumes.volume.nocopy`,
	choices: map[string]choice{
		"restart":                {"always unless-stopped on-failure no", `on-failure:\d+ none false`},
		"pull_policy":            {"always missing never build daily weekly", `if_not_present refresh every_(\d+[wdhms])+`},
		"cgroup":                 {words: "host private"},
		"env_file.format":        {words: "raw"},
		"ports.mode":             {words: "host ingress"},
		"ports.protocol":         {"tcp udp", "(?i:tcp|udp|sctp)"},
		"volumes.type":           {words: "bind volume tmpfs image cluster npipe"},
		"volumes.bind.recursive": {words: "enabled disabled writable readonly"},
		"volumes.bind.selinux":   {words: "z Z"},

		"deploy.mode":                         {"replicated global", "replicated-job global-job"},
		"deploy.endpoint_mode":                {words: "vip dnsrr"},
		"deploy.restart_policy.condition":     {"any on-failure none", "always unless-stopped no"},
		"deploy.rollback_config.order":        {words: "start-first stop-first"},
		"deploy.update_config.order":          {words: "start-first stop-first"},
		"deploy.update_config.failure_action": {words: "rollback pause continue"},
		"triggers.schedule.concurrency":       {words: "forbid queue"},
		"triggers.schedule.missed_fires":      {words: "one skip"},
	},
	rules: serviceKeyRules,
}
