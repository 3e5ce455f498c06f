package lint

import "testing"

func TestStateLiterals(t *testing.T) {
	const child = "type child struct{ Status tree.Phase; Path string }\n"
	run(t, checkStateLiterals, []sample{
		{"agent/a.go", child + `var b = c.Status == "runing"`, `use a constant instead of "runing"`},
		{"agent/a.go", child + `var c = child{Status: "running"}`, "Status is a state"},
		{"agent/a.go", child + `func f() { c.Path, c.Status = "a", "running" }`, "Status is a state"},
		{"agent/a.go", child + `func f() { switch c.Status { case tree.PhaseAway, "running": } }`, "Status is a state"},
		{"agent/a.go", child + `var b = c.Status == tree.PhaseRunning || c.Status == "" || c.Path == "running"`, ""},
		{"agent/a.go", child + "type row struct{ Status string }\n" + `var r = row{Status: "3 requests"}`, ""},
		{"agent/a.go", child + `var m = map[kind]string{Status: "a status"}`, ""},
		{"agent/a_test.go", child + `var b = c.Status == "running"`, ""},
	})
}
