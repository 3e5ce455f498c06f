package agent

import (
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// expandVariables replaces $(NAME) in the program of a launch, and completes its environment and its
// folders. ports has the values of the variables of its ports and uses.
func (a *Agent) expandVariables(o *order, ports tree.Variables, how *Launch) error {
	filled := *o
	how.Folders = a.foldersOf(how.Path, o.instance, o.program, o.sharedUses)
	how.writers = a.placeWriters(o.writers)
	values := withFolderVariables(ports, o.program, how.Folders)
	switch {
	case o.program.ExpandEnv:
		result := expand.Program(o.program, withInstanceName(values, o))
		if len(result.Mistakes) > 0 {
			return result.Mistakes[0]
		}
		var entries []string
		for _, name := range slices.Sorted(maps.Keys(result.SecretEnv)) {
			if !strings.HasPrefix(name, reservedEnvPrefix) {
				entries = append(entries, name+"="+result.SecretEnv[name])
			}
		}
		entries, err := expand.FillSecrets(entries, how.Secrets.Env)
		if err != nil {
			return err
		}
		filled.program, how.Secrets.Env = result.Program, append(how.Secrets.Env, entries...)
	case len(o.program.Ports)+len(o.program.Uses) > 0 || how.Folders != nil:
		filled.program = o.program.With(values)
	}
	if o.program.Container != nil {
		how.Hostname, how.Hosts = hostsOf(how.Path, o, a.cfg.Ports.Services(), a.cfg.Ports.Networks())
		how.defaultHostname, how.aliases = defaultHostnameOf(how.Path, o), aliasesOf(how.Path, o)
		how.access = netmap.NewAccess(how.Path, o.program.Uses, ports)
	}
	how.Program = filled.program
	how.Env = buildEnv(a.cfg.Env, a.cfg.Node.Name, how.Ref, &filled)
	return nil
}

// withInstanceName returns values, together with SELFWARE_INSTANCE if the program of an order may use it.
func withInstanceName(values tree.Variables, o *order) tree.Variables {
	if !tree.ValidInstanceName(o.instance) && !o.program.FillsInstance {
		return values
	}
	all := tree.Variables{EnvInstance: o.instance}
	maps.Copy(all, values)
	return all
}
