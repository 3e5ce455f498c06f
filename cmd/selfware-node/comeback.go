package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/node"
)

// overError ends a node that must not be started again: it is not in its cluster any more.
type overError struct{ error }

func (e overError) Unwrap() error { return e.error }

// comeBack says what to do with a node that its cluster does not let in any more.
func comeBack(dir string, gone *node.RemovedError) string {
	door := gone.Member
	s, err := node.Load(dir)
	if err != nil || door == "" || s.Worker() { // a worker node has no token to join with
		return "\nDelete " + dir + ", and what starts the node."
	}
	if gone.Copy {
		s.Name += "-2" // the node that it was copied from has the name
	}
	old := strings.TrimRight(dir, "/") + ".left"
	again := joinAgain(s, door, dir, old)
	if start, _ := service("/", dir); !strings.HasPrefix(start, "selfware-node ") {
		again += " --no-run\n  " + start
	}
	return fmt.Sprintf("\nTo join again, as a new node:\n  mv %s %s\n  %s\nElse delete %s, and disable what starts the node.",
		word(dir), word(old), again, word(dir))
}

// comeBackAsAgent is comeBack for the agent, which knows whether its node is the program of a container.
func comeBackAsAgent(dir string, gone *node.RemovedError) string {
	if os.Getppid() == 1 { // its keeper is the first process
		return "\nThis container waits, so that it is not started again and again. Remove it together with its volume;\n" +
			"a new one joins as a new node."
	}
	return comeBack(dir, gone)
}

// joinAgain is the command by which a node with these settings joins. The token is in its old data dir.
func joinAgain(s node.Settings, door, dir, old string) string {
	words := []string{"selfware-node", "join", door, "--token-file", old + "/token", "--data", dir, "--name", s.Name, "--bind", s.Bind}
	add := func(flag, value string, given bool) {
		if given {
			words = append(words, flag, value)
		}
	}
	add("--advertise", s.Advertise, s.Advertise != "")
	add("--profile", string(s.Profile), s.Profile != "lan")
	add("--port", strconv.Itoa(s.Port), s.Port != node.GossipPort)
	add("--cpu", fmt.Sprint(s.CPU, "m"), s.CPU > 0)
	add("--memory", strconv.FormatInt(s.Memory, 10), s.Memory > 0)
	for _, key := range slices.Sorted(maps.Keys(s.Labels)) {
		add("--label", key+"="+s.Labels[key], true)
	}
	for i := range words {
		words[i] = word(words[i])
	}
	return strings.Join(words, " ")
}
