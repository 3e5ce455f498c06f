package lint

import (
	"go/ast"
	"go/token"
	"regexp"
)

// stateTypeName matches the names of types for states.
var stateTypeName = regexp.MustCompile(`(State|Status|Phase|Health|Turn)$`)

// checkStateLiterals finds string literals that are compared with or assigned to a field for a state. The compiler
// accepts such a literal even if it is misspelled.
//
// The check knows fields only by name, so it skips a name in a package that also has a plain string field of that name.
func checkStateLiterals(t *tree) []finding {
	isStateField, isPlainField := findStateFields(t)
	var found []finding
	for _, s := range t.productFiles() {
		report := func(field, value ast.Expr) {
			name := selectedName(field)
			literal, isLiteral := value.(*ast.BasicLit)
			if isLiteral && literal.Kind == token.STRING && literal.Value != `""` && isStateField[name] && !isPlainField[s.folder()+"."+name] {
				found = append(found, s.found(value.Pos(), "%s is a state: use a constant instead of %s", name, literal.Value))
			}
		}
		for n := range ast.Preorder(s.file) {
			switch n := n.(type) {
			case *ast.BinaryExpr:
				if n.Op == token.EQL || n.Op == token.NEQ {
					report(n.X, n.Y)
				}
			case *ast.CompositeLit:
				_, isMap := n.Type.(*ast.MapType)
				for _, element := range n.Elts {
					if pair, ok := element.(*ast.KeyValueExpr); ok && !isMap {
						report(pair.Key, pair.Value)
					}
				}
			case *ast.AssignStmt:
				for i, value := range n.Rhs {
					report(n.Lhs[i], value)
				}
			case *ast.SwitchStmt:
				for _, clause := range n.Body.List {
					for _, value := range clause.(*ast.CaseClause).List {
						report(n.Tag, value)
					}
				}
			}
		}
	}
	return found
}

// findStateFields returns the names of the fields whose type is a state, and the fields of type string as "folder.Name".
func findStateFields(t *tree) (isStateField, isPlainField map[string]bool) {
	isStateField, isPlainField = make(map[string]bool), make(map[string]bool)
	for _, s := range t.productFiles() {
		for n := range ast.Preorder(s.file) {
			structType, ok := n.(*ast.StructType)
			if !ok {
				continue
			}
			for _, field := range structType.Fields.List {
				for _, name := range field.Names {
					switch typeName := selectedName(field.Type); {
					case typeName == "string":
						isPlainField[s.folder()+"."+name.Name] = true
					case name.IsExported() && stateTypeName.MatchString(typeName):
						isStateField[name.Name] = true
					}
				}
			}
		}
	}
	return isStateField, isPlainField
}

// selectedName returns Name for the expressions Name and x.Name, and otherwise "".
func selectedName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}
