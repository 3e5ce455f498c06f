package composedeploy

import (
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/tree"
)

// This file finds the variables that had a value in the running revision, and are missing now.

// addMissingVariables lists all such variables as one risk, because a checkout without its env file lacks many.
func (l *riskList) addMissingVariables(before, after map[string]*tree.ChildSpec) {
	var missing []string
	for id, now := range after {
		if s, old := l.Services[id], before[id]; s != nil && old != nil {
			missing = append(missing, l.listMissingInService(s, old, now)...)
		}
	}
	if len(l.RunningVariables) > 0 {
		missing = append(missing, l.keepLostVariables(l.Compose.ListEmptyVariables())...)
	}
	slices.Sort(missing)
	missing = slices.Compact(missing)
	switch len(missing) {
	case 0:
	case 1:
		l.AddHarmful(risk.VariableMissing, "the variable "+missing[0]+" has a value in the running revision, but is missing now, so its default would replace that value",
			"set "+missing[0]+" as at the last deploy, usually in .env")
	default:
		l.AddHarmful(risk.VariableMissing, "the variables "+textutil.AndList(missing)+" have values in the running revision, but are missing now, so their "+
			"defaults would replace those values", "set them as at the last deploy, usually in .env")
	}
}

func (l *riskList) listMissingInService(s *compose.Service, old, now *tree.ChildSpec) []string {
	dropped := listDroppedVariables(s, old.Program, now.Program)
	if !slices.ContainsFunc(s.EnvFiles, l.hasLostAllEntries) { // deleting a line is an everyday change
		dropped = slices.DeleteFunc(dropped, func(name string) bool { return !s.NamesVariable(name) })
	}
	if len(l.RunningVariables) == 0 {
		return append(dropped, inferMissingVariables(s, old, now)...)
	}
	dropped = slices.DeleteFunc(dropped, func(name string) bool { return !slices.Contains(l.RunningVariables, compose.EnvFilePrefix+name) })
	return append(dropped, l.keepLostVariables(s.ListEmptyVariables())...)
}

// keepLostVariables returns those of some empty variables that the running revision had. An included project has its own env
// file, so a name can be both empty and set. Such a name is left out, or else every deploy would list it.
func (l *riskList) keepLostVariables(empty []string) []string {
	return slices.DeleteFunc(empty, func(name string) bool { return !slices.Contains(l.RunningVariables, name) || l.Compose.IsSet(name) })
}

// listDroppedVariables returns the encrypted variables that a service with env files no longer has. Their defaults are in the
// image or in the program.
func listDroppedVariables(s *compose.Service, old, now *tree.Program) []string {
	if len(s.EnvFiles) == 0 {
		return nil
	}
	return slices.DeleteFunc(listDecryptedVariables(old, now), func(name string) bool {
		return now.Env[name] != "" || strings.HasPrefix(name, risk.ComposeArgumentPrefix) || !s.Settings.Get("environment").Get(name).IsNull
	})
}

// listDecryptedVariables returns the variables that are encrypted in old, and are plain or absent in now.
func listDecryptedVariables(old, now *tree.Program) []string {
	return slices.DeleteFunc(slices.Collect(maps.Keys(old.SecretEnv)), func(name string) bool {
		isSetByNode := name == tree.EnvPort && !now.HasPortFromEnv()
		return now.EncryptEnv[name] != "" || now.SecretEnv[name] != "" || isSetByNode
	})
}

// inferMissingVariables is for a running revision that has no record of its variables, as none has below level 8. A value that
// came from a variable is encrypted there, in the places that can be.
func inferMissingVariables(s *compose.Service, old, now *tree.ChildSpec) (missing []string) {
	own := s.Settings.Get("x-selfware")
	var places []*compose.Value
	for _, name := range listDecryptedVariables(old.Program, now.Program) {
		isInherited := slices.ContainsFunc(s.Environment, func(v compose.Variable) bool { return v.Name == name && v.IsFromOutside })
		switch {
		case strings.HasPrefix(name, risk.ComposeArgumentPrefix):
			for key := range strings.FieldsSeq("entrypoint command healthcheck post_start pre_stop run before_start after_start before_stop after_stop") {
				places = append(places, s.Settings.Get(key), own.Get(key))
			}
		case isInherited && now.Program.Env[name] == "":
			missing = append(missing, name)
		default:
			places = append(places, s.Settings.Get("environment").Get(name), own.Get("env").Get(name))
		}
	}
	for _, v := range own.Get("backup").Get("env").Items {
		if old.Backup != nil && old.Backup.SecretEnv[v.Key] != "" && !v.HasOutsideText() {
			places = append(places, v)
		}
	}
	// The name of an image is never encrypted. A default with a version may just have been raised, so it is not listed.
	if !s.HasBuild && hasVersionTag(old.Program) && !hasVersionTag(now.Program) {
		places = append(places, s.Settings.Get("image"))
	}
	for _, v := range places {
		missing = append(missing, v.ListEmptyVariables()...)
	}
	return missing
}

// hasVersionTag reports whether the tag of a program's image has a digit, unlike latest or main.
func hasVersionTag(p *tree.Program) bool {
	if p.Container == nil {
		return false
	}
	_, tag, _ := strings.Cut(p.Container.Image[strings.LastIndex(p.Container.Image, "/")+1:], ":")
	return strings.ContainsAny(tag, "0123456789")
}
