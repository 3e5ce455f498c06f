package importer

import (
	"cmp"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/spec"
)

// This file pins children to their machine, so that none starts on another machine with an empty folder. A program without an
// image can keep data anywhere, so it is always pinned. A container reaches the machine only through its mounts.

const (
	// dataRoots matches the folders in which services keep their data.
	dataRoots = `var/(?:lib|spool|mail)`
	// dataNames matches a path with a folder that is named like data, or the file of a database.
	dataNames = `(?i)/(?:data|db|databases?|storage|uploads)(?:/|$)|\.(?:db|sqlite3?)$`
	// maxNamedFolders is how many folders or children a message names.
	maxNamedFolders = 3
)

// isInDataRoot reports whether a path is at or below one of dataRoots.
func isInDataRoot(name string) bool {
	return matchesRegexp(`^/(?:`+dataRoots+`)(?:/|$)`, path.Clean(name))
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

// pinChildren pins the programs without an image, and the containers that mount data of this machine. It warns of the
// containers that may mount some.
func (d *draft) pinChildren(src *source) {
	node := cmp.Or(src.Node, defaultNodeName())
	var hasPinnedProgram, hasPinnedContainer bool
	var unsure []string
	for _, c := range d.children {
		if c.leftOutBecause != "" || c.valueOf("each_node")+c.valueOf("nodes") != "" {
			continue
		}
		data, maybe := c.findDataInHostMounts()
		for _, name := range maybe {
			if matchesRegexp(dataNames, name) {
				data = append(data, name)
			}
		}
		switch {
		case !c.hasImage():
			c.pinToNodes(node)
			hasPinnedProgram = true
		case len(data) > 0:
			c.pinToNodes(node)
			c.addRemark("It runs only on the node that has its data in %s. If it keeps nothing there, remove move_after and nodes.", formatFolders(data))
			hasPinnedContainer = true
		case len(maybe) > 0:
			c.addRemark("import cannot tell whether it keeps data in %s. If so, add move_after: never and nodes: %s, or a move leaves the data behind.",
				formatFolders(maybe), yamlList([]string{node}))
			unsure = append(unsure, c.id+" in "+formatFolders(maybe))
		}
	}
	if hasPinnedProgram {
		d.addRemark("Programs are pinned to %s. If one keeps no data there, remove its move_after and nodes to let it run on any node.", node)
	}
	if (hasPinnedProgram || hasPinnedContainer) && src.Node == "" {
		d.addWarning("no node was found on this machine, so programs are pinned to its host name, %s; "+
			"if their node has another name, import again with --node NAME", node)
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

// mayHaveData reports whether a folder that a container may write to could have data that matters.
func mayHaveData(folder string) bool {
	return path.IsAbs(folder) && !matchesRegexp(`^/((var/)?tmp)?$|^/(var/)?(run|log|cache|lock|dev|proc|sys)(/|$)`, path.Clean(folder))
}

// findDataInHostMounts returns the mounted paths of the machine in which the child keeps data, and those in which it may.
func (c *child) findDataInHostMounts() (data, maybe []string) {
	for _, e := range c.findOrAddKey("mounts").below {
		keys, err := spec.ReadDocument("", []byte(e.value))
		if err != nil || !keys.IsMap {
			continue
		}
		mount := sectionFromMap("", keys)
		host := mount.peekSetting("host").textOrEmpty()
		if isInDataRoot(host) {
			data = append(data, path.Clean(host))
		}
		if mount.peekSetting("read_only").textOrEmpty() != "true" && mayHaveData(host) {
			maybe = append(maybe, host)
		}
	}
	return data, maybe
}
