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

func TestSeeds(t *testing.T) {
	const rapid = "import \"pgregory.net/rapid\"\n"
	run(t, checkSeeds, []sample{
		{"api/a_test.go", rapid, "no fixed seed"},
		{"api/a_test.go", rapid + "func init() { seed.SetForRapid() }", ""},
	})
}
