package lint

import "testing"

func TestOldRules(t *testing.T) {
	run(t, checkOldRules, []sample{
		{"supervisor/core/a.go", "func f() { if t.oldRulesLackTurns() { return } }", ""},
		{"supervisor/core/a.go", "func f() { if !t.oldRulesLackTurns() { g() } }", "whole condition"},
		{"supervisor/core/a.go", "func f() { if a || t.oldRulesLackTurns() { return } }", "whole condition"},
		{"supervisor/core/a.go", "func f() { if t.oldRulesLackTurns() { g() } else { h() } }", "whole condition"},
		{"supervisor/core/a.go", "var x = a && t.level >= admissionLevel", "the level is compared"},
		{"fsm/a.go", "var x = 0 == v.Level()", "the level is compared"},
		{"fsm/a.go", "var x, y = Schema + s.level, n.Health.Level == well", ""},
		{"fsm/a.go", "// It is zero below level\n// 2.\nvar x int", "the comment names a level"},
		{"fsm/old_rules_commands.go", "// x is for level 1.\nvar x = s.level < 2", ""},
		{"fsm/a_test.go", "var x = s.level < 2", ""},
		{"cluster/a.go", "var x = s.level < 2", ""},
	})
}
