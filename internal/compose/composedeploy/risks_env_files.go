package composedeploy

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/internal/syntax/composeenv"
	"github.com/selfware/selfware/tree"
)

// This file compares the env files of services with what the running revisions have recorded about theirs.

// OtherProject is a running tree that was deployed from a Compose file.
type OtherProject struct {
	Tree tree.Spec
	// Variables is apitype.FileVersion.Variables of its current revision.
	Variables []string
}

// mayHaveUsed reports whether the running revision has got values from an env file. Version 0.9 records the entries, but not their
// files.
func (l *riskList) mayHaveUsed(f compose.EnvFile) bool {
	hasRecord := func(prefix string) bool {
		return slices.ContainsFunc(l.RunningVariables, func(name string) bool { return strings.HasPrefix(name, prefix) })
	}
	lacksFileRecords := len(l.RunningVariables) == 0 || hasRecord(compose.EnvFilePrefix) && !hasRecord(compose.EnvFileRecordPrefix)
	return len(l.Running.Children) > 0 && (lacksFileRecords || slices.Contains(l.RunningVariables, f.Record()))
}

func (l *riskList) hasLostAllEntries(f compose.EnvFile) bool {
	return !f.HasValues() && l.mayHaveUsed(f)
}

// addSharedEnvFiles lists the env files of a project's first tree that a second tree begins to get, although --env-file names
// another. As in Compose, that flag only fills in ${…}.
func (l *riskList) addSharedEnvFiles(workers map[string]*tree.ChildSpec) {
	for _, id := range slices.Sorted(maps.Keys(workers)) {
		s := l.Services[id]
		if s == nil || len(l.Flags.EnvFiles) == 0 {
			continue
		}
		for _, f := range s.EnvFiles {
			if !f.HasValues() || slices.Contains(l.Flags.EnvFiles, f.Path) || l.mayHaveUsed(f) {
				continue
			}
			if first := l.findFirstTree(id, f); first != "" {
				l.AddHarmful(risk.EnvFileShared, l.Next.Name+" gets the values in "+f.Name+", as "+first+" does, because --env-file only fills in ${…}",
					"give its services `env_file: !override "+filepath.Base(l.Flags.EnvFiles[0])+"` in a further Compose file")
			}
		}
	}
}

// findFirstTree returns the name of another tree of the project whose service with an id gets an env file, or "". That tree may be
// in another cluster, or hidden from the caller. So .env counts as the file of the tree that has the project's own name.
func (l *riskList) findFirstTree(id string, f compose.EnvFile) string {
	for _, other := range l.OtherProjects {
		lacksEntry := func(e composeenv.Entry) bool {
			return e.Value != "" && !slices.Contains(other.Variables, compose.EnvFilePrefix+e.Name)
		}
		hasFile := slices.Contains(other.Variables, f.Record()) || !slices.ContainsFunc(f.Entries, lacksEntry)
		if hasFile && indexWorkers(other.Tree.Children)[id] != nil {
			return other.Tree.Name
		}
	}
	if f.Name == ".env" {
		return l.Compose.OtherName()
	}
	return ""
}

// addForgottenEnvFile lists a second tree that gets the values of .env, because its deploy lacks the --env-file that it had.
func (l *riskList) addForgottenEnvFile() {
	if len(l.Flags.EnvFiles) > 0 || !slices.Contains(l.RunningVariables, compose.EnvFileFlagRecord) {
		return
	}
	hasDotenv := slices.ContainsFunc(l.Compose.EnvFiles, func(path string) bool { return filepath.Base(path) == ".env" })
	if first := l.Compose.OtherName(); first != "" && hasDotenv {
		l.AddHarmful(risk.EnvFileShared, l.Next.Name+" was deployed with --env-file, and now gets the values in .env, as "+first+" does",
			"give the same files and flags as at its last deploy")
	}
}
