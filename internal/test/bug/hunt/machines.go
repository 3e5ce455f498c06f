package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"

	seeds "github.com/selfware/selfware/internal/test/bug"
)

// onMachines are the seeded bugs that only show on machines with systemd. Each has a test of its own,
// since one run of internal/test/systemdtest hunts all: the machines of each test have its bug.
var onMachines = []bug{
	{name: "second-sigterm-ends-agent", what: "systemctl kill leaves children no time", test: "TestSystemctlKillIsAStop"},
	{name: "hangup-ends-service", what: "SIGHUP stops a node that is a service", test: "TestHangupIsIgnored"},
	{name: "broken-log-ends-node", what: "a node ends when journald does", test: "TestBrokenLogPipe"},
	{name: "update-restarts-all-children", what: "needrestart restarts children that run no replaced file", test: "TestNeedrestart"},
	{name: "stop-cuts-grace", what: "a stop gives children 8 s, whatever their grace", test: "TestEachChildGetsItsGrace"},
	{name: "stop-not-announced", what: "children start elsewhere when the slowest one has ended", test: "TestChildrenMoveAsTheyEnd"},
	{name: "no-stop-without-agent", what: "children are killed at a stop if the agent hangs", test: "TestStopWhileTheAgentStandsStill"},
	{name: "ready-before-the-agent", what: "systemctl start returns before the node answers", test: "TestStartReturnsWhenTheNodeAnswers"},
	{name: "hopeless-start-repeated", what: "a node without a data dir is started again and again", test: "TestStartThatFails"},
	{name: "new-address-not-named", what: "nothing says how to give a node its new address", test: "TestAnotherAddress"},
	{name: "votes-stay-on-one-machine", what: "one machine keeps two votes though another has none", test: "TestTwoNodesOnOneMachine"},
	{name: "missing-program-is-a-crash", what: "a child is charged for a machine that lacks its program", test: "TestMissingProgram"},
	{name: "background-not-explained", what: "nothing says that a program went into the background", test: "TestDaemonIsExplained"},
	{name: "journal-without-priorities", what: "errors have the priority of all else", test: "TestJournalPriorities"},
	{name: "processes-called-exe", what: "ps calls the agent exe", test: "TestProcessNames"},
}

// huntOnMachines runs the tests of these bugs. They are known to pass without one: "make test-systemd".
func huntOnMachines(chosen []bug) []result {
	var tests, pairs []string
	for _, b := range chosen {
		tests = append(tests, b.test)
		pairs = append(pairs, b.test+"="+b.name)
	}
	cmd := exec.Command("go", "test", "-trimpath", "-count=1", "-parallel", "3", "-timeout", "40m", "-v",
		"-run", "^("+strings.Join(tests, "|")+")$", "./internal/test/systemdtest")
	cmd.Env = append(os.Environ(), "SELFWARE_LAB=1", seeds.OfTests+"="+strings.Join(pairs, ","))
	out, err := cmd.CombinedOutput()
	if err == nil {
		err = errors.New("all tests pass")
	}
	var results []result
	for _, b := range chosen {
		r := result{bug: b, caught: strings.Contains(string(out), "--- FAIL: "+b.test+" (")}
		if !strings.Contains(string(out), seeds.Ready(b.name)) {
			r.err = fmt.Errorf("its machines were never ready: %w", err)
		}
		results = append(results, r)
		switch {
		case r.err != nil:
			fmt.Printf("%-34s cannot tell: %v\n%s\n", b.name, r.err, indent(string(out)))
		case r.caught:
			fmt.Printf("%-34s caught   by %s\n", b.name, b.test)
		default:
			fmt.Printf("%-34s ESCAPED  %s\n", b.name, b.test)
		}
	}
	return results
}
