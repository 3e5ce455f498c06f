package importer

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/treeinfo/wellknown"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file has the errors and warnings of a Compose project that is converted for apply.

// checkLoadedProject finds the mistakes after which a conversion would make no sense.
func (p *composeProject) checkLoadedProject(flags compose.Flags) {
	switch f := p.flat; {
	case p.Name == "":
		f.addError("the project has no name, and the name of its folder may differ between checkouts; add the line `name: %s` to the file %s, or give --project-name",
			toIdentifier(p.NormalizedName), cmp.Or(compose.FindClusterFile(p.src.dir), p.src.absPath(compose.ClusterFile)))
	case !tree.ValidID(p.Name):
		f.addError("%.100q cannot be the name of a tree; try %s", p.Name, toIdentifier(p.Name))
	case len(p.Services) == 0:
		f.addError("it has no service to start; if the services have profiles, give --profile")
	}
	for _, problem := range p.Problems {
		if !problem.IsHarmless && !problem.IsAboutUnusedFiles {
			p.flat.addError("%s: %s", problem.What, problem.Why)
		}
	}
	for _, what := range p.Incomplete {
		p.flat.addError("%s %s", what, usesUnsetVariable)
	}
	for _, s := range p.Services {
		if s.Image == "" && !s.HasBuild && s.Err == nil {
			p.flat.addError("the service %q (%s) has neither image nor build; check its name. A program without an image needs a tree file of its own",
				s.Name, formatPosition(s.Settings.File, s.Settings.Line))
		}
		p.checkVariablesAreSet(s.Settings)
		p.checkEnvFiles(s, flags)
	}
	for _, key := range []string{"volumes", "secrets", "configs", extensionKey, composedata.Extension} {
		p.checkVariablesAreSet(p.Other.Get(key))
	}
	p.checkMisplacedSettings()
	p.flat.LeftOut = append(p.flat.LeftOut, flags.EnvFiles...)
	p.listFilesNotToShip()
}

const usesUnsetVariable = "uses a variable that is not set; set that variable, or write $$ for a dollar sign"

func (p *composeProject) checkVariablesAreSet(settings *compose.Value) {
	for v := range settings.All() {
		if v.UnsetVariable != "" {
			p.flat.unset = append(p.flat.unset, v)
		}
	}
}

func (p *composeProject) checkEnvFiles(s *compose.Service, flags compose.Flags) {
	for _, f := range s.EnvFiles {
		name := p.pathFromTreeFile(f.Path)
		switch isMissing := errors.Is(f.Err, fs.ErrNotExist); {
		case isMissing && !f.IsOptional:
			p.flat.addError("the env_file %s does not exist; create it", name)
		case f.Err != nil && !isMissing:
			p.flat.addError("the env_file %s: %v", name, f.Err)
		case f.Err == nil && name == "./.env" && len(flags.EnvFiles) > 0 && !slices.Contains(flags.EnvFiles, f.Path) && p.OtherName() == "": // or else it is a risk
			p.d.addWarning("as in Compose, --env-file only fills in ${…}, so services with `env_file: .env` still get the values of .env; "+
				"to replace those, give the services `env_file: !override %s` in another Compose file", p.pathFromTreeFile(flags.EnvFiles[0]))
		}
		for _, e := range f.Entries {
			if e.HasUnsetVariable {
				p.flat.addError("%s (%s) %s", e.Name, formatPosition(name, e.Line), usesUnsetVariable)
			}
		}
	}
}

// warnOfOmittedDotenv warns if the service could read .env from a shipped folder under Compose, and has no env_file.
func (s *composeService) warnOfOmittedDotenv(m compose.Mount) {
	if s.p.isFlat() && len(s.EnvFiles) == 0 && paths.IsWithin(s.p.src.dir, m.Source) && pathExists(s.p.src.absPath(".env")) {
		s.c.noteSkipped(".env", "it is not shipped with the code; if the program reads it, give the service `env_file: .env`")
	}
}

// collectNotes turns the notes of the child into errors and warnings, except those that the service asks to ignore.
func (s *composeService) collectNotes() {
	f, c := s.p.flat, s.c
	if c.leftOutBecause != "" {
		if !c.isUnneeded {
			f.addError("%s: %s", s.Name, c.leftOutBecause)
		}
		return
	}
	ignored, withoutValues := listIgnoredKeys(s.Settings), s.newOutsideTextRemover()
	for i, note := range slices.Concat(c.warnings, c.skipped) {
		key, cannotWork := c.keyOfSkipped[note]
		key = cmp.Or(key, cachedRegexp(`^[\w.-]*`).FindString(note)) // the note about a setting begins with its key
		note = withoutValues.Replace(note)
		switch {
		case ignored.coversKey(key):
		case i >= len(c.warnings) && slices.Contains(s.mistakenKeys, key): // it has a more exact note
		case cannotWork && slices.Contains(s.mistakenKeys, key) && isMisspelling(note):
			f.addError("%s: %s", s.Name, note)
		case cannotWork && key == routesKey:
			f.addError("%s: %s. To publish the service, give it `%s: {url: URL, ignore: [%s]}`; without url, it stays private", s.Name, note, extensionKey, key)
		case cannotWork:
			f.addError("%s: %s. Give the service `%s: {ignore: [%s]}` to deploy it without that, or `profiles: [local]` to leave it out", s.Name, note, extensionKey, key)
		default:
			f.Warnings = append(f.Warnings, s.Name+": "+note)
		}
	}
}

// collectProjectNotes is collectNotes for the keys outside the services.
func (p *composeProject) collectProjectNotes() {
	for _, note := range p.d.warnings {
		switch key := p.d.keyOfSkipped[note]; {
		case key == "" || key == routesKey:
			p.flat.Warnings = append(p.flat.Warnings, note)
		case isMisspelling(note):
			p.flat.addError("%s", note)
		default:
			p.flat.addError("%s. Add `%s: {ignore: [%s]}` at the top of the file to deploy without that", note, extensionKey, key)
		}
	}
}

// isMisspelling reports whether a note is about an unknown key or value. Such an error does not advise ignore.
func isMisspelling(note string) bool {
	return strings.Contains(note, unknownKey) || strings.Contains(note, unknownValue)
}

// explainRefusals reports the errors in the tree file at the lines of the Compose files from which they come.
func (p *composeProject) explainRefusals(refused spec.Errors, written *treeWriter) {
	for _, r := range refused {
		where := path.Base(cmp.Or(r.Path, p.Name))
		if e := written.entries[min(max(r.Line, 1), len(written.entries))-1]; e != nil && e.from != nil {
			where += fmt.Sprintf(" (%s)", formatPosition(e.from.file, e.from.Line))
		}
		p.flat.addError("%s: %s", where, strings.TrimSuffix(r.Msg+"; "+r.Hint, "; "))
	}
}

// checkPortsOfURLs refuses a tree that has a URL, and also publishes one of the ports at which the nodes serve URLs.
func (p *composeProject) checkPortsOfURLs() {
	children := p.flat.Tree.Children
	if !slices.ContainsFunc(children, func(c tree.ChildSpec) bool { return len(c.Sites) > 0 }) {
		return
	}
	for _, c := range children {
		for _, port := range c.Program.Ports {
			if (port.Publish == 80 || port.Publish == 443) && port.Protocol != tree.ProtocolUDP {
				p.flat.addError("%s: it publishes port %d, which the nodes need for url; give the service `%s: {ports: {%s: null}}`, "+
					"or `profiles: [local]` if it is not needed on the cluster", c.ID, port.Publish, extensionKey, port.Name)
			}
		}
	}
}

// checkDatabasesRunOnce refuses a database whose instances would write to one volume. One replica is enough for that, because
// an update starts a second. PostgreSQL's lock file does not prevent it, since each container has its own process IDs.
func (p *composeProject) checkDatabasesRunOnce() {
	for _, c := range p.flat.Tree.Children {
		s := p.byName[c.ID]
		isAccepted := s != nil && slices.Contains(listIgnoredKeys(s.Settings), "replicas")
		if !c.Many() || c.Program.Container == nil || isAccepted {
			continue
		}
		for _, v := range c.Program.Volumes {
			if v.Shared && !v.ReadOnly && wellknown.IsDatabase(c.Program.Container.Image, v.Path) {
				p.flat.addError("%s: with replicas or start_first, two of its processes would write to the volume %s, which corrupts a database; "+
					"remove that setting, and use `mirror` for a second copy. If it is not a database, give it `%s: {ignore: [replicas]}`", c.ID, v.Name, extensionKey)
			}
		}
	}
}

// checkEditsAreKept refuses to drop the URLs, mirrors and backups that a user has added to an imported tree file. running has
// the children of that tree.
func (p *composeProject) checkEditsAreKept(running []tree.ChildSpec) {
	for _, old := range running {
		p.checkEditsAreKept(old.Children)
		i := slices.IndexFunc(p.flat.Tree.Children, func(c tree.ChildSpec) bool { return c.ID == old.ID })
		if i < 0 || old.Program == nil || p.byName[old.ID] == nil {
			continue
		}
		kept := append(listProtectedKeys(p.flat.Tree.Children[i]), settingOf(p.byName[old.ID].extension()).itemTexts()...)
		for _, key := range listProtectedKeys(old) {
			if !slices.Contains(kept, key) {
				p.flat.addError("%s: the running tree gives it `%s`, which would be lost; copy that key from `selfware-node tree %s --file` to the service's %s, "+
					"or write `%[2]s: null` there to remove it", old.ID, key, p.Name, extensionKey)
			}
		}
	}
}

// listProtectedKeys returns the keys of a worker whose loss would endanger its data, or would close or open its site.
func listProtectedKeys(c tree.ChildSpec) (keys []string) {
	for key, isSet := range map[string]bool{
		"mirror": c.Program.Mirror != 0, "backup": c.Backup != nil, "url": len(c.Sites) > 0,
		"certificate": slices.ContainsFunc(c.Sites, func(s tree.Site) bool { return s.Certificate != "" }),
		"allow":       slices.ContainsFunc(c.Sites, func(s tree.Site) bool { return len(s.Allow) > 0 }),
		"basic_auth":  slices.ContainsFunc(c.Sites, func(s tree.Site) bool { return s.BasicAuth != "" }),
	} {
		if isSet {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}
