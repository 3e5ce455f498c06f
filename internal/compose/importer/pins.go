package importer

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/spec"
)

// This file pins the children that have data on their machine, so that none starts on another machine with an empty folder.
// It works on the converted children, and so has the same rule for all formats.

const (
	// dataRoots matches the folders in which services keep their data.
	dataRoots = `var/(?:lib|spool|mail)`
	// dataNames matches a path with a folder that is named like data, or the file of a database.
	dataNames = `(?i)/(?:data|db|databases?|storage|uploads)(?:/|$)|\.(?:db|sqlite3?)$`
	// systemRoots matches the system's folders for programs, configuration and temporary files.
	systemRoots = `(?:usr/(?:local/)?)?(?:s?bin|lib(?:exec|32|64)?|etc)|usr/(?:local/)?share|(?:var/)?tmp`
	// maxNamedFolders is how many folders or children a message names.
	maxNamedFolders = 3
)

// findPathsBelow returns the paths in texts that begin with one of roots. A path may follow a flag, as in -d/var/lib/app, or
// be part of a value, as in sqlite:////var/lib/app/db.
func findPathsBelow(roots string, texts ...string) (paths []string) {
	const before = `(?:^|[^\w./~]|(?:^|\s)-\w)`
	pattern := cachedRegexp(before + `/*(/(?:` + roots + `)[\pL\pN_.@+/-]*)`)
	for _, text := range texts {
		for _, match := range pattern.FindAllStringSubmatch(text, -1) {
			if name := path.Clean(match[1]); matchesRegexp(`^/(?:`+roots+`)(?:/|$)`, name) {
				paths = append(paths, name)
			}
		}
	}
	return paths
}

// findPossibleData returns the absolute paths in texts that are outside the system's folders, and are no part of a URL with a host.
func findPossibleData(texts ...string) []string {
	text := cachedRegexp(`\w://[^/\s]\S*`).ReplaceAllString(strings.Join(texts, " "), "")
	return slices.DeleteFunc(findPathsBelow(`[\pL\pN_.@+-]+`, text), func(name string) bool {
		return !mayHaveData(name) || matchesRegexp(`^/(?:`+systemRoots+`)(?:/|$)`, name)
	})
}

// formatFolders names the first of some paths, without those that are inside an earlier one.
func formatFolders(paths []string) string {
	var named []string
	for _, name := range paths {
		isKnown := slices.ContainsFunc(named, func(known string) bool { return strings.HasPrefix(name+"/", known+"/") })
		if !isKnown && len(named) < maxNamedFolders {
			named = append(named, name)
		}
	}
	return textutil.AndList(named)
}

// pinChildrenWithData pins the children that have data on this machine, and warns of those that may have some.
func (d *draft) pinChildrenWithData(src *source) {
	node := cmp.Or(src.Node, defaultNodeName())
	files := envFiles{src: src, byName: make(map[string]envFile)}
	var pinned, unsure []string
	for _, c := range d.children {
		if c.leftOutBecause != "" || c.valueOf("each_node") != "" {
			continue
		}
		data, maybe := c.findData(files)
		for _, name := range maybe {
			if matchesRegexp(dataNames, name) {
				data = append(data, name)
			}
		}
		switch {
		case len(data) > 0:
			c.pinToNodes(node)
			c.addRemark("It runs only on the node that has its data in %s. If it keeps nothing there, remove move_after and nodes.", formatFolders(data))
			pinned = append(pinned, c.id)
		case len(maybe) > 0:
			c.addRemark("import cannot tell whether it keeps data in %s. If so, add move_after: never and nodes: %s, or a move leaves the data behind.",
				formatFolders(maybe), yamlList([]string{node}))
			unsure = append(unsure, c.id+" in "+formatFolders(maybe))
		}
	}
	if len(pinned) > 0 && src.Node == "" {
		d.addWarning("no node was found on this machine, so programs with data are pinned to its host name, %s; "+
			"if the node with their data has another name, import again with --node NAME", node)
	}
	if len(unsure) > maxNamedFolders {
		unsure = append(unsure[:maxNamedFolders], "others")
	}
	if len(unsure) > 0 {
		d.addWarning("import cannot tell whether these keep data on this machine: %s; add `move_after: never` and `nodes: %s` to each that does, "+
			"or it may start on another node without its data", strings.Join(unsure, ", "), yamlList([]string{node}))
	}
}

// defaultNodeName returns the name that a new node on this machine would get.
func defaultNodeName() string {
	name, _ := os.Hostname()
	return cmp.Or(name, "NODE")
}

// pinToNodes lets the child start only on the nodes, or without any, keeps it where it has run.
func (c *child) pinToNodes(nodes ...string) {
	c.setKey("move_after", "never", nil)
	if len(nodes) > 0 {
		c.setKey("nodes", yamlList(nodes), nil)
	}
	if order := c.findOrAddKey("update").findKey("order"); order != nil && order.value == "start_first" {
		c.addWarning("it is pinned to its data, which two processes must not share, so its updates stop first in spite of start-first")
		c.setKey("replicas", cmp.Or(c.valueOf("replicas"), "1"), nil) // the other keys of update need it
		order.value = "stop_first"
	}
	if c.valueOf("spread") == "strict" && len(nodes) == 1 {
		c.addWarning("it is pinned to %s, where only one of its replicas may run; add the nodes of the others to `nodes`", nodes[0])
	}
}

// findData returns the paths of the machine in which the child keeps data, and those in which it may.
func (c *child) findData(files envFiles) (data, maybe []string) {
	if c.hasImage() { // its other keys have paths of the container
		return c.findDataInHostMounts()
	}
	texts := c.listTextsWithPaths()
	for _, name := range slices.Concat(c.machinePaths, c.textsOfKey("dir")) {
		target, _ := filepath.EvalSymlinks(name) // it need not exist here
		texts = append(texts, name, target)
		if mayHaveData(name) {
			maybe = append(maybe, path.Clean(name))
		}
	}
	data, maybe = slices.Concat(c.dataFolders, findPathsBelow(dataRoots, texts...)), append(maybe, findPossibleData(texts...)...)
	for _, name := range c.textsOfKey("env_file") {
		file := files.readValues(strings.TrimPrefix(name, "-"))
		data, maybe = append(data, file.data...), append(maybe, file.maybe...)
	}
	for _, account := range c.textsOfKey("user") {
		home, _ := lookupHomeDir(account)
		data = append(data, findPathsBelow("var/lib", home)...) // stock accounts such as mail have their homes in the other roots
	}
	return data, maybe
}

// mayHaveData reports whether a folder that a program works in, or may write to, could have data that matters.
func mayHaveData(folder string) bool {
	return path.IsAbs(folder) && !matchesRegexp(`^/((var/)?tmp)?$|^/(var/)?(run|log|cache|lock|dev|proc|sys)(/|$)`, path.Clean(folder))
}

// findDataInHostMounts is findData for a child with an image.
func (c *child) findDataInHostMounts() (data, maybe []string) {
	for _, e := range c.findOrAddKey("mounts").below {
		keys, err := spec.ReadDocument("", []byte(e.value))
		if err != nil || !keys.IsMap {
			continue
		}
		mount := sectionFromMap("", keys)
		host := mount.peekSetting("host").textOrEmpty()
		data = append(data, findPathsBelow(dataRoots, host)...)
		if mount.peekSetting("read_only").textOrEmpty() != "true" && mayHaveData(host) {
			maybe = append(maybe, host)
		}
	}
	return data, maybe
}

// listTextsWithPaths returns the arguments, variables, hooks and other values of the child that may name its data. Programs
// and their search path are no data.
func (c *child) listTextsWithPaths() []string {
	run := c.textsOfKey("run")
	texts := run[min(1, len(run)):]
	for _, variable := range c.findOrAddKey("env").below {
		if variable.key != "PATH" {
			texts = append(texts, variable.listTexts()...)
		}
	}
	for _, key := range []string{"before_start", "after_start", "before_stop", "after_stop", "pid_file"} {
		texts = append(texts, c.textsOfKey(key)...)
	}
	return texts
}

func (c *child) textsOfKey(key string) []string {
	return cmp.Or(c.findKey(key), &yamlEntry{}).listTexts()
}

// listTexts returns the scalars at and below e, without their quotes.
func (e *yamlEntry) listTexts() (texts []string) {
	var visit func(v *spec.Value)
	visit = func(v *spec.Value) {
		if v.Text != "" {
			texts = append(texts, v.Text)
		}
		for _, item := range v.Items {
			visit(item)
		}
	}
	if v, err := spec.ReadDocument("", []byte("["+e.value+"]")); err == nil { // an invalid value will be dropped
		visit(v)
	}
	for _, below := range e.below {
		texts = append(texts, below.listTexts()...)
	}
	return texts
}

// envFiles reads each environment file once, however many children have it.
type envFiles struct {
	src    *source
	byName map[string]envFile
}

// envFile has the paths that the variables of a file name, as child.findData returns them.
type envFile struct{ data, maybe []string }

func (files envFiles) readValues(name string) envFile {
	file, isKnown := files.byName[name]
	if isKnown {
		return file
	}
	text, err := files.src.readFile(name)
	if _, statErr := os.Stat(files.src.absPath(name)); err != nil && !os.IsNotExist(statErr) {
		file.maybe = []string{"the folders that " + name + " names"} // only root may read it, perhaps
	}
	for line := range strings.Lines(text) {
		if !isBlankOrComment(line, "#;") && !matchesRegexp(`^\s*(export\s+)?PATH\s*=`, line) {
			file.data, file.maybe = append(file.data, findPathsBelow(dataRoots, line)...), append(file.maybe, findPossibleData(line)...)
		}
	}
	file.data, file.maybe = file.data[:min(len(file.data), maxSettings)], file.maybe[:min(len(file.maybe), maxSettings)]
	files.byName[name] = file
	return file
}
