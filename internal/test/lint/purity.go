package lint

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// pureRule describes a package that must be pure, and its exceptions.
type pureRule struct {
	folder string
	except string // files with this prefix are not checked
	allow  []string
}

// pure lists the packages whose results depend only on their inputs. fsm may
// hold a lock for its readers, and must read and write snapshots.
var pure = []pureRule{
	{folder: "tree"},
	{folder: "supervisor/core"},
	{folder: "supervisor/breaker", except: "breaker"},
	{folder: "placement"},
	{folder: "view"},
	{folder: "internal/problems"},
	{folder: "internal/preview"},
	{folder: "fsm/naming"},
	{folder: "internal/relay/route"},
	{folder: "internal/decide"},
	{folder: "internal/decide/profiles"},
	{folder: "internal/base/dependency"},
	{folder: "internal/treeinfo/twins"},
	{folder: "tree/message"},
	{folder: "tree/netreach"},
	{folder: "tree/rtsignal"},
	{folder: "internal/base/cronstep"},
	{folder: "internal/syntax/expand"},
	{folder: "internal/wire/netmap", allow: []string{"net/netip"}},
	{folder: "internal/base/site", allow: []string{"net/netip"}},
	{folder: "fsm/sitestatus"},
	{folder: "internal/decide/verdict"},
	{folder: "internal/syntax/htpasswd"},
	{folder: "fsm/mirror/record"},
	{folder: "internal/storage/mirror/status"},
	{folder: "internal/storage/mirror/steps"},
	{folder: "internal/base/cmdline"},
	{folder: "internal/base/paths"},
	{folder: "internal/wire/diskreport"},
	{folder: "fsm/eventcode"},
	{folder: "internal/decide/volumestatus"},
	{folder: "internal/wire/repostate"},
	{folder: "internal/wire/storereport"},
	{folder: "internal/wire/savedstate"},
	{folder: "internal/base/textutil", allow: []string{"net/url"}},
	{folder: "internal/base/textutil/textfile"},
	{folder: "fsm", allow: []string{"sync", "context", "io"}},
}

// impure lists the packages that provide clocks, randomness, I/O or concurrency.
// An entry includes the packages below it, so io includes io/fs.
var impure = []string{
	"os", "net", "sync", "context", "log", "io", "math/rand", "crypto/rand", "syscall",
	"runtime", "unsafe", "testing", "embed", "plugin", "golang.org/x/sys",
	module + "/internal/base/linux", module + "/internal/base/priority", module + "/internal/base/wait",
}

// clocks lists the names in package time that pure packages must not use.
var clocks = []string{
	"Now", "After", "AfterFunc", "Sleep", "Tick", "NewTimer", "NewTicker", "Since", "Until",
}

// files returns the files to which the rule applies.
func (r pureRule) files(t *tree) []*source {
	return slices.DeleteFunc(t.shipped(), func(s *source) bool {
		return s.folder() != r.folder || r.except != "" && strings.HasPrefix(s.base(), r.except)
	})
}

// forbids reports whether the rule refuses an import. An exception covers exactly one
// package, so allowing io does not allow io/fs.
func (r pureRule) forbids(p string) bool {
	return within(p, impure...) && !slices.Contains(r.allow, p) &&
		(!within(p, "sync") || !slices.Contains(r.allow, "sync"))
}

// checkPurity checks the imports and statements of the pure packages.
func checkPurity(t *tree) []finding {
	var found []finding
	for _, r := range pure {
		for _, s := range r.files(t) {
			for _, spec := range s.file.Imports {
				if p := importPath(spec); r.forbids(p) {
					found = append(found, s.found(spec.Pos(), "%s is pure and may not import %s", r.folder, p))
				} else if spec.Name != nil && spec.Name.Name == "." {
					found = append(found, s.found(spec.Pos(), "a dot import hides what is used of %s", p))
				}
			}
			found = append(found, impureCode(s)...)
		}
	}
	return found
}

// impureCode finds clocks, goroutines, channels and printing in a file.
func impureCode(s *source) []finding {
	var found []finding
	names := s.imports()
	say := func(n ast.Node, what string) { found = append(found, s.found(n.Pos(), "a pure package %s", what)) }
	ast.Inspect(s.file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			say(n, "starts no goroutine")
		case *ast.ChanType:
			say(n, "has no channel")
		case *ast.SelectStmt:
			say(n, "waits for nothing")
		case *ast.SendStmt:
			say(n, "sends nothing")
		case *ast.UnaryExpr:
			if n.Op == token.ARROW {
				say(n, "receives nothing")
			}
		case *ast.SelectorExpr:
			switch {
			case calls(n, names["time"], clocks...):
				say(n, "takes no time: it is given the time ("+n.Sel.Name+")")
			case calls(n, names["fmt"], "Print", "Printf", "Println", "Scan", "Scanf", "Scanln"):
				say(n, "prints nothing ("+n.Sel.Name+")")
			}
		case *ast.CallExpr:
			if id, ok := n.Fun.(*ast.Ident); ok && (id.Name == "print" || id.Name == "println") {
				say(n, "prints nothing ("+id.Name+")")
			}
		}
		return true
	})
	return found
}
