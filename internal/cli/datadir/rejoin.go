//go:build linux && !clientonly

package datadir

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/storage/store/host"
)

// rejoinAdvice tells the user what to do with a node that its cluster no longer accepts.
func rejoinAdvice(dir string, removed *node.RemovedError) string {
	joinAddr := removed.Member
	s, err := node.Load(dir)
	if err != nil || joinAddr == "" || s.Worker() { // a worker node has no token to join with
		return mistakenRecoveryAdvice(dir, removed) + "\nDelete " + dir + " and disable the service that starts the node." + storeAdvice(dir)
	}
	if removed.Copy {
		s.Name += "-2" // the original node still uses the name
	}
	old := strings.TrimRight(dir, "/") + ".left"
	again := formatJoinCommand(s, joinAddr, dir, old)
	if start, _ := StartCommands("/", dir); start != formatRunCommand(dir) {
		again += " --no-run\n  " + start
	}
	return mistakenRecoveryAdvice(dir, removed) + fmt.Sprintf("\nTo join again, as a new node:\n  mv %s %s\n  %s\nOtherwise, delete %s and disable the service that starts the node.",
		cmdline.Quote(dir), cmdline.Quote(old), again, cmdline.Quote(dir)) + storeAdvice(dir)
}

// mistakenRecoveryAdvice comes before any advice to give up the data dir, which is the way back from a mistaken recovery. It
// returns "" if the node was removed for another reason.
func mistakenRecoveryAdvice(dir string, removed *node.RemovedError) string {
	if !removed.Recovered {
		return ""
	}
	advice := "\nThis node's data is unchanged. If that recovery was a mistake, stop " + DescribeSurvivor(removed) +
		", and move its data dir away. Then "
	if node.Retired(dir) == nil {
		return advice + "start this node again."
	}
	return advice + "run:\n  selfware-node recover --undo --data " + cmdline.Quote(dir)
}

// DescribeSurvivor names the node from which a cluster was recovered.
func DescribeSurvivor(removed *node.RemovedError) string {
	if removed.Member == "" {
		return "the recovered node"
	}
	return "the recovered node at " + removed.Member
}

// storeAdvice says where the volumes of the node in dir are. It returns "" if the node has none.
func storeAdvice(dir string) string {
	s, err := node.Load(dir)
	store := host.Dir(dir, s.Store)
	if err != nil || !host.HasVolumes(store) {
		return ""
	}
	return "\nIts volumes are in " + store + ". Keep that folder until you are sure that their data is not needed.\n" +
		"Once this machine has joined again, `selfware-node status` says how to import the volumes that children wait for."
}

// RejoinAdviceForAgent is rejoinAdvice for the agent, which can tell whether its node is the main
// program of a container.
func RejoinAdviceForAgent(dir string, removed *node.RemovedError) string {
	if os.Getppid() == 1 { // the keeper is PID 1
		return mistakenRecoveryAdvice(dir, removed) +
			"\nThis container stays idle, so that it is not restarted in a loop. Remove the container and its volume.\n" +
			"A new container will join as a new node." + storeAdvice(dir)
	}
	return rejoinAdvice(dir, removed)
}

// formatJoinCommand returns the command with which a node with the settings s joins again. The command
// reads the token from the old data dir.
func formatJoinCommand(s node.Settings, joinAddr, dir, oldDir string) string {
	words := []string{"selfware-node", "join", joinAddr, "--token-file", oldDir + "/token", "--data", dir, "--name", s.Name, "--bind", s.Bind}
	add := func(flag, value string, given bool) {
		if given {
			words = append(words, flag, value)
		}
	}
	add("--advertise", s.Advertise, s.Advertise != "")
	add("--port", strconv.Itoa(s.Port), s.Port != node.GossipPort)
	add("--store", s.Store, s.Store != "")
	add("--cpu", fmt.Sprint(s.CPU, "m"), s.CPU > 0)
	add("--memory", strconv.FormatInt(s.Memory, 10), s.Memory > 0)
	for _, key := range slices.Sorted(maps.Keys(s.Labels)) {
		add("--label", key+"="+s.Labels[key], true)
	}
	for i := range words {
		words[i] = cmdline.Quote(words[i])
	}
	return strings.Join(words, " ")
}
