package importer

import (
	"cmp"
	"fmt"
	"os/user"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/syntax/envfile"
)

// This file converts systemd.exec(5) and systemd.resource-control(5).

func (v *service) convertUserAndGroup() {
	s := v.takeSetting("User")
	v.user, v.group = v.expandSpecifiers(s.textOrEmpty()), v.expandSpecifiers(v.takeSetting("Group").textOrEmpty())
	switch {
	case v.unit.isUserUnit():
		v.useOwnerOfUserUnit(s)
	case v.takeEnabled("DynamicUser"):
		v.replaceDynamicUser()
	case s != nil && v.user == "":
		v.c.excludeFromTree(s, "it is empty, because the unit has no instance; import it with --instance NAME")
	case s == nil && !v.unit.isSystem:
		v.c.addRemark("The unit has no User=, so the program runs as the user of the node, usually as root.")
	}
	if v.user != "" {
		v.c.setKey("user", yamlQuote(v.user), v.peekSetting("User"))
	}
	if v.group != "" {
		v.c.setKey("group", yamlQuote(v.group), v.peekSetting("Group"))
	}
	if v.user == "root" || v.user == "0" {
		v.user = ""
	}
	v.c.setFromSetting("umask", v.takeSetting("UMask"), asUmask)
}

// useOwnerOfUserUnit runs the program as the user whose systemd --user ran it. s is the unit's User=.
func (v *service) useOwnerOfUserUnit(s *setting) {
	owner := v.unit.owner
	if s != nil && v.user != owner.Username && v.user != owner.Uid {
		v.c.noteSkipped(s, "systemd --user cannot start a program as another user")
	}
	v.user = owner.Username
	v.c.addRemark("It is read as a unit for systemd --user, and runs as %s. It gets no variables from a login session or environment.d.", v.user)
}

// replaceDynamicUser chooses an existing account for DynamicUser=. Like systemd, it prefers an account
// that has the name of User=, or else of the unit.
func (v *service) replaceDynamicUser() {
	prefix, _, _ := strings.Cut(v.unit.name, "@")
	v.user = cmp.Or(v.user, prefix)
	if account, err := user.Lookup(v.user); err != nil || account.Uid == "0" {
		v.user, v.group = "nobody", ""
	}
	v.c.setKey("no_new_privs", "true", nil)
	v.c.noteSkipped(v.peekSetting("DynamicUser"), "no account or sandbox is created for User= and Group=; the program runs as "+v.user)
}

func (v *service) setEnv(name, value string, from *setting) {
	v.env[name], v.setsPath = value, v.setsPath || name == "PATH"
	v.c.setEnv(name, value, from)
}

func (v *service) convertEnvironment() {
	for _, s := range v.takeSettings("Environment") {
		v.addVariables(s)
	}
	for _, s := range v.takeSettings("EnvironmentFile") {
		if strings.ContainsAny(s.Text, "*?[") {
			v.c.noteSkipped(s, "name each file in env_file")
			continue
		}
		file := v.expandSpecifiers(s.Text)
		v.c.addEnvFile(file, plainEnvFormat, s)
		v.lateEnv = true
		file = strings.TrimPrefix(file, "-")
		text, _ := v.unit.src.readFile(file) // the file may exist only on the nodes
		v.setsPath = v.setsPath || matchesRegexp(`(?m)^\s*PATH\s*=`, text)
		v.noteDifferentLines(file, text)
		if len(v.env) > 0 {
			v.dropVariablesSetInFile(file, text)
		}
	}
	if names := v.takeWords("PassEnvironment"); len(names) > 0 {
		v.c.setKey("env_inherit", yamlList(names), v.peekSetting("PassEnvironment"))
	}
}

// addVariables adds the variables of one Environment=. Like systemd, it stops at a word with an open quote
// or an unknown escape sequence.
func (v *service) addVariables(s *setting) {
	words, closed := scanQuotedWords(s.Text, unescapeUnit)
	for i, w := range words {
		name, value, ok := strings.Cut(v.expandSpecifiers(w.text), "=")
		switch {
		case !closed && i == len(words)-1 || hasUnknownEscape(w.raw):
			v.c.noteSkipped(fmt.Sprintf("%v from word %d on", s, i+1), "that word has an open quote or an unknown escape sequence, so systemd ignores them too")
			return
		case !ok || !matchesRegexp(`^[A-Za-z_]\w*$`, name) || !utf8.ValidString(value):
			v.c.noteSkipped(fmt.Sprintf("word %d of %v", i+1, s), "it is not NAME=value, so systemd ignores it too")
		default:
			v.setEnv(name, value, s)
		}
	}
}

// noteDifferentLines names the lines of an environment file that a node does not read as systemd does. It quotes no values,
// which may be secret.
func (v *service) noteDifferentLines(file, text string) {
	const maxNamed = 10
	const exported, escaped, afterQuote = `export\s`, `\w+\s*=\s*([^"'\s].*)?\\.`, `\w+\s*=\s*("[^"\\]*"|'[^']*')\s*\S`
	if _, err := envfile.ParsePlain([]byte(text)); err != nil {
		v.c.addWarning("a node refuses %s: %v", file, err)
		v.c.addRemark("Unlike systemd, a node refuses %s: %v.", file, err)
	}
	var numbers []string
	for i, line := range strings.Split(text, "\n") {
		if len(numbers) < maxNamed && matchesRegexp(`^\s*(`+exported+"|"+escaped+"|"+afterQuote+")", line) {
			numbers = append(numbers, strconv.Itoa(i+1))
		}
	}
	if len(numbers) == 0 {
		return
	}
	lines := "line "
	if len(numbers) > 1 {
		lines = "lines "
	}
	v.c.addRemark("A node reads %s of %s differently: systemd ignores a line with export, removes backslashes outside quotes, "+
		"and keeps the text after a closing quote.", lines+textutil.AndList(numbers), file)
}

// dropVariablesSetInFile removes from env the variables that an environment file also sets, because in
// systemd the file wins.
func (v *service) dropVariablesSetInFile(file, text string) {
	v.c.addRemark("env overrides env_file, the reverse of systemd: to set a variable in the file, remove it from env.")
	for _, m := range cachedRegexp(`(?m)^\s*(\w+)\s*=`).FindAllStringSubmatch(text, -1) {
		if _, both := v.env[m[1]]; both {
			v.c.setKey("env."+m[1], "", nil)
			delete(v.env, m[1])
			v.c.addRemark("%s is not in env, since %s sets it.", m[1], file)
		}
	}
}

// convertDirectories adds hooks that create the folders of RuntimeDirectory= and similar settings before
// each start.
func (v *service) convertDirectories() {
	for _, kind := range []struct{ name, root string }{{"Runtime", "%t"}, {"State", "%S"}, {"Cache", "%C"}, {"Logs", "%L"}, {"Configuration", "%E"}} {
		key := kind.name + "Directory"
		var folders []string
		for _, word := range v.takeWords(key) {
			name, link, _ := strings.Cut(word, ":")
			if link != "" {
				v.c.noteSkipped("the link of "+v.peekSetting(key).String(), "make it in before_start")
			}
			if !filepath.IsLocal(name) || path.Clean(name) == "." {
				v.c.noteSkipped(v.peekSetting(key), "it must be a folder below "+v.expandSpecifiers(kind.root))
				continue
			}
			folders = append(folders, path.Join(v.expandSpecifiers(kind.root), name))
		}
		if len(folders) == 0 {
			continue
		}
		v.addMkdirHook(key, folders)
		v.c.addRemark("A folder that exists already keeps its mode, and the files in it keep their owners.")
		v.setEnv(strings.ToUpper(kind.name)+"_DIRECTORY", strings.Join(folders, ":"), v.peekSetting(key))
		v.folders = append(v.folders, folders...)
		if kind.name == "Runtime" && !v.takeIfMatches("RuntimeDirectoryPreserve", truePattern) {
			v.c.addRemark("The RuntimeDirectory is not removed after a stop.")
		}
	}
}

// addMkdirHook adds a hook that creates folders. It avoids install -d, which would follow a symlink that
// the service may have put in place of a folder, and give the service the link's target. It also avoids
// the PATH of the service, which may lack mkdir, or lead to programs that the service can change.
func (v *service) addMkdirHook(key string, folders []string) {
	names := strings.Join(mapStrings(folders, cmdline.Quote), " ")
	script := "PATH=/usr/bin:/bin && umask 022 && mkdir -p -m " + cmdline.Quote(cmp.Or(v.takeSetting(key+"Mode").textOrEmpty(), "0755")) + " " + names
	owner := v.user + ":" + v.group // without a group, chown uses the login group of a named user
	if matchesRegexp(`^\d*:$`, owner) {
		owner = v.user
	}
	if owner != "" && key != "ConfigurationDirectory" {
		script += " && chown -h " + cmdline.Quote(owner) + " " + names
	}
	v.c.appendToList("before_start", hook{argv: shellCommand(script), privileged: !v.unit.isUserUnit()}.String(), v.peekSetting(key))
}

func (v *service) convertWorkingDirectory() {
	s := v.takeSetting("WorkingDirectory")
	dir, optional := strings.CutPrefix(v.expandSpecifiers(s.textOrEmpty()), "-")
	if dir == "~" || dir == "" && v.unit.isUserUnit() {
		dir, _ = lookupHomeDir(cmp.Or(v.user, "root"))
		if v.unit.isUserUnit() && pathExists(v.unit.owner.HomeDir) {
			dir = v.unit.owner.HomeDir
		}
		optional = s != nil
	}
	switch {
	case slices.Contains(v.folders, path.Clean(dir)):
		v.chdir, dir = dir, ""
		v.c.addRemark("env -C enters the WorkingDirectory, since dir must exist before before_start makes it.")
	case optional && !pathExists(dir):
		v.c.noteSkipped(s, "this machine has no such folder")
		dir = ""
	}
	v.c.setKey("dir", yamlQuote(cmp.Or(dir, "/")), s)
}

func (v *service) convertLimits() {
	for name := range strings.FieldsSeq("as core cpu data fsize memlock msgqueue nice nofile nproc rss rtprio rttime sigpending stack") {
		if s := v.takeSetting("Limit" + strings.ToUpper(name)); s != nil {
			soft, hard, _ := strings.Cut(s.Text, ":")
			v.c.setUlimit(name, soft, cmp.Or(hard, soft), s, func(text string) (uint64, bool) { return parseUnitLimit(name, text) })
		}
	}
	for _, l := range []struct {
		from, key string
		convert   converter
	}{
		{"MemoryLimit", "memory", asBytes}, {"MemoryMax", "memory", asBytes}, {"MemoryHigh", "memory_high", asBytes},
		{"TasksMax", "processes", asCount}, {"CPUQuota", "cpu", asCores},
		{"CPUShares", "cpu_weight", asWeight(1024)}, {"CPUWeight", "cpu_weight", asCount},
		{"BlockIOWeight", "io_weight", asWeight(500)}, {"IOWeight", "io_weight", asCount},
	} {
		if !v.takeIfMatches(l.from, "infinity") {
			v.c.setFromSetting("limits."+l.key, v.takeSetting(l.from), l.convert)
		}
	}
}

// parseUnitLimit converts a value of Limit…= to the unit of setrlimit(2).
func parseUnitLimit(name, s string) (uint64, bool) {
	if unit := map[string]time.Duration{"cpu": time.Second, "rttime": time.Microsecond}[name]; unit != 0 && s != "infinity" {
		d, ok := parseDuration(s, unit)
		return uint64((d + unit - 1) / unit), ok
	}
	if name == "nice" && matchesRegexp(`^[+-]`, s) {
		n, err := strconv.Atoi(s)
		return uint64(20 - n), err == nil && n < 20
	}
	return parseLimit(s)
}

func (v *service) convertSandbox() {
	if v.takeEnabled("NoNewPrivileges") {
		v.c.setKey("no_new_privs", "true", nil)
	}
	v.convertCapabilities()
	if !v.takeIfMatches("ProtectSystem", "strict") {
		return
	}
	writes := slices.Clone(v.folders)
	for _, word := range v.takeWords("ReadWritePaths", "ReadWriteDirectories") {
		if name := strings.TrimLeft(word, "-+"); !strings.HasPrefix(word, "-") || pathExists(name) {
			writes = append(writes, name)
		} else if !slices.Contains(writes, strings.Replace(name, "/var/run/", "/run/", 1)) {
			v.c.noteSkipped("ReadWritePaths="+word, "this machine has no such path, and every path in writes must exist")
		}
	}
	if s := v.peekSetting("PrivateTmp", "DynamicUser"); s != nil && !matchesRegexp("^("+falsePattern+")$", s.Text) {
		writes = append(writes, "/tmp", "/var/tmp")
	}
	v.c.setKey("writes", yamlList(append(writes, "/dev", "/proc", "/sys")), v.peekSetting("ProtectSystem"))
	v.c.addRemark("ProtectSystem=strict became writes, which needs landlock in the kernel, and keeps programs such as sudo from working.")
}

// convertCapabilities carries over the capabilities that the program really has: the bounding set for
// root, and the ambient set for other users. The key capabilities grants what it lists, so another
// user's bounding set must not end up there.
func (v *service) convertCapabilities() {
	key := "CapabilityBoundingSet"
	if s := v.peekSetting(key); v.user != "" && (s == nil || s.Text != "") {
		key = "AmbientCapabilities"
		if v.peekSetting(key).textOrEmpty() == "" {
			return
		}
	}
	negated := slices.ContainsFunc(v.settings, func(s *setting) bool { return s.Key == key && strings.HasPrefix(s.Text, "~") })
	if s := v.peekSetting(key); s != nil && !negated {
		v.c.setKey("capabilities", yamlList(mapStrings(v.takeWords(key), capabilityName)), s)
		if key == "AmbientCapabilities" {
			v.c.addRemark("AmbientCapabilities became capabilities, so programs such as sudo cannot get any others.")
		}
	}
}
