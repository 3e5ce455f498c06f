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

var pm2Reasons = []reason{
	{"env_*", "choose it with --env NAME"},
	{"exec_mode", "processes do not share a port as in pm2's cluster mode"},
	{"instance_var increment_var", "there is one instance, or the variable has no number"},
	{"watch watch_* ignore_watch", "name the files in watch_files"},
	{"cron cron_restart", "add a job that runs selfware-node restart PATH"},
	{"wait_ready listen_timeout shutdown_with_message", "process.send does not exist here; use a probe and stop_signal"},
	{"error error_file err err_*", oneStream},
	{"log* out* time *_logs", nodeKeepsLog},
	{"treekill kill_retry_time", wholeGroup},
	{"filter_env", "a program gets few variables of the node; see env_inherit"},
	{"*source_map_support", "give node the flag --enable-source-maps"},
	{"max_restarts *restart_delay", "the program is not restarted, or has another delay"},
	{"pid pid_file namespace name_prefix append_env_to_name install_url vizion post_update force execute_command *trace v8 event_loop_inspector " +
		"deep_monitoring pmx automation io username windowsHide write deploy", "it only concerns pm2"},
	{"autorestart autostart", badValue},
}

func fromPM2(src *source, d *draft) error {
	if matches(`(?m)^\s*(module\.exports|export default)\b`, src.text) || matches(`\.[cm]?js$`, src.name) {
		return fmt.Errorf("it is JavaScript, which import does not run; make JSON of it: node -p %s > ecosystem.json",
			shellQuote(fmt.Sprintf("JSON.stringify(require(%q))", src.path(cmp.Or(src.name, "ecosystem.config.js")))))
	}
	root, err := readDocument(src.name, src.text)
	if err != nil {
		return err
	}
	if top := sectionOf("", root); top.peek("apps", "pm2") != nil {
		root = &cmp.Or(top.take("apps", "pm2"), &setting{}).Value
		top.skipRest(&d.notes, pm2Reasons)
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
		a := &pm2App{section: sectionOf("", v), src: src, c: d.add(""), env: make(map[string]string)}
		a.convert()
		chosen = chosen || a.peek("env_"+src.Env) != nil
	}
	if !chosen {
		return errors.New("no app has env_" + printable(src.Env) + ", which --env asks for")
	}
	return nil
}

// readDocument reads YAML or JSON. JSON may have comments and tabs, which YAML does not allow.
func readDocument(name, text string) (*spec.Value, error) {
	if matches(`^\s*[{\[/]`, text) {
		text = pattern(`"(\\.|[^"\\])*"|'[^'\n]*'|//.*|/\*(?s:.*?)\*/|\t`).ReplaceAllStringFunc(text, func(token string) string {
			if token[0] == '"' || token[0] == '\'' {
				return token
			}
			return " " + strings.Repeat("\n", strings.Count(token, "\n"))
		})
	}
	return spec.ReadDocument(printable(cmp.Or(name, "-")), []byte(text))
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
	c, script := a.c, a.take("script", "exec")
	c.id = cmp.Or(a.take("name").text(), stem(script.text()))
	if script.text() == "" {
		c.unfit = "it has no script"
		return
	}
	a.dir = a.path(a.src.dir, a.take("cwd").text())
	c.set("dir", quote(a.dir), a.peek("cwd"))
	c.carry("user", a.take("user", "uid"), asText)
	c.carry("group", a.take("gid"), asText)
	a.environment()
	c.set("run", list(a.instances(a.command(script.Text))), script)
	c.set("stop_signal", "SIGINT", nil)
	c.carry("stop_signal", a.take("kill_signal"), asSignal)
	c.set("grace", "1.6s", nil)
	c.carry("grace", a.take("kill_timeout"), asMillis)
	if s := a.take("max_memory_restart"); s != nil {
		c.carry("limits.memory", s, asBytes)
		c.remark("max_memory_restart became a limit, beyond which the program is killed without grace.")
	}
	a.restarts()
	a.output()
	a.takeIf("watch", no)
	a.skipRest(&c.notes, pm2Reasons)
}

// path makes a path absolute; it may begin with ~.
func (*pm2App) path(dir, name string) string {
	if rest, ok := strings.CutPrefix(name, "~/"); ok {
		dir, name = os.Getenv("HOME"), rest
	}
	return resolve(dir, name)
}

// command puts the interpreter before the script. A script without extension and folder, such as
// npm, is a program in PATH.
func (a *pm2App) command(script string) []string {
	args, flags := a.c.words(a.take("args")), a.take("node_args", "interpreter_args", "interpreterArgs")
	interpreter := cmp.Or(a.take("interpreter", "exec_interpreter").text(), map[string]string{
		".js": "node", ".cjs": "node", ".mjs": "node", ".ts": "bun", ".tsx": "bun", ".coffee": "coffee",
		".sh": "bash", ".py": "python3", ".rb": "ruby", ".php": "php", ".pl": "perl",
	}[filepath.Ext(script)], "none")
	info, err := os.Stat(a.path(a.dir, script))
	local := err == nil && (!info.IsDir() || strings.ContainsAny(script, "./"))
	if local && interpreter == "none" && (info.IsDir() || info.Mode()&0o111 == 0) { // such as bin/www
		interpreter = "node"
	}
	switch {
	case strings.Contains(script, " ") && !local:
		args = []string{"bash", "-c", strings.Join(append([]string{script}, each(args, shellQuote)...), " ")}
	case interpreter != "none":
		return slices.Concat([]string{interpreter}, a.c.words(flags), []string{a.path("", script)}, args)
	case local:
		args = append([]string{a.path(a.dir, script)}, args...)
	default:
		args = append([]string{script}, args...)
	}
	if flags != nil {
		a.c.skip(flags, "the script runs without an interpreter")
	}
	return args
}

func (a *pm2App) environment() {
	if s := a.take("port"); s != nil {
		a.env["PORT"] = s.Text
		a.c.carry("env.PORT", s, asText)
	}
	for _, s := range slices.Concat(a.takeAll("env"), a.takeAll("env_"+a.src.Env)) {
		for _, v := range s.items() {
			if !s.IsMap || v.IsMap || v.IsList {
				a.c.skip(v.Key+" in "+s.String(), "variables are an object of texts and numbers")
				continue
			}
			a.env[v.Key] = v.Text
			a.c.setEnv(v.Key, v.Text, s)
		}
	}
}

// instances returns the command for several instances, which gives each its number as pm2 does.
func (a *pm2App) instances(argv []string) []string {
	s, fork := a.take("instances"), a.takeIf("exec_mode", "fork(_mode)?")
	n := parseOr(a.c, s, func(text string) (int, bool) {
		n, err := strconv.Atoi(text)
		return n, err == nil || text == "max"
	}, 1)
	if n <= 0 {
		n = max(1, runtime.NumCPU()+n)
		a.c.remark("%v became %d, by the processors of this machine.", s, n)
	}
	const name = `[A-Z_]\w*`
	counter := "NODE_APP_INSTANCE"
	if a.takeIf("instance_var", name) {
		counter = a.peek("instance_var").Text
	}
	if n == 1 {
		a.c.setEnv(counter, cmp.Or(a.env[counter], "0"), nil)
		return argv
	}
	a.c.setReplicas(n, s)
	script := "export " + counter + "=$((SELFWARE_INSTANCE - 1))"
	if v := a.peek("increment_var").text(); matches(`^\d+$`, a.env[v]) && a.takeIf("increment_var", name) {
		script += fmt.Sprintf(" %s=$((%[1]s + SELFWARE_INSTANCE - 1))", v)
	} else if !fork {
		a.c.remark("Instances on one node cannot share a port. If the program listens on one, add spread: strict.")
	}
	return slices.Concat(inShell(script+`; exec "$@"`), []string{"sh"}, argv)
}

func (a *pm2App) restarts() {
	c := a.c
	c.dormant = a.disabled("autostart")
	c.carry("min_uptime", a.take("min_uptime"), asMillis)
	if s := a.take("stop_exit_codes"); s != nil {
		c.set("finish_on", "["+strings.Join(each(s.texts(), exitStatus), ", ")+"]", s)
	}
	if a.disabled("autorestart") {
		c.set("restart_type", "temporary", nil)
		if s := a.peek("cron_restart", "cron"); len(strings.Fields(s.text())) == 5 && c.get("replicas") == "" { // how jobs are written for pm2
			c.dormant = false
			c.carry("schedule", a.take("cron_restart", "cron"), asText)
			c.set("time_zone", localZone(), nil)
			c.set("overlap", "replace", s)
		}
		return
	}
	if base, _ := parse(c, a.take("exp_backoff_restart_delay"), parseMillis); base >= time.Millisecond {
		c.backoff = exponential(base, 15*time.Second)
	} else if delay, ok := parse(c, a.take("restart_delay"), parseMillis); ok {
		c.backoff = fixed(delay)
	}
	if s := a.take("max_restarts"); s != nil {
		c.carry("max_restarts", s, asCount)
		c.set("on_exhausted", "give_up", nil)
	} else {
		c.neverGiveUp(time.Minute)
	}
}

func (a *pm2App) output() {
	if a.enabled("disable_logs") {
		a.c.set("log.to", "none", nil)
		return
	}
	errs := a.peek("error_file", "error", "err", "err_file", "err_log").text()
	for _, key := range []string{"log_file", "log", "out_file", "out", "output", "out_log"} {
		if file := a.peek(key).text(); !matches(`^(true|false|NULL|)$`, file) && (file != os.DevNull || errs == file) {
			a.c.logTo(a.path(a.dir, file), a.take(key))
			return
		}
	}
}
