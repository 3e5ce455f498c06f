package spec

import (
	"fmt"
	"maps"
	"slices"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/tree"
)

// This file makes sure that each $(NAME) in a file is either filled in or refused.

// variableRule says what $(NAME) means in the value of a key.
type variableRule int

const (
	noVariables  variableRule = iota // it is refused
	anyVariable                      // expand.Program fills it in, and findExpansionErrors checks the name
	onlyInstance                     // expand.FillPaths fills in SELFWARE_INSTANCE, and other names are refused
	ownRule                          // the key has its own rule
)

// variableRules has the rule for each key that allows $(NAME), by entry.field. So a new key refuses it.
var variableRules = map[string]variableRule{
	"Program.Argv": anyVariable, "Container.Entrypoint": anyVariable, "Program.Env": anyVariable,
	"Program.BeforeStart": anyVariable, "Program.AfterStart": anyVariable, "Program.BeforeStop": anyVariable, "Program.AfterStop": anyVariable,
	"Program.Reload": anyVariable, "Hook.Argv": anyVariable,
	"Probe.TCP": anyVariable, "Probe.HTTP": anyVariable, "Probe.GRPC": anyVariable, "Probe.Exec": anyVariable,
	"Readiness.TCP": anyVariable, "Readiness.HTTP": anyVariable, "Readiness.GRPC": anyVariable, "Readiness.Exec": anyVariable,
	"Liveness.TCP": anyVariable, "Liveness.HTTP": anyVariable, "Liveness.GRPC": anyVariable, "Liveness.Exec": anyVariable,

	"Program.Dir": onlyInstance, "Program.PIDFile": onlyInstance, "Program.EnvFile": onlyInstance, "Program.WatchFiles": onlyInstance,
	"Program.Writes": onlyInstance, "Log.To": onlyInstance, "Log.File": onlyInstance, "Volume.Subfolder": onlyInstance, "Mount.Host": onlyInstance,

	"Site.URLs":             ownRule,
	"Program.EncryptEnv":    ownRule, // a password may have any text; see checkValuesToEncrypt
	"ImageInfo.HealthCheck": ownRule, // it is a record of what the image says, and no setting
}

// checkVariables reports each $(NAME) that a rule does not allow in the value n of the current key. It leaves out the maps that
// a table has read, because their keys have their own rules.
func (r *reader) checkVariables(n *node, rule variableRule) {
	if rule == ownRule || r.readByTable[n] {
		return
	}
	for _, item := range n.items {
		r.checkVariables(item, rule)
	}
	for _, p := range n.pairs {
		r.checkVariables(p.key, noVariables)
		r.checkVariables(p.value, rule)
	}
	for _, name := range expand.Names(n.text) {
		if rule == anyVariable || rule == onlyInstance && name == tree.EnvInstance {
			continue
		}
		name = textutil.Shorten(name, maxQuoted)
		hint := "write the value itself; variables are for commands, env and health checks"
		if rule == onlyInstance {
			hint = "a path can have only $(" + tree.EnvInstance + "), so pass it to the program in run or env instead"
		}
		r.addError(n, hint, "$(%s) is not expanded in %s", name, r.key)
		return
	}
}

// resolveInstanceVariable sets Program.FillsInstance for the worker d, whose complete program is p. A changed Program restarts
// its process, so the field is set only where it makes a difference.
func (c *checker) resolveInstanceVariable(d *draft, p *tree.Program) {
	paths := expand.ListInstancePaths(p)
	if len(paths) > 0 && !d.hasInstances() {
		at := d.node.findText(paths[0])
		c.addError(at, fmt.Sprintf("it needs replicas, each_node or a pool; write $$(%s) for the text itself", tree.EnvInstance),
			"the path %q has $(%s), but this child has no instances", textutil.Shorten(paths[0], maxQuoted), tree.EnvInstance)
	}
	for _, v := range p.Volumes {
		isAtVolume := func(m tree.Mount) bool { return m.Path == v.Path }
		if v.Shared && expand.HasInstance(v.Subfolder) && slices.ContainsFunc(d.templateOrSelf().container.FirstContent, isAtVolume) {
			c.addError(d.nodeFor("first_content"), "leave out shared and subfolder, so that each instance has a volume of its own",
				"first_content fills the volume %s only once, so the subfolders of later instances would stay empty", v.Name)
		}
	}
	d.program.FillsInstance = len(paths) > 0
	if d.program.ExpandEnv && d.hasInstances() && !d.isNamedPool() {
		expand.Rewrite(*p, func(_ string, _ expand.Place, text string) string {
			d.program.FillsInstance = d.program.FillsInstance || expand.HasInstance(text)
			return text
		})
	}
}

// findText returns the first value in n that has exactly this text, or else n.
func (n *node) findText(text string) *node {
	inside := slices.Clone(n.items)
	for _, p := range n.pairs {
		inside = append(inside, p.value)
	}
	for _, child := range inside {
		if found := child.findText(text); found.text == text {
			return found
		}
	}
	return n
}

// checkValuesToEncrypt refuses the variables that a value to encrypt cannot have by chance. Its errors do not show the value.
func (c *checker) checkValuesToEncrypt(d *draft) {
	for _, variable := range slices.Sorted(maps.Keys(d.env)) {
		for _, name := range expand.Names(d.env[variable].encrypt) {
			if name == tree.EnvInstance || d.program.Uses[name] != "" {
				at, _ := d.nodeFor("env").get(variable)
				c.addError(at.key, "encrypt only the secret part, and put the two together in another variable",
					"$(%s) is not expanded in the encrypted value of env.%s", name, textutil.Shorten(variable, maxQuoted))
			}
		}
	}
}
