package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

var foremanReasons = []skipReason{
	{"procfile", "the file that you import is read"},
	{"*", "it only affects foreman itself, or its exports"},
}

// procfile holds what the lines of a Procfile have in common.
type procfile struct {
	src      *source
	d        *draft
	options  *section // from the file .foreman
	dir      string
	envFiles []string          // as they are written in env_file
	env      map[string]string // the variables of those files
}

// fromProcfile converts each line so that it runs as with foreman: in a shell, in the folder of the
// file, with .env and a PORT of its own.
func fromProcfile(src *source, d *draft) error {
	p := &procfile{src: src, d: d, options: new(section), env: make(map[string]string)}
	if err := p.readOptions(); err != nil {
		return err
	}
	p.readEnvFiles()
	port, ok := parseCount(cmp.Or(p.options.takeSetting("port").textOrEmpty(), p.env["PORT"]))
	if !ok {
		port = 5000
	}
	for i, line := range strings.Split(src.text, "\n") {
		if isBlankOrComment(line, "#") {
			continue
		}
		m := cachedRegexp(`^([\w.-]+)\s*:\s*(.+)$`).FindStringSubmatch(strings.TrimSpace(line))
		if m == nil {
			return fmt.Errorf("line %d is not NAME: COMMAND", i+1)
		}
		if len(d.children) == maxPrograms {
			return errTooManyPrograms
		}
		c := p.addProcess(m[1], m[2])
		if c.id == "release" { // Heroku runs it once, before the others
			c.mustFinishFirst()
			c.setKey("on_exhausted", "escalate", nil)
		} else {
			c.setEnv("PORT", fmt.Sprint(port), nil)
			p.applyFormation(c, m[2])
		}
		port += 100
	}
	p.options.noteUntakenSettings(&d.notes, foremanReasons)
	d.setDefaultUser("foreman", false)
	p.putReleaseFirst()
	return nil
}

// putReleaseFirst lets the other processes start after release. They must not restart each other, or run release again.
func (p *procfile) putReleaseFirst() {
	if !p.d.isOrdered() {
		return
	}
	release := slices.DeleteFunc(slices.Clone(p.d.children), func(c *child) bool { return !c.awaited })
	others := slices.DeleteFunc(p.d.children, func(c *child) bool { return c.awaited })
	for _, c := range others {
		if len(others) > 1 {
			c.group = "services"
		} else {
			c.setKey("on_exhausted", "{retry_after: 30s, max: 30s}", nil)
		}
	}
	p.d.children = append(release, others...)
}

// readOptions reads the file .foreman, which has defaults for foreman's flags.
func (p *procfile) readOptions() error {
	const name = ".foreman"
	p.dir = p.src.dir
	if !pathExists(p.src.absPath(name)) {
		return nil
	}
	text, err := p.src.readFile(name)
	if err != nil || !matchesRegexp(`(?m)^\s*[\w"'{]`, text) {
		return err
	}
	root, err := readYAMLOrJSON(name, text)
	if err != nil {
		return err
	}
	if !root.IsMap {
		return fmt.Errorf("%s must have lines such as port: 3000", name)
	}
	p.options = sectionFromMap("", root)
	for _, s := range p.options.settings {
		s.file = name
	}
	p.dir = p.src.absPath(p.options.takeSetting("root").textOrEmpty())
	return nil
}

// readEnvFiles reads .env, or the files that the option env lists.
func (p *procfile) readEnvFiles() {
	s := p.options.takeSetting("env")
	if s.textOrEmpty() == "" {
		p.envFiles = []string{"-.env"}
		if path := joinUnlessAbs(p.dir, ".env"); pathExists(path) {
			p.readEnvFile(".env", path)
		}
		return
	}
	for name := range strings.SplitSeq(s.Text, ",") {
		if len(p.envFiles) == maxSettings {
			p.d.noteSkipped("the rest of "+s.String(), "it lists too many files")
			return
		}
		p.envFiles = append(p.envFiles, p.src.absPath(name))
		p.readEnvFile(name, p.src.absPath(name))
	}
}

// readEnvFile adds the variables of a file to p.env, and names the lines that a node reads differently
// from foreman. The comments quote no values, which may be secret.
func (p *procfile) readEnvFile(name, path string) {
	text, err := p.src.readFile(path)
	if err != nil {
		p.d.noteSkipped(name, err.Error())
		return
	}
	for i, line := range strings.Split(text, "\n") {
		m := cachedRegexp(`^\s*(?:export\s+)?([^\s=]+)\s*=\s*(.*?)\s*$`).FindStringSubmatch(line)
		switch {
		case len(p.d.remarks) > maxSettings:
			p.d.noteSkipped("the rest of "+name, "too many of its lines are not understood")
			return
		case isBlankOrComment(line, "#;"):
		case m == nil:
			p.d.addRemark("%s is not NAME=value. foreman ignores such a line, but a node may refuse the file.", formatPosition(name, i+1))
		default:
			p.env[m[1]] = cachedRegexp(`^["']|["']?(\s+#.*)?$`).ReplaceAllString(m[2], "")
			if !matchesRegexp(`^\w+=`, line) {
				p.d.addRemark("foreman ignores %s, which has export, a space or an unusual name before the =. A node reads it.", formatPosition(name, i+1))
			}
			if matchesRegexp(`^"([^\\]|\\.)*\\[^"$\\`+"`"+`]`, m[2]) {
				p.d.addRemark(`%s has an escape sequence such as \n. foreman resolves it, but a node keeps it as it is.`, formatPosition(name, i+1))
			}
		}
	}
}

func (p *procfile) addProcess(name, command string) *child {
	c := p.d.addChild(name)
	c.setKey("run", yamlList(shellCommand(command)), nil)
	c.setKey("dir", yamlQuote(p.dir), nil)
	if len(p.envFiles) == 1 {
		c.setKey("env_file", yamlQuote(p.envFiles[0]), nil)
	} else {
		c.setKey("env_file", p.src.countExpansion(yamlList(p.envFiles)), nil)
	}
	c.setKey("env_format", plainEnvFormat, nil)
	c.setFromSetting("grace", p.options.takeSetting("timeout"), asSeconds)
	c.suggestSignalToFirst("foreman")
	for _, quoted := range cachedRegexp(`\\.|"(\\.|[^"\\])*"|'[^']*'`).FindAllString(command, -1) {
		for _, m := range cachedRegexp(`\$(\w+)`).FindAllStringSubmatch(quoted, -1) {
			if _, isSet := p.env[m[1]]; quoted[0] == '\'' && (isSet || m[1] == "PORT") {
				c.addRemark("foreman replaces %s even in single quotes. The shell does not, as on Heroku.", m[0])
			}
		}
	}
	return c
}

// applyFormation sets the number of instances from an option such as formation: all=1,web=3. As in
// foreman, a process that the option does not cover does not start, and each instance has its own PORT.
func (p *procfile) applyFormation(c *child, command string) {
	s := p.options.takeSetting("formation")
	if s == nil {
		return
	}
	counts := make(map[string]string)
	for pair := range strings.SplitSeq(strings.ReplaceAll(p.src.countExpansion(s.Text), " ", ""), ",") {
		name, count, _ := strings.Cut(pair, "=")
		counts[name] = count
	}
	n, _ := parseCount(cmp.Or(counts[c.id], counts["all"]))
	c.setReplicas(n, s)
	if n > 1 {
		c.setKey("run", yamlList(shellCommand("PORT=$((PORT + SELFWARE_INSTANCE - 1)); "+command)), nil)
	}
}
