package importer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
)

// This file finds unknown keys and misspelled values, and applies the table in compose_keys.go to the keys that are no settings of
// a section. Its notes add no comments to the tree file. They show no values, because any value may come from an env file.

const (
	// maxKeyWarnings limits these notes for each service, and for the rest of the project.
	maxKeyWarnings = 50
	// maxKeyTypos is the edit distance up to which a known key is suggested.
	maxKeyTypos = 2
)

// checkAllKeys checks all keys of the project, at any depth.
func (p *composeProject) checkAllKeys() {
	top := keyChecker{keySchema: projectSchema, notes: &p.d.notes, ignored: listIgnoredKeys(p.Other)}
	top.checkKeys("", slices.Concat(p.Other.Items, p.Unmerged))
	top.checkPlaceholders("", p.Other)
	for _, v := range p.Unmerged {
		if v.Key == extensionKey && p.isFlat() && !top.ignored.coversKey(v.Key) {
			top.notes.warnOfKey(v.Key, v, "it has no effect at the top of an included file; move it to the main file")
		}
	}
	for _, s := range p.services {
		k := keyChecker{keySchema: serviceSchema, notes: &s.c.notes, ignored: listIgnoredKeys(s.Settings), settings: slices.Concat(s.settings, s.hookSettings)}
		if !s.c.hasImage() {
			k.rules = nil // the comments of a program on the machine name volumes, networks and so on as a whole
		}
		k.checkKeys("", slices.Concat(s.Settings.Items, s.Extends))
		k.checkPlaceholders("", s.Settings)
		k.checkPlaceholdersInEnvFiles(s.Service)
		s.mistakenKeys = k.mistaken
		if s.c.hasImage() {
			s.refuseUndeclaredNetworks()
		}
	}
}

// keyChecker compares a service, or the rest of a project, with its schema.
type keyChecker struct {
	keySchema
	notes    *notes
	ignored  ignoredKeys
	settings []*setting // the keys to which the conversion has applied the rules already
	mistaken []string   // the paths of the unknown keys and the misspelled values that were found
	count    int        // of the notes
}

// checkKeys checks the items of the map at the path parent, and everything inside them.
func (k *keyChecker) checkKeys(parent string, items []*compose.Value) {
	known := strings.Fields(k.keysByPath[parent])
	for _, v := range items {
		switch path := strings.TrimPrefix(parent+"."+v.Key, "."); {
		case strings.HasPrefix(v.Key, "x-") || k.ignored.coversKey(path):
		case !slices.Contains(known, v.Key):
			k.noteMistake(path, v, unknownKey+"; "+adviseOnUnknownKey(v.Key, known))
		case k.findChoices(path, v) != "":
			k.noteMistake(path, v, unknownValue+"; write "+k.findChoices(path, v))
		default:
			k.checkKnownKey(path, v)
		}
	}
}

func (k *keyChecker) noteMistake(path string, v *compose.Value, why string) {
	if k.count < maxKeyWarnings {
		k.notes.refuseKey(path, v, why)
		k.mistaken = append(k.mistaken, path)
		k.count++
	}
}

// findChoices returns the values that a key can have, if it has another. Otherwise it returns "".
func (k *keyChecker) findChoices(path string, v *compose.Value) string {
	if slices.Contains(strings.Fields(k.booleans), path) && (v.IsList || !matchesRegexp(`^(?i:|true|false|yes|no|y|n|on|off)$`, v.Text)) {
		return "true or false"
	}
	if c, isListed := k.choices[path]; isListed && !matchesRegexp("^(|"+strings.ReplaceAll(c.words+" "+c.more, " ", "|")+")$", v.Text) {
		return "one of " + strings.ReplaceAll(c.words, " ", ", ")
	}
	return ""
}

func (k *keyChecker) checkKnownKey(path string, v *compose.Value) {
	isSetting := slices.ContainsFunc(k.settings, func(s *setting) bool { return s.Key == path })
	if rule, isOwn := findKeyRule(k.rules, path, v); isOwn && !isSetting && (v.Text != "" || len(v.Items) > 0) {
		switch {
		case rule.outcome == refused:
			k.noteMistake(path, v, rule.why)
		case rule.outcome == warned && k.count < maxKeyWarnings/2: // warnings must leave room for errors
			k.notes.warnOfKey(path, v, rule.why)
			k.count++
		}
	}
	entries := []*compose.Value{v}
	if v.IsList || matchesKeyPatterns(path, k.namedMaps) {
		entries = v.Items
	}
	for _, entry := range entries {
		if entry.IsMap && k.keysByPath[path] != "" {
			k.checkKeys(path, entry.Items)
		}
	}
}

// swarmPlaceholder matches a template that Swarm fills in for each task, such as {{.Task.Slot}} or {{index .Service.Labels "a"}}.
const swarmPlaceholder = `\{\{(?:[^}]*[^\w}])?(\.(?:Task|Node|Service)\.\w*)`

// checkPlaceholders refuses Swarm's placeholders in v, which is at path. Extensions of other tools may hold unused anchors.
func (k *keyChecker) checkPlaceholders(path string, v *compose.Value) {
	k.checkPlaceholder(path, v, v.Key+" "+v.Text)
	for _, item := range v.Items {
		switch {
		case !v.IsMap:
			k.checkPlaceholders(path, item)
		case path != "" || !strings.HasPrefix(item.Key, "x-") || strings.HasPrefix(item.Key, extensionKey):
			k.checkPlaceholders(strings.TrimPrefix(path+"."+item.Key, "."), item)
		}
	}
}

func (k *keyChecker) checkPlaceholdersInEnvFiles(s *compose.Service) {
	for _, f := range s.EnvFiles {
		for _, e := range f.Entries {
			k.checkPlaceholder("env_file", &compose.Value{File: f.Name, Line: e.Line}, e.Value)
		}
	}
}

func (k *keyChecker) checkPlaceholder(path string, at *compose.Value, text string) {
	if m := cachedRegexp(swarmPlaceholder).FindStringSubmatch(text); m != nil && !k.ignored.coversKey(path) {
		k.noteMistake(path, at, "only Swarm fills in {{"+textutil.Shorten(m[1], maxQuoted)+"}}, so all replicas would get the same text; "+
			"write the value out, with one service for each replica if they must differ")
	}
}

func adviseOnUnknownKey(key string, known []string) string {
	advice, least := "check its spelling and its indentation", min(maxKeyTypos, len(key)/3)+1
	for _, name := range known {
		if len(key) > len(name)+maxKeyTypos {
			continue
		}
		if distance := textutil.EditDistance(strings.ToLower(key), name); distance < least {
			advice, least = fmt.Sprintf("did you mean %s?", name), distance
		}
	}
	return advice
}
