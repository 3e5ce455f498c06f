package tree

import "testing"

// startsAfter returns a worker that waits until the given siblings are ready.
func startsAfter(id string, siblings ...string) ChildSpec {
	c := ChildSpec{ID: id, RestartType: Permanent, Program: &Program{Argv: []string{id}}}
	for _, sibling := range siblings {
		c.StartsAfter = append(c.StartsAfter, StartCondition{ID: sibling, Until: UntilReady})
	}
	return c
}

func TestValidateStartConditions(t *testing.T) {
	for name, c := range map[string]struct {
		until Until
		exits *ExitRules
		want  string
	}{
		"started":          {until: UntilStarted},
		"unknown":          {until: "healthy", want: `not "healthy"`},
		"permanent":        {until: UntilFinished, want: "that child is permanent"},
		"other exit rules": {UntilFinished, &ExitRules{MoveOn: []Exit{"3"}}, "that child is permanent"},
		"finish_on":        {UntilFinished, &ExitRules{FinishOn: []Exit{"3"}}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			web, db := startsAfter("web", "db"), startsAfter("db")
			web.StartsAfter[0].Until, db.Exits = c.until, c.exits
			checkSpec(t, nestedSpec(web, db), c.want)
		})
	}
}

func TestStartsAfterNeedsWorkersInOneForOne(t *testing.T) {
	s := nestedSpec(startsAfter("db"))
	s.Children = append(s.Children, startsAfter("web", "inner"))
	checkSpec(t, s, "neither child may be a supervisor")
	s.Strategy = RestForOne
	checkSpec(t, s, "needs a supervisor with strategy one_for_one")
}

func TestCheckStartsAfterNamesTheChild(t *testing.T) {
	for name, c := range map[string]struct {
		children []ChildSpec
		index    int
		want     string
	}{
		"no conditions":   {children: []ChildSpec{startsAfter("a")}},
		"shared sibling":  {children: []ChildSpec{startsAfter("a", "b", "c"), startsAfter("b", "c"), startsAfter("c")}},
		"unknown sibling": {[]ChildSpec{startsAfter("a"), startsAfter("b", "c")}, 1, `inner/b: starts_after names "c"`},
		"itself":          {[]ChildSpec{startsAfter("a", "a")}, 0, "cycle, a -> a;"},
		"cycle behind a child": {
			[]ChildSpec{startsAfter("a", "b"), startsAfter("b", "d", "c"), startsAfter("c", "b"), startsAfter("d")},
			1, "inner/b: starts_after forms a cycle, b -> c -> b;",
		},
	} {
		t.Run(name, func(t *testing.T) {
			checkSpec(t, nestedSpec(c.children...), c.want)
			if index, _ := CheckStartsAfter("shop", OneForOne, c.children); index != c.index {
				t.Errorf("the index is %d, want %d", index, c.index)
			}
		})
	}
}

func TestNobodyWaitsUntilANamedPoolHasFinished(t *testing.T) {
	web, tenants := startsAfter("web", "tenants"), startsAfter("tenants")
	tenants.RestartType, tenants.Pool = Transient, &Pool{Max: 5, Named: true, RestartPolicy: DefaultRestartPolicy()}
	checkSpec(t, nestedSpec(web, tenants), "")
	web.StartsAfter[0].Until = UntilFinished
	checkSpec(t, nestedSpec(web, tenants), "names can be added at any time")
}
