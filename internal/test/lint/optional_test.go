package lint

import "testing"

func TestOptionalInterfaces(t *testing.T) {
	const setter = "type setter interface{ set() }\n"
	run(t, checkOptionalInterfaces, []sample{
		{"agent/a.go", setter + "var _ setter = adapter{}\nfunc f() { x.(setter).set() }", ""},
		{"agent/a.go", setter + "func f() { x.(setter).set() }", "agent.setter has no compile-time check"},
		{"agent/a.go", setter + "func f() { switch x.(type) { case int, setter: } }", "agent.setter has no compile-time check"},
		{"agent/a.go", `import other "` + module + `/agent"` + "\n" + setter + "var y = x.(other.setter)", "agent.setter has no"},
		{"agent/a.go", "func f() { x.(interface{ set() }).set() }", "give this interface a name"},
		{"agent/a.go", "func f() { x.(interface{ Unwrap() []error }).Unwrap() }", ""},
		{"agent/a.go", "import \"io\"\nfunc f() { x.(io.Closer).Close() }", ""},
		{"agent/a_test.go", setter + "func f() { x.(setter).set() }", ""},
	})
}
