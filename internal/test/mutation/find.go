package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// kind is what is wrong in a mutant.
type kind string

const (
	negated kind = "negated"  // a condition, or an operand of one
	equal   kind = "equal"    // an order that takes equals for the other side: < is <=
	offBy1  kind = "off by 1" // a number
	dropped kind = "dropped"  // a statement
)

// mutant is one fault that the core is given.
type mutant struct {
	id   int // from 1 on
	fn   string
	kind kind
	text string // its line, with «what is changed»
	pos  token.Position
}

// describe returns the mutant's function, its kind and its line.
func (m *mutant) describe() string { return m.fn + ", " + string(m.kind) + ": " + m.text }

func (m *mutant) file() string { return filepath.Base(m.pos.Filename) }

// finder makes the mutants of one file, and the edits that put them into it.
type finder struct {
	*source
	pkg     *pkg
	mutants []mutant
	edits   []edit
	fn      string
	needed  map[ast.Stmt]bool
	skipped map[ast.Node]bool
}

func (f *finder) function(d *ast.FuncDecl) {
	f.fn = nameOf(d)
	if d.Body == nil || slices.Contains(wording, f.fn) {
		return
	}
	f.needed, f.skipped = make(map[ast.Stmt]bool), make(map[ast.Node]bool)
	f.need(d.Type, d.Body)
	ast.Inspect(d.Body, func(n ast.Node) bool {
		return n != nil && !f.skipped[n] && !f.isWording(n) && f.visit(n)
	})
}

// nameOf is a function's name, after that of its receiver.
func nameOf(d *ast.FuncDecl) string {
	if d.Recv == nil {
		return d.Name.Name
	}
	return strings.TrimPrefix(types.ExprString(d.Recv.List[0].Type), "*") + "." + d.Name.Name
}

// visit makes the mutants of a node itself; false: and none of what is in it.
func (f *finder) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.FuncLit:
		f.need(n.Type, n.Body)
	case *ast.BlockStmt:
		f.statements(n.List, n)
	case *ast.CaseClause:
		f.statements(n.Body, n)
	case *ast.IfStmt:
		f.condition(n.Cond)
	case *ast.ForStmt:
		f.condition(n.Cond)
	case *ast.SwitchStmt:
		if n.Tag == nil {
			for _, c := range n.Body.List {
				for _, e := range c.(*ast.CaseClause).List {
					f.condition(e)
				}
			}
		}
	case *ast.ReturnStmt:
		for _, e := range n.Results {
			f.condition(e)
		}
	case *ast.CallExpr:
		name := types.ExprString(n.Fun)
		return name != "make" && !strings.HasPrefix(name, "fmt.")
	case ast.Expr:
		return f.expression(n)
	case *ast.GenDecl:
		return n.Tok == token.VAR
	}
	return true
}

// expression makes the mutants of operators and numbers.
func (f *finder) expression(e ast.Expr) bool {
	if f.pkg.info.Types[e].Value != nil {
		f.number(e)
		return false
	}
	b, ok := e.(*ast.BinaryExpr)
	if !ok {
		return true
	}
	switch b.Op {
	case token.LAND, token.LOR:
		f.condition(b.X)
		f.condition(b.Y)
	case token.LSS, token.GTR, token.LEQ, token.GEQ:
		name := map[token.Token]string{token.LSS: "Less", token.GTR: "More", token.LEQ: "LessEqual", token.GEQ: "MoreEqual"}[b.Op]
		id := f.add(equal, b, nil)
		f.wrap(b, fmt.Sprintf("mutant%s(%d, ", name, id), ")")
		f.edits = append(f.edits, edit{at: f.offset(b.OpPos), cut: len(b.Op.String()), text: ","})
		for _, x := range []ast.Expr{b.X, b.Y} { // else the number would be the same mutant once more
			if f.pkg.info.Types[x].Value != nil {
				f.skipped[x] = true
			}
		}
	case token.ADD, token.SUB:
		if lit, ok := b.Y.(*ast.BasicLit); ok && lit.Value == "1" {
			f.skipped[lit] = true
			f.replace(lit, "0")
		}
	}
	return true
}

// number has a literal one more.
func (f *finder) number(e ast.Expr) {
	lit := e
	if u, ok := e.(*ast.UnaryExpr); ok {
		lit = u.X
	}
	if l, ok := lit.(*ast.BasicLit); ok && l.Kind == token.INT {
		n, err := strconv.Atoi(f.pkg.info.Types[e].Value.String())
		if err == nil {
			f.replace(e, strconv.Itoa(n+1))
		}
	}
}

// replace has a number be another one.
func (f *finder) replace(e ast.Expr, by string) {
	t := types.TypeString(types.Default(f.pkg.info.Types[e].Type), func(p *types.Package) string {
		if p.Name() == path.Base(f.pkg.folder) {
			return ""
		}
		return p.Name()
	})
	id := f.add(offBy1, e, nil)
	f.wrap(e, fmt.Sprintf("mutantNumber[%s](%d, ", strings.ReplaceAll(t, "time.Duration", "mutantDuration"), id), ", "+by+")")
}

// condition negates a condition, but for one whose operands will be.
func (f *finder) condition(e ast.Expr) {
	if e == nil {
		return
	}
	if p, ok := e.(*ast.ParenExpr); ok {
		f.condition(p.X)
		return
	}
	tv := f.pkg.info.Types[e]
	if b, ok := tv.Type.Underlying().(*types.Basic); !ok || b.Info()&types.IsBoolean == 0 || tv.Value != nil {
		return
	}
	if b, ok := e.(*ast.BinaryExpr); ok && (b.Op == token.LAND || b.Op == token.LOR) {
		return
	}
	id := f.add(negated, e, nil)
	f.wrap(e, fmt.Sprintf("(mutant(%d) != (", id), "))")
}

// statements drops each statement of a list without which the rest compiles.
func (f *finder) statements(list []ast.Stmt, in ast.Node) {
	for _, s := range list {
		var around ast.Node // of what says little by itself
		switch s := s.(type) {
		case *ast.AssignStmt:
			if s.Tok == token.DEFINE {
				continue
			}
		case *ast.ExprStmt, *ast.IncDecStmt:
		case *ast.BranchStmt:
			if s.Tok == token.FALLTHROUGH {
				continue // it cannot stand in an if
			}
			around = in
		case *ast.ReturnStmt:
			around = in
		default:
			continue
		}
		if f.needed[s] || f.isWording(s) {
			continue
		}
		id := f.add(dropped, s, around)
		f.wrap(s, fmt.Sprintf("if !mutant(%d) { ", id), " }")
	}
}

// need notes the statements that a function with results must end with.
func (f *finder) need(t *ast.FuncType, body *ast.BlockStmt) {
	if t.Results != nil {
		f.needLast(body.List)
	}
}

func (f *finder) needLast(list []ast.Stmt) {
	if len(list) == 0 {
		return
	}
	last := list[len(list)-1]
	f.needed[last] = true
	switch s := last.(type) {
	case *ast.BlockStmt:
		f.needLast(s.List)
	case *ast.IfStmt:
		f.needLast(s.Body.List)
		if s.Else != nil {
			f.needLast([]ast.Stmt{s.Else})
		}
	case *ast.SwitchStmt:
		for _, c := range s.Body.List {
			f.needLast(c.(*ast.CaseClause).Body)
		}
	case *ast.TypeSwitchStmt:
		for _, c := range s.Body.List {
			f.needLast(c.(*ast.CaseClause).Body)
		}
	}
}

// add makes a mutant. Its text is the line of n, after that of the block around it if
// there is one.
func (f *finder) add(k kind, n, block ast.Node) int {
	id := f.pkg.count + len(f.mutants) + 1
	from, to := f.offset(n.Pos()), f.offset(n.End())
	line := strings.LastIndexByte(f.text[:from], '\n') + 1
	end := to + strings.IndexByte(f.text[to:]+"\n", '\n')
	changed, _, long := strings.Cut(f.text[from:to], "\n")
	if long {
		changed += " ..."
	}
	text := brief(f.text[line:from] + "«" + changed + "»" + f.text[to:end])
	if block != nil {
		at := f.offset(block.Pos())
		open := strings.LastIndexByte(f.text[:at], '\n') + 1
		text = brief(f.text[open:at+strings.IndexByte(f.text[at:], '\n')]) + " " + text
	}
	f.mutants = append(f.mutants, mutant{id: id, fn: f.fn, kind: k, text: text, pos: f.pkg.fset.Position(n.Pos())})
	return id
}

// brief gives a piece of source in one line, without comments.
func brief(text string) string {
	var words []string
	for line := range strings.Lines(text) {
		code, _, _ := strings.Cut(line, " // ")
		words = append(words, strings.Fields(code)...)
	}
	return strings.Join(words, " ")
}
