package lint

import "testing"

func TestHeaders(t *testing.T) {
	run(t, checkHeaders, []sample{
		{"api/a.go", "func f() { if x := g(); x {} }", ""},
		{"api/a.go", "func f() { if x, s.err = g(); s.err != nil {} }", ""},
		{"api/a.go", "func f() { if mu.Unlock(); x {} }", "the header does work"},
		{"api/a.go", "func f() { if n++; n > 1 {} }", "the header does work"},
		{"api/a.go", "func f() { if x, err = 1, g(); err != nil {} }", "the header does work"},
		{"api/a.go", "func f() { switch x = g(); x {} }", "the header does work"},
		{"api/a_test.go", "func f() { if n++; n > 1 {} }", ""},
	})
}

func TestConditions(t *testing.T) {
	run(t, checkConditions, []sample{
		{"api/a.go", "var x = a && b && c || d && e", ""},
		{"api/a.go", "var x = a && b && c || d && e && f", "has 6 terms"},
		{"api/a.go", "var x = a && !(b || (c && d) || e || f || g)", "has 7 terms"},
		{"api/a.go", "var x = a && b && c && f(d || e || g)", ""},
		{"api/a.go", "var x = a && f(b || c || d || e || g || h)", "has 6 terms"},
		{"api/a_test.go", "var x = a && b && c && d && e && f", ""},
	})
}

func TestOneWordNames(t *testing.T) {
	run(t, checkOneWordNames, []sample{
		{"api/a.go", "func cut() {}\nfunc readA() {}\nfunc readB() {}\nfunc readC() {}\nfunc main() {}", ""},
		{"api/a.go", "func (t) hear() {}\nfunc readA() {}\nfunc ReadB() {}", "1 of 2 unexported functions"},
	})
}

func TestFieldCounts(t *testing.T) {
	const twenty = "a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t int"
	run(t, checkFieldCounts, []sample{
		{"internal/process/runner/a.go", "type proc struct { " + twenty + " }", ""},
		{"internal/process/runner/a.go", "type proc struct { " + twenty + "; embedded }", "proc has 21 fields"},
		{"agent/a.go", "type proc struct { " + twenty + "; embedded }", ""},
	})
}

func TestSeeds(t *testing.T) {
	const rapid = "import \"pgregory.net/rapid\"\n"
	run(t, checkSeeds, []sample{
		{"api/a_test.go", rapid, "no fixed seed"},
		{"api/a_test.go", rapid + "func init() { seed.SetForRapid() }", ""},
	})
}
