package importer

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/spec"
)

var pm2Reasons = []skipReason{
	{"env_*", "choose it with --env NAME"},
	{"exec_mode", "processes do not share a port as in pm2's cluster mode"},
	{"instance_var increment_var", "there is one instance, or the variable has no number"},
	{"watch watch_* ignore_watch", "name the files in watch_files"},
	{"cron cron_restart", "add a job that runs selfware-node restart PATH"},
	{"wait_ready listen_timeout shutdown_with_message", "process.send does not exist here; use a health check and stop_signal"},
	{"error error_file err err_*", oneStream},
	{"log* out* time *_logs", nodeKeepsLog},
	{"treekill kill_retry_time", stopsWholeGroup},
	{"filter_env", "a program inherits only a few variables from the node; see env_inherit"},
	{"*source_map_support", "give node the flag --enable-source-maps"},
	{"max_restarts *restart_delay", "the program is not restarted, or has another delay"},
	{"pid pid_file namespace name_prefix append_env_to_name install_url vizion post_update force execute_command *trace v8 event_loop_inspector " +
		"deep_monitoring pmx automation io username windowsHide write deploy", "it only affects pm2 itself"},
	{"autorestart autostart", badValue},
}

func fromPM2(src *source, d *draft) error {
	if matchesRegexp(`(?m)^\s*(module\.exports|export default)\b`, src.text) || matchesRegexp(`\.[cm]?js$`, src.name) {
		return fmt.Errorf("it is JavaScript, which import does not run; convert it to JSON: node -p %s > ecosystem.json",
			shellQuote(fmt.Sprintf("JSON.stringify(require(%q))", src.absPath(cmp.Or(src.name, "ecosystem.config.js")))))
	}
	root, err := readYAMLOrJSON(src.name, src.text)
	if err != nil {
		return err
	}
	if top := sectionFromMap("", root); top.peekSetting("apps", "pm2") != nil {
		root = &cmp.Or(top.takeSetting("apps", "pm2"), &setting{}).Value
		top.noteUntakenSettings(&d.notes, pm2Reasons)
	}
	apps := root.Items
	if root.IsMap {
		apps = []*spec.Value{root}
	}
	chosen := src.Env == ""
	for _, v := range apps {
		if !v.IsMap {
			return fmt.Errorf("line %d: an app must be an object with a script", v.Line)
		}
		a := &pm2App{section: sectionFromMap("", v), src: src, c: d.addChild(""), env: make(map[string]string)}
		a.convert()
		chosen = chosen || a.peekSetting("env_"+src.Env) != nil
	}
	if !chosen {
		return errors.New("no app has env_" + blankUnprintable(src.Env) + ", which --env asks for")
	}
	d.setDefaultUser("pm2", false)
	return nil
}

// readYAMLOrJSON reads YAML or JSON. JSON may have comments and tabs, which YAML does not allow.
func readYAMLOrJSON(name, text string) (*spec.Value, error) {
	if matchesRegexp(`^\s*[{\[/]`, text) {
		text = cachedRegexp(`"(\\.|[^"\\])*"|'[^'\n]*'|//.*|/\*(?s:.*?)\*/|\t`).ReplaceAllStringFunc(text, func(token string) string {
			if token[0] == '"' || token[0] == '\'' {
				return token
			}
			return " " + strings.Repeat("\n", strings.Count(token, "\n"))
		})
	}
	return spec.ReadDocument(blankUnprintable(cmp.Or(name, "-")), []byte(text))
}

// pm2App converts an app into one child.
type pm2App struct {
	*section
	src *source
	c   *child
	dir string
	env map[string]string
}

func (a *pm2App) convert() {
	c, script := a.c, a.takeSetting("script", "exec")
	c.id = cmp.Or(a.takeSetting("name").textOrEmpty(), fileStem(script.textOrEmpty()))
	if script.textOrEmpty() == "" {
		c.leftOutBecause = "it has no script"
		return
	}
	a.dir = a.resolvePath(a.src.dir, a.takeSetting("cwd").textOrEmpty())
	c.setKey("dir", yamlQuote(a.dir), a.peekSetting("cwd"))
	c.setFromSetting("user", a.takeSetting("user", "uid"), asText)
	c.setFromSetting("group", a.takeSetting("gid"), asText)
	a.convertEnvironment()
	c.setKey("run", yamlList(a.convertInstances(a.buildCommand(script.Text))), script)
	c.setKey("stop_signal", "SIGINT", nil)
	c.setFromSetting("stop_signal", a.takeSetting("kill_signal"), asSignal)
	c.setKey("grace", "1.6s", nil)
	c.setFromSetting("grace", a.takeSetting("kill_timeout"), asMillis)
	if s := a.takeSetting("max_memory_restart"); s != nil {
		c.setFromSetting("limits.memory", s, asBytes)
		c.addRemark("max_memory_restart became a memory limit. A program that exceeds it is killed at once.")
	}
	a.convertRestartPolicy()
	a.convertLogging()
	a.takeIfMatches("watch", falsePattern)
	a.noteUntakenSettings(&c.notes, pm2Reasons)
}

// resolvePath makes a path absolute. The path may begin with ~.
func (*pm2App) resolvePath(dir, name string) string {
	if rest, ok := strings.CutPrefix(name, "~/"); ok {
		dir, name = os.Getenv("HOME"), rest
	}
	return joinUnlessAbs(dir, name)
}

// buildCommand returns the command line, with the interpreter before the script. A script without
// extension and folder, such as npm, is a program in PATH.
func (a *pm2App) buildCommand(script string) []string {
	args, flags := a.c.commandWords(a.takeSetting("args")), a.takeSetting("node_args", "interpreter_args", "interpreterArgs")
	interpreter := cmp.Or(a.takeSetting("interpreter", "exec_interpreter").textOrEmpty(), map[string]string{
		".js": "node", ".cjs": "node", ".mjs": "node", ".ts": "bun", ".tsx": "bun", ".coffee": "coffee",
		".sh": "bash", ".py": "python3", ".rb": "ruby", ".php": "php", ".pl": "perl",
	}[filepath.Ext(script)], "none")
	info, err := os.Stat(a.resolvePath(a.dir, script))
	local := err == nil && (!info.IsDir() || strings.ContainsAny(script, "./"))
	if local && interpreter == "none" && (info.IsDir() || info.Mode()&0o111 == 0) { // such as bin/www
		interpreter = "node"
	}
	switch {
	case strings.Contains(script, " ") && !local:
		args = []string{"bash", "-c", strings.Join(append([]string{script}, mapStrings(args, shellQuote)...), " ")}
	case interpreter != "none":
		return slices.Concat([]string{interpreter}, a.c.commandWords(flags), []string{a.resolvePath("", script)}, args)
	case local:
		args = append([]string{a.resolvePath(a.dir, script)}, args...)
	default:
		args = append([]string{script}, args...)
	}
	if flags != nil {
		a.c.noteSkipped(flags, "the script runs without an interpreter")
	}
	return args
}

func (a *pm2App) convertEnvironment() {
	if s := a.takeSetting("port"); s != nil {
		a.env["PORT"] = s.Text
		a.c.setFromSetting("env.PORT", s, asText)
	}
	for _, s := range slices.Concat(a.takeSettings("env"), a.takeSettings("env_"+a.src.Env)) {
		for _, v := range s.listItems() {
			if !s.IsMap || v.IsMap || v.IsList {
				a.c.noteSkipped(v.Key+" in "+s.String(), "variables must be an object of strings and numbers")
				continue
			}
			a.env[v.Key] = v.Text
			a.c.setEnv(v.Key, v.Text, s)
		}
	}
}

// convertInstances sets the number of instances. For several instances it returns argv wrapped in a
// shell that gives each instance its number, as pm2 does.
func (a *pm2App) convertInstances(argv []string) []string {
	s, fork := a.takeSetting("instances"), a.takeIfMatches("exec_mode", "fork(_mode)?")
	n := parseSettingOr(a.c, s, func(text string) (int, bool) {
		n, err := strconv.Atoi(text)
		return n, err == nil || text == "max"
	}, 1)
	if n <= 0 {
		n = max(1, runtime.NumCPU()+n)
		a.c.addRemark("%v became %d, based on the number of CPUs of this machine.", s, n)
	}
	const name = `[A-Z_]\w*`
	counter := "NODE_APP_INSTANCE"
	if a.takeIfMatches("instance_var", name) {
		counter = a.peekSetting("instance_var").Text
	}
	if n == 1 {
		a.c.setEnv(counter, cmp.Or(a.env[counter], "0"), nil)
		return argv
	}
	a.c.setReplicas(n, s)
	script := "export " + counter + "=$((SELFWARE_INSTANCE - 1))"
	if v := a.peekSetting("increment_var").textOrEmpty(); matchesRegexp(`^\d+$`, a.env[v]) && a.takeIfMatches("increment_var", name) {
		script += fmt.Sprintf(" %s=$((%[1]s + SELFWARE_INSTANCE - 1))", v)
	} else if !fork {
		a.c.addRemark("Instances on one node cannot share a port. If the program listens on one, add spread: strict.")
	}
	return slices.Concat(shellCommand(script+`; exec "$@"`), []string{"sh"}, argv)
}

func (a *pm2App) convertRestartPolicy() {
	c := a.c
	c.dormant = a.takeDisabled("autostart")
	c.setFromSetting("min_uptime", a.takeSetting("min_uptime"), asMillis)
	if s := a.takeSetting("stop_exit_codes"); s != nil {
		c.setKey("finish_on", "["+strings.Join(mapStrings(s.itemTexts(), convertExitStatus), ", ")+"]", s)
	}
	if a.takeDisabled("autorestart") {
		c.setKey("restart_type", "temporary", nil)
		if s := a.peekSetting("cron_restart", "cron"); len(strings.Fields(s.textOrEmpty())) == 5 && c.valueOf("replicas") == "" { // how jobs are written for pm2
			c.dormant = false
			c.setFromSetting("schedule", a.takeSetting("cron_restart", "cron"), asText)
			c.setKey("time_zone", localZoneYAML(), nil)
			c.setKey("overlap", "replace", s)
		}
		return
	}
	if base, _ := parseSetting(c, a.takeSetting("exp_backoff_restart_delay"), parseMillis); base >= time.Millisecond {
		c.backoff = exponentialBackoff(base, 15*time.Second)
	} else if delay, ok := parseSetting(c, a.takeSetting("restart_delay"), parseMillis); ok {
		c.backoff = fixedBackoff(delay)
	}
	if s := a.takeSetting("max_restarts"); s != nil {
		c.setFromSetting("max_restarts", s, asCount)
		c.setKey("on_exhausted", "give_up", nil)
	} else {
		c.neverGiveUp()
	}
}

func (a *pm2App) convertLogging() {
	if a.takeEnabled("disable_logs") {
		a.c.setKey("log.to", "none", nil)
		return
	}
	errs := a.peekSetting("error_file", "error", "err", "err_file", "err_log").textOrEmpty()
	for _, key := range []string{"log_file", "log", "out_file", "out", "output", "out_log"} {
		if file := a.peekSetting(key).textOrEmpty(); !matchesRegexp(`^(true|false|NULL|)$`, file) && (file != os.DevNull || errs == file) {
			a.c.logToFile(a.resolvePath(a.dir, file), a.takeSetting(key))
			return
		}
	}
}
