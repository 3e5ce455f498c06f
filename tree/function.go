package tree

import (
	"github.com/selfware/selfware/tree/message"
)

// A worker may be a function of the program that the node is embedded in, instead of a process
// (Program.Func). A node has a label for each function that it can run. Users cannot set these
// labels, so no node can claim a function by mistake.
const (
	// EmbeddedLabel marks a node that is embedded in another program. It runs functions only.
	EmbeddedLabel = "selfware:embedded"
	funcPrefix    = "func:"
	// LabelYes is the value of these labels.
	LabelYes = "yes"
)

// FuncLabel returns the label of the nodes whose program has registered a function.
func FuncLabel(name string) string { return funcPrefix + name }

// ValidFunc checks the name of a function: 1 to 64 letters, digits, '-', '_' and '.'.
func ValidFunc(name string) error { return validateID(name) }

// validateProgram checks the program of a worker. It must have either a function, or a command or an image, and
// only settings that suit it.
func validateProgram(path string, p *Program) error {
	if err := validateHooks(path, p); err != nil {
		return err
	}
	if err := validateSecrets(path, p); err != nil {
		return err
	}
	if err := validateFiles(path, p.Files); err != nil {
		return err
	}
	if err := validateContainer(path, p); err != nil {
		return err
	}
	switch {
	case p.Func == "" && len(p.Argv) == 0 && p.Container == nil:
		return specError("spec.run.empty", text(path))
	case p.Func == "":
		return nil
	case len(p.Argv) > 0:
		return specError("spec.run.func", text(path))
	}
	if err := ValidFunc(p.Func); err != nil {
		return specError("spec.func", text(path), message.Of(err))
	}
	if what := p.processOnlySetting(); what != "" {
		return specError("spec.func.process", text(path), text(what))
	}
	return nil
}

// processOnlySetting returns the first setting of p that a function cannot have, or "" if there is none.
// A function cannot have most health checks, since it reports itself that it is up and healthy.
func (p *Program) processOnlySetting() string {
	probe, live := p.Probe, p.Liveness
	switch {
	case len(p.EnvFiles()) > 0:
		return "env_file"
	case p.ComposeEnv, p.EitherEnvFormat:
		return "env_format"
	case len(p.EnvInherit) > 0:
		return "env_inherit"
	case p.Resources != nil:
		return "limits"
	case p.Dir != "":
		return "dir"
	case p.User != "":
		return "user"
	case p.Group != "":
		return "group"
	case p.SignalsFirst:
		return "stop_signal_to"
	case p.PIDFile != "":
		return "pid_file"
	case p.NotifySocket != "":
		return "notify_socket"
	case p.Umask != nil:
		return "umask"
	case len(p.Limits) > 0:
		return "ulimits"
	case p.Log != nil:
		return "log"
	case p.NoNewPrivs:
		return "no_new_privs"
	case p.Capabilities != nil:
		return "capabilities"
	case p.Writes != nil:
		return "writes"
	case p.Idle != 0:
		return "idle"
	case len(p.Ports) > 0:
		return "ports"
	case len(p.Uses) > 0:
		return "uses"
	case len(p.Secrets) > 0:
		return "secrets"
	case len(p.Files) > 0:
		return "files"
	case len(p.Volumes) > 0:
		return "volumes"
	case p.Mirror > 0:
		return "mirror"
	case len(p.Scratch) > 0:
		return "scratch"
	case p.Readiness != nil:
		return "readiness"
	case probe != nil && !probe.Notify:
		return "a probe other than notify"
	case live != nil && live.Heartbeat == 0:
		return "a liveness check other than heartbeat"
	}
	return ""
}
