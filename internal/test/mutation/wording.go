package main

import (
	"go/ast"
	"go/types"
	"slices"
)

// wording are the functions that only put into words what was decided elsewhere.
var wording = []string{
	"Budget.String", "Cause.Because", "Cause.endedOrFailed", "ChildEvent.Said", "Decision.InWords", "Decision.Word",
	"Epoch.String", "PauseStatus.String", "PauseStatus.Text", "Tree.NotUp", "node.describeReset", "node.describeResume",
	"node.findDownPath", "budgetPlaceholders.Fill", "budgetPlaceholders.appendDescription", "decisionPlaceholders.Fill",
	"describeEnd", "describeGroupCause", "describeLocalRestarts", "describeNotRestarted", "describeRequester",
	"describeRestartOrMove", "edit.describeRestart", "operatorCause", "renderText",
}

// words are the variables and fields that hold such words.
var words = []string{"Detail", "Reason", "Sentence", "Why", "keeps", "said", "sentence", "what", "why"}

// isWording: a statement only puts something into words.
func (f *finder) isWording(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return !slices.ContainsFunc(n.Lhs, func(e ast.Expr) bool { return !isWord(e) })
	case *ast.IfStmt:
		return len(n.Body.List) > 0 && f.isWording(n.Body) && (n.Else == nil || f.isWording(n.Else))
	case *ast.BlockStmt:
		return !slices.ContainsFunc(n.List, func(s ast.Stmt) bool { return !f.isWording(s) })
	case *ast.SwitchStmt:
		return !slices.ContainsFunc(n.Body.List, func(s ast.Stmt) bool {
			return slices.ContainsFunc(s.(*ast.CaseClause).Body, func(s ast.Stmt) bool { return !f.isWording(s) })
		})
	}
	return false
}

func isWord(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Ident:
		return slices.Contains(words, e.Name)
	case *ast.SelectorExpr:
		return slices.Contains(words, e.Sel.Name)
	}
	return types.ExprString(e) == "_"
}
