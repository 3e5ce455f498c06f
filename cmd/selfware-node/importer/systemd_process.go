package importer

import (
	"cmp"
	"os/user"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file converts systemd.exec(5) and systemd.resource-control(5).

func (v *service) account() {
	v.user, v.group = v.expand(v.take("User").text()), v.expand(v.take("Group").text())
	if v.enabled("DynamicUser") {
		if _, err := user.Lookup(v.user); err != nil {
			v.user, v.group = "nobody", ""
		}
		v.c.skip(v.peek("DynamicUser"), "no account is made for User= and Group=, and no sandbox; it runs as "+v.user)
	}
	if v.user == "" && v.unit.isOfUser() {
		v.user = currentUser()
	}
	if v.user != "" {
		v.c.set("user", quote(v.user), v.peek("User"))
	}
	if v.group != "" {
		v.c.set("group", quote(v.group), v.peek("Group"))
	}
	if v.user == "root" || v.user == "0" {
		v.user = ""
	}
	v.c.carry("umask", v.take("UMask"), asUmask)
}

func (v *service) setEnv(name, value string, from *setting) {
	v.env[name] = value
	v.c.setEnv(name, value, from)
}

func (v *service) environment() {
	for _, s := range v.takeAll("Environment") {
		for _, word := range v.words(s) {
			if name, value, ok := strings.Cut(word, "="); ok {
				v.setEnv(name, value, s)
			} else {
				v.c.skip("a word of "+s.String(), "it is not NAME=value")
			}
		}
	}
	for _, s := range v.takeAll("EnvironmentFile") {
		if strings.ContainsAny(s.Text, "*?") {
			v.c.skip(s, "name each file in env_file")
			continue
		}
		file := v.expand(s.Text)
		v.c.push("env_file", quote(file), s)
		if v.lateEnv = true; len(v.env) > 0 {
			v.yieldTo(strings.TrimPrefix(file, "-"))
		}
	}
	if names := v.takeWords("PassEnvironment"); len(names) > 0 {
		v.c.set("env_inherit", list(names), v.peek("PassEnvironment"))
	}
}

// yieldTo removes the variables that a file sets too, since for systemd the file wins.
func (v *service) yieldTo(file string) {
	v.c.remark("env overrides env_file, the reverse of systemd: to set a variable in the file, remove it from env.")
	text, _ := v.unit.src.read(file) // it may be on the nodes only
	for _, m := range pattern(`(?m)^\s*(\w+)\s*=`).FindAllStringSubmatch(text, -1) {
		if _, both := v.env[m[1]]; both {
			v.c.set("env."+m[1], "", nil)
			v.c.remark("%s is not in env, since %s sets it.", m[1], file)
		}
	}
}

// directories makes the folders of RuntimeDirectory= and the like before each start.
func (v *service) directories() {
	for _, kind := range []struct{ name, root string }{{"Runtime", "%t"}, {"State", "%S"}, {"Cache", "%C"}, {"Logs", "%L"}, {"Configuration", "%E"}} {
		key := kind.name + "Directory"
		var folders []string
		for _, word := range v.takeWords(key) {
			name, link, _ := strings.Cut(word, ":")
			if link != "" {
				v.c.skip("the link of "+v.peek(key).String(), "make it in before_start")
			}
			if !filepath.IsLocal(name) || path.Clean(name) == "." {
				v.c.skip(v.peek(key), "it must be a folder below "+v.expand(kind.root))
				continue
			}
			folders = append(folders, path.Join(v.expand(kind.root), name))
		}
		if len(folders) == 0 {
			continue
		}
		v.makeFolders(key, folders)
		v.setEnv(strings.ToUpper(kind.name)+"_DIRECTORY", strings.Join(folders, ":"), v.peek(key))
		v.folders = append(v.folders, folders...)
		if kind.name == "Runtime" && !v.takeIf("RuntimeDirectoryPreserve", yes) {
			v.c.remark("The RuntimeDirectory is not removed after a stop.")
		}
	}
}

// makeFolders does not use install -d: that follows a link which the service may have put in the
// place of a folder, and would give it the target.
func (v *service) makeFolders(key string, folders []string) {
	names := strings.Join(each(folders, shellQuote), " ")
	script := "umask 022 && mkdir -p -m " + shellQuote(cmp.Or(v.take(key+"Mode").text(), "0755")) + " " + names
	owner := v.user + ":" + v.group // without a group, chown takes that of a named user
	if matches(`^\d*:$`, owner) {
		owner = v.user
	}
	if owner != "" && key != "ConfigurationDirectory" {
		script += " && chown -h " + shellQuote(owner) + " " + names
	}
	v.c.push("before_start", hook{argv: inShell(script), privileged: !v.unit.isOfUser()}.String(), v.peek(key))
}

func (v *service) workingDirectory() {
	s := v.take("WorkingDirectory")
	dir, optional := strings.CutPrefix(v.expand(s.text()), "-")
	if dir == "~" || dir == "" && v.unit.isOfUser() {
		dir, _ = home(cmp.Or(v.user, "root"))
		optional = s != nil
	}
	switch {
	case slices.Contains(v.folders, path.Clean(dir)):
		v.chdir, dir = dir, ""
		v.c.remark("env -C enters the WorkingDirectory, since dir must exist before before_start makes it.")
	case optional && !exists(dir):
		v.c.skip(s, "this machine has no such folder")
		dir = ""
	}
	v.c.set("dir", quote(cmp.Or(dir, "/")), s)
}

func (v *service) limits() {
	for name := range strings.FieldsSeq("as core cpu data fsize memlock msgqueue nice nofile nproc rss rtprio rttime sigpending stack") {
		if s := v.take("Limit" + strings.ToUpper(name)); s != nil {
			soft, hard, _ := strings.Cut(s.Text, ":")
			v.c.setUlimit(name, soft, cmp.Or(hard, soft), s, func(text string) (uint64, bool) { return unitLimit(name, text) })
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
		if !v.takeIf(l.from, "infinity") {
			v.c.carry("limits."+l.key, v.take(l.from), l.convert)
		}
	}
}

// unitLimit converts a value of Limit…= to the unit of setrlimit(2).
func unitLimit(name, s string) (uint64, bool) {
	if unit := map[string]time.Duration{"cpu": time.Second, "rttime": time.Microsecond}[name]; unit != 0 && s != "infinity" {
		d, ok := parseDuration(s, unit)
		return uint64((d + unit - 1) / unit), ok
	}
	if name == "nice" && matches(`^[+-]`, s) {
		n, err := strconv.Atoi(s)
		return uint64(20 - n), err == nil && n < 20
	}
	return parseLimit(s)
}

func (v *service) sandbox() {
	if v.enabled("NoNewPrivileges") {
		v.c.set("no_new_privs", "true", nil)
	}
	v.capabilities()
	if !v.takeIf("ProtectSystem", "strict") {
		return
	}
	writes := slices.Clone(v.folders)
	for _, word := range v.takeWords("ReadWritePaths", "ReadWriteDirectories") {
		if name := strings.TrimLeft(word, "-+"); !strings.HasPrefix(word, "-") || exists(name) {
			writes = append(writes, name)
		} else if !slices.Contains(writes, strings.Replace(name, "/var/run/", "/run/", 1)) {
			v.c.skip("ReadWritePaths="+word, "this machine has no such path, and all of writes must exist")
		}
	}
	if s := v.peek("PrivateTmp", "DynamicUser"); s != nil && !matches("^("+no+")$", s.Text) {
		writes = append(writes, "/tmp", "/var/tmp")
	}
	v.c.set("writes", list(append(writes, "/dev", "/proc", "/sys")), v.peek("ProtectSystem"))
	v.c.remark("ProtectSystem=strict became writes, which needs landlock in the kernel.")
}

// capabilities carries over what the program has: as root the bounding set, else the ambient one.
// The key grants what it lists, so the bounding set of another user must not get there.
func (v *service) capabilities() {
	key := "CapabilityBoundingSet"
	if s := v.peek(key); v.user != "" && (s == nil || s.Text != "") {
		if key = "AmbientCapabilities"; v.peek(key).text() == "" {
			return
		}
	}
	negated := slices.ContainsFunc(v.settings, func(s *setting) bool { return s.Key == key && strings.HasPrefix(s.Text, "~") })
	if s := v.peek(key); s != nil && !negated {
		v.c.set("capabilities", list(each(v.takeWords(key), capability)), s)
	}
}
