package composedeploy

import (
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/tree"
)

// This file finds the values that fall back to their defaults. The running tree does not record where a value came from, but
// a value from an env file or from the environment is encrypted there.

// ArgumentPrefix begins the names of the variables that hold words of commands.
const ArgumentPrefix = "COMPOSE_ARG_"

func (l *riskList) addDefaultValues(s *compose.Service, old, now *tree.ChildSpec) {
	own := s.Settings.Get("x-selfware")
	add := func(what string, variables ...string) {
		if len(variables) > 0 {
			l.AddHarmful(what+" of "+now.ID+" loses its value, and falls back to its default",
				"set "+textutil.AndList(variables)+" in the env file that had it at the last deploy, usually .env")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(old.Program.SecretEnv)) {
		isInherited := slices.ContainsFunc(s.Environment, func(v compose.Variable) bool { return v.Name == name && v.IsFromOutside })
		switch {
		case now.Program.EncryptEnv[name] != "" || now.Program.SecretEnv[name] != "":
		case name == tree.EnvPort: // a service with ports gets it from its node
		case strings.HasPrefix(name, ArgumentPrefix):
			for _, key := range strings.Fields("entrypoint command healthcheck post_start pre_stop run before_start after_start before_stop after_stop") {
				add("a word in the "+key, listEmptyVariables(s.Settings.Get(key), own.Get(key))...)
			}
		case now.Program.Env[name] == "" && (isInherited || len(s.EnvFiles) > 0 && s.Settings.Get("environment").Get(name).IsNull):
			add("the variable "+name, name) // the default is in the image or in the program
		default:
			add("the variable "+name, listEmptyVariables(s.Settings.Get("environment").Get(name), own.Get("env").Get(name))...)
		}
	}
	for _, v := range own.Get("backup").Get("env").Items {
		if old.Backup != nil && old.Backup.SecretEnv[v.Key] != "" && !v.HasOutsideText() {
			add("the variable "+v.Key+" in the backup", v.EmptyVariables...)
		}
	}
	// The name of an image is never encrypted. A default with a version may just have been raised, so it is not listed.
	if !s.HasBuild && hasVersionTag(old.Program) && !hasVersionTag(now.Program) {
		add("the tag of the image", s.Settings.Get("image").EmptyVariables...)
	}
}

// hasVersionTag reports whether the tag of a program's image has a digit, unlike latest or main.
func hasVersionTag(p *tree.Program) bool {
	if p.Container == nil {
		return false
	}
	_, tag, _ := strings.Cut(p.Container.Image[strings.LastIndex(p.Container.Image, "/")+1:], ":")
	return strings.ContainsAny(tag, "0123456789")
}

func listEmptyVariables(settings ...*compose.Value) (names []string) {
	for _, setting := range settings {
		for v := range setting.All() {
			names = append(names, v.EmptyVariables...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
