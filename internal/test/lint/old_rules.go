package lint

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strings"
)

// aboutLevels has the prefixes of the files in fsm and supervisor/core that may compare levels.
var aboutLevels = []string{"fsm/old_rules", "fsm/level.go", "fsm/needs.go", "supervisor/core/old_rules"}

var numberedLevel = regexp.MustCompile(`\b[Ll]evels?\s+\d`)

// checkOldRules keeps the rules of earlier levels out of the files with today's rules. supervisor/core/old_rules.go has the scheme.
func checkOldRules(t *tree) []finding {
	var found []finding
	for _, s := range t.shipped() {
		isExempt := slices.ContainsFunc(aboutLevels, func(prefix string) bool { return strings.HasPrefix(s.path, prefix) })
		if isExempt || s.folder() != "fsm" && s.folder() != "supervisor/core" {
			continue
		}
		found = append(found, findLevelChecks(s)...)
		for _, comment := range s.file.Comments {
			if numberedLevel.MatchString(comment.Text()) {
				found = append(found, s.found(comment.Pos(), "the comment names a level: describe only today's rule here"))
			}
		}
	}
	return found
}

// findLevelChecks finds comparisons of the level, and uses of old rules that a reader could not skip.
func findLevelChecks(s *source) (found []finding) {
	skippable := make(map[ast.Expr]bool)
	ast.Inspect(s.file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.IfStmt:
			if call, isCall := n.Cond.(*ast.CallExpr); isCall && n.Init == nil && n.Else == nil {
				skippable[call.Fun] = true
			}
		case *ast.SelectorExpr:
			if strings.HasPrefix(n.Sel.Name, "oldRules") && !skippable[n] {
				found = append(found, s.found(n.Pos(), "%s must be the whole condition of an if without else", n.Sel.Name))
			}
		case *ast.BinaryExpr:
			if n.Op.Precedence() == token.EQL.Precedence() && (readsLevel(n.X) || readsLevel(n.Y)) {
				found = append(found, s.found(n.Pos(), "the level is compared: move that to old_rules.go"))
			}
		}
		return true
	})
	return found
}

// readsLevel reports whether e is x.level or x.Level().
func readsLevel(e ast.Expr) bool {
	name := "level"
	if call, isCall := e.(*ast.CallExpr); isCall {
		e, name = call.Fun, "Level"
	}
	selector, ok := e.(*ast.SelectorExpr)
	return ok && selector.Sel.Name == name
}
