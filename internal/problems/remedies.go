package problems

import (
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/view"
)

// commandRemedy returns a remedy that the user has to type. command may include flags; args are names
// that users chose.
func commandRemedy(text, command string, args ...string) view.Remedy {
	return view.Remedy{Text: text, Command: cmdline.Format(command, args...)}
}

// actionRemedy returns a remedy that a button can also carry out.
func actionRemedy(text, operation, target string) view.Remedy {
	return view.Remedy{Text: text, Command: view.Action{Operation: operation, Target: target}.CommandLine(), Action: operation, Target: target}
}

func seeWhyRemedy(path string) view.Remedy { return commandRemedy("See what led to it", "why", path) }

func seeLogsRemedy(path string) view.Remedy { return commandRemedy("Read its output", "logs", path) }
