package scripttest

import "testing"

// fakeSearch depends on the package model, whose test imports the package rules. It runs the command in DURING.
const fakeSearch = `
go=go
run_search() { echo model >>bin/ran; eval "${DURING-}"; }
all_groups() { group other true; search model ./model run_search; }
run_and_summarize all_groups
`

const createModule = `mkdir -p scripts model/corpus rules other && printf 'module example.com/m\ngo 1.27\n' >go.mod &&
	for name in model rules other; do echo "package $name" >$name/$name.go; done &&
	echo 'package model; import (_ "example.com/m/rules"; _ "strings")' >model/model_test.go`

func TestSearchesThatPassedAreSkipped(t *testing.T) {
	runSteps(t, []string{"groups.sh", "searches.sh"}, fakeSearch, []step{
		{what: "first run", change: createModule, ran: "model"},
		{what: "no change", summary: "unchanged since it passed"},
		{what: "package that is not imported", change: "echo '// a' >>other/other.go"},
		{what: "package that the test imports", change: "echo '// a' >>rules/rules.go", ran: "model"},
		{what: "data of the test", change: "touch 'model/corpus/a b.json'", ran: "model"},
		{what: "script", change: "touch scripts/a.sh", ran: "model"},
		{what: "modules", change: "touch go.sum", ran: "model"},
		{what: "other size", env: "SELFWARE_SEEDS=2", ran: "model"},
		{what: "usual size", ran: "model"},
		{what: "make test-all", env: "SELFWARE_TEST_ALL=1", ran: "model"},
		{what: "failure after a pass", env: "ONLY=model DURING=false", ran: "model", code: 1},
		{what: "edit during the search", env: "DURING='touch rules/new'", ran: "model"},
		{what: "run after that edit", change: "rm rules/new", ran: "model"},
		{what: "missing package", change: "rm -r rules", ran: "model"},
		{what: "package is still missing", ran: "model"},
	})
}
