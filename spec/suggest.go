package spec

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
)

// synonyms maps keys and values of other tools to ours.
var synonyms = map[string]string{
	"command": "run", "cmd": "run", "exec": "run", "start": "run", "program": "run",
	"environment": "env", "cwd": "dir", "workdir": "dir", "working_dir": "dir", "working_directory": "dir", "directory": "dir",
	"restart": "restart_type", "intensity": "max_restarts", "period": "max_seconds", "window": "max_seconds",
	"SuccessExitStatus": "finish_on", "exitcodes": "finish_on", "RestartPreventExitStatus": "never_restart_on",
	"labels": "needs", "constraints": "needs", "signal": "stop_signal", "stop_timeout": "grace", "stop_grace_period": "grace",
	"healthcheck": "liveness", "health": "liveness", "livenessProbe": "liveness", "liveness_probe": "liveness", "check_restart": "liveness",
	"ready": "readiness", "readinessProbe": "readiness", "readiness_probe": "readiness", "startupProbe": "probe", "startup_probe": "probe",
	"retries": "failure_threshold", "httpGet": "http", "tcpSocket": "tcp", "periodSeconds": "interval", "timeoutSeconds": "timeout", "mem": "memory", "cpus": "cpu", "workers": "children", "services": "children",
	"resources": "limits", "mem_limit": "limits", "pids": "processes", "pids_limit": "processes", "tasks": "processes", "TasksMax": "processes",
	"MemoryMax": "memory", "memory_max": "memory", "CPUQuota": "cpu", "cpu_shares": "cpu_weight", "PassEnvironment": "env_inherit", "EnvironmentFile": "env_file",
	"domain": "url", "domains": "url", "host": "url", "hostname": "url", "server_name": "url", "redirect": "redirect_from",
	"repository": "to", "repo": "to", "destination": "to", "retention": "keep", "keep_within": "keep", "cron": "schedule",
	"depends_on": "starts_after", "dependsOn": "starts_after", "dependencies": "starts_after", "requires": "starts_after",
	"Requires": "starts_after", "After": "starts_after", "wait_for": "starts_after",
	"backoff_strategy": "backoff", "restart_delay": "backoff", "RestartSec": "backoff", "restart_strategy": "strategy",
	"max_retries": "max_restarts", "max_attempts": "max_restarts", "startretries": "max_restarts", "StartLimitBurst": "max_restarts",
	"StartLimitIntervalSec": "max_seconds", "autorestart": "restart_type", "Restart": "restart_type", "startsecs": "min_uptime",
	"instances": "replicas", "numprocs": "replicas", "count": "replicas", "scale": "replicas",
	"args": "run", "script": "run", "ExecStart": "run", "Environment": "env", "WorkingDirectory": "dir",
	"pre_start": "before_start", "post_start": "after_start", "pre_stop": "before_stop", "post_stop": "after_stop",
	"ExecStartPre": "before_start", "ExecStartPost": "after_start", "ExecStop": "before_stop", "ExecStopPost": "after_stop", "ExecReload": "reload",
	"shutdown": "grace", "shutdown_timeout": "grace", "kill_timeout": "grace", "stopwaitsecs": "grace", "TimeoutStopSec": "grace",
	"health_check": "liveness", "nodeSelector": "needs", "anti_affinity": "apart_from", "logging": "log", "extra_hosts": "hosts",
	"stop": "give_up", "give_up": "stop", "always": "permanent", "on-failure": "transient", "on_failure": "transient", "never": "temporary",
}

// maxCandidates limits the time that one suggestion takes.
const maxCandidates = 1000

// closestWord returns the candidate closest to word, or "" if more than a third of the letters would
// have to change.
func closestWord(word string, candidates []string) string {
	best, least := "", max(1, len(word)/3)+1
	if len(word) < 3 || len(word) > 40 {
		return ""
	}
	for _, c := range candidates[:min(len(candidates), maxCandidates)] {
		if len(c) >= len(word)+least {
			continue
		}
		if d := textutil.EditDistance(strings.ToLower(word), strings.ToLower(c)); d < least {
			best, least = c, d
		}
	}
	return best
}

// didYouMean returns a hint that suggests the closest candidate, or "" if no candidate is close.
func didYouMean(word string, candidates []string) string {
	n := closestWord(word, candidates)
	if meant := synonyms[word]; slices.Contains(candidates, meant) {
		n = meant
	}
	if n != "" {
		return fmt.Sprintf("did you mean %q?", n)
	}
	return ""
}
