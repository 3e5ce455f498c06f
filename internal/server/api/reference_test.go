package api_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/test/reference"
)

// served is what the reference tells of the document that the API serves.
type served struct {
	Paths      map[string]map[string]operation
	Components struct{ Schemas map[string]schema }
}

type operation struct {
	Summary, Description string
	Role                 string `json:"x-role"`
	Tags                 []string
	Parameters           []parameter
	RequestBody          struct {
		Content map[string]struct{ Schema schema }
	}
}

type parameter struct {
	Name, In, Description string
	Schema                schema
}

type schema struct {
	Ref         string `json:"$ref"`
	Description string
	Default     any
	Enum        []string
	Properties  map[string]schema
}

// TestReference: docs/reference/api.md lists every route and every code of an error.
func TestReference(t *testing.T) {
	var doc served
	if err := json.Unmarshal([]byte(read(t, get(t, "GET", newWorld(t, 1).nodes[0].web.URL+"/openapi.json", ""))), &doc); err != nil {
		t.Fatal(err)
	}
	p := reference.New("HTTP API", "This page lists every route of the API. Each node serves the API on its API port (7402) and on the unix socket `api.sock` in its data dir.")
	p.Add("```console\n$ curl --unix-socket /var/lib/selfware/api.sock http://localhost/v1/status\n$ curl http://10.0.0.1:7402/v1/status\n```")
	p.Add("Run these commands on the node's machine. Replace `10.0.0.1` with the node's `--bind` address, or with `127.0.0.1` if that is `0.0.0.0`. " +
		"Root has all rights only over the socket. On the API port it has the role `view`, unless it sends a credential.")
	p.Add("Any node answers for the whole cluster. `GET /openapi.json` describes all fields of requests and answers. " +
		"The header `X-Selfware-Index` of an answer is the log index of the state that it shows. " +
		"`X-Selfware-Level` is the newest level that the answering node knows, as in `GET /v1/version`.")
	common := doc.common()
	p.Add("Each route names the [role](security.md#who-may-do-what) that its caller must have. Anyone may use a route with the role `none`. " +
		"Send a credential as `Authorization: Bearer CREDENTIAL`.")
	p.Add("## Common parameters\n\nRequests that read accept `stale`. Requests that write accept the headers. The routes name the other parameters. " +
		"An [empty name](nodes.md#empty-names) in a path, a parameter or a body is refused with status 400.")
	var rows [][]string
	for _, name := range slices.Sorted(maps.Keys(common)) {
		rows = append(rows, []string{"`" + name + "`", common[name].In, describe("", common[name].Description, common[name].Schema)})
	}
	p.Table([]string{"Parameter", "In", "Meaning"}, rows)
	routes, bodies := doc.routes(common)
	for _, tag := range slices.Sorted(maps.Keys(routes)) {
		p.Add("## " + strings.ToUpper(tag[:1]) + tag[1:])
		p.Table([]string{"Route", "Role", "What it does", "Parameters"}, routes[tag])
	}
	p.Add("## JSON bodies")
	for _, name := range slices.Sorted(maps.Keys(bodies)) {
		p.Add("### " + name)
		var rows [][]string
		for _, field := range slices.Sorted(maps.Keys(doc.Components.Schemas[name].Properties)) {
			s := doc.Components.Schemas[name].Properties[field]
			rows = append(rows, []string{"`" + field + "`", describe("", s.Description, s)})
		}
		p.Table([]string{"Field", "Meaning"}, rows)
	}
	problems(t, p)
	p.Check(t, "../../../docs/reference/api.md")
}

// TestReferenceOfRoles: docs/reference/security.md says what each role may do.
func TestReferenceOfRoles(t *testing.T) {
	var doc served
	if err := json.Unmarshal([]byte(read(t, get(t, "GET", newWorld(t, 1).nodes[0].web.URL+"/openapi.json", ""))), &doc); err != nil {
		t.Fatal(err)
	}
	unlisted := make(map[string]string) // a route of each role
	for at, operations := range doc.Paths {
		for _, op := range operations {
			unlisted[op.Role] = at
		}
	}
	p := new(reference.Page)
	p.Add("## Who may do what")
	p.Add("Each role includes the rights of the roles above it. The [API reference](api.md) names the role of each route.")
	var rows [][]string
	for _, role := range []struct {
		access.Role
		may string
	}{
		{access.None, "Check the health of a node and its published ports. Read its version, and the epoch of a child."},
		{access.View, "See nodes, trees, events, and the reason for each decision."},
		{access.Operate, "Read logs and tree files, which may contain passwords. Start, stop, move, pause and connect to existing children."},
		{access.Admin, "Apply and delete trees, add and remove nodes, and manage secrets and access."},
	} {
		rows = append(rows, []string{"`" + role.String() + "`", role.may})
		delete(unlisted, role.String())
	}
	p.Table([]string{"Role", "May"}, rows)
	if len(unlisted) > 0 {
		t.Errorf("routes without a role: %v", unlisted)
	}
	p.CheckSection(t, "../../../docs/reference/security.md")
}

// common returns the parameters that many routes have. If a name has several descriptions, the most frequent one counts.
func (doc served) common() map[string]parameter {
	used, common := make(map[string]int), make(map[string]parameter)
	for _, at := range slices.Sorted(maps.Keys(doc.Paths)) {
		for _, method := range slices.Sorted(maps.Keys(doc.Paths[at])) {
			for _, f := range doc.Paths[at][method].Parameters {
				used[f.Name+f.Description]++
				if used[f.Name+f.Description] > max(5, used[f.Name+common[f.Name].Description]) {
					common[f.Name] = f
				}
			}
		}
	}
	return common
}

// routes are rows by tag, and the names of the bodies that they refer to.
func (doc served) routes(common map[string]parameter) (rows map[string][][]string, bodies map[string]bool) {
	rows, bodies = make(map[string][][]string), make(map[string]bool)
	latest := make(map[string]string) // the text of each parameter, by tag and name
	for _, at := range slices.Sorted(maps.Keys(doc.Paths)) {
		for _, method := range slices.Sorted(maps.Keys(doc.Paths[at])) {
			op := doc.Paths[at][method]
			var takes []string
			for _, f := range op.Parameters {
				key, text := op.Tags[0]+" "+f.Name, describe(f.Name, f.Description, f.Schema)
				switch shared := common[f.Name]; {
				case shared.Name == "" && latest[key] == text:
					takes = append(takes, "`"+f.Name+"`: As above.")
				case shared.In != f.In, f.Name == "path" && shared.Description != f.Description:
					takes = append(takes, text)
					latest[key] = text
				case f.Name == "path": // only some routes have a path
					takes = append(takes, "`path`")
				}
			}
			for _, kind := range slices.Sorted(maps.Keys(op.RequestBody.Content)) {
				content := op.RequestBody.Content[kind]
				if name := path.Base(content.Schema.Ref); content.Schema.Ref != "" {
					bodies[name] = true
					kind = "[" + name + "](#" + strings.ToLower(name) + ")"
				}
				takes = append(takes, "Body: "+kind)
			}
			what := reference.Prose(reference.Sentence(op.Summary) + " " + op.Description)
			rows[op.Tags[0]] = append(rows[op.Tags[0]], []string{"`" + strings.ToUpper(method) + " " + at + "`", op.Role, what, strings.Join(takes, "<br>")})
		}
	}
	return rows, bodies
}

// describe says what a parameter or a field means, which values it takes, and its default.
func describe(name, text string, s schema) string {
	if text = reference.Prose(reference.Sentence(text)); name != "" {
		text = "`" + name + "`: " + text
	}
	if len(s.Enum) > 0 {
		text += " One of `" + strings.Join(s.Enum, "`, `") + "`."
	}
	if s.Default != nil {
		text += fmt.Sprintf(" Default: `%v`.", s.Default)
	}
	return text
}

// problems lists the codes of errors, with the statuses that this package gives them.
func problems(t *testing.T, p *reference.Page) {
	numbers := make(map[string]string)
	for n := 400; n < 600; n++ {
		numbers[strings.ReplaceAll(http.StatusText(n), " ", "")] = fmt.Sprint(n)
	}
	delete(numbers, "MisdirectedRequest") // nodes answer so to each other only
	statuses := make(map[string]map[string]bool)
	files := must(filepath.Glob("*.go"))(t)
	for _, file := range files {
		for _, m := range regexp.MustCompile(`http\.Status(\w+), apitype\.(Code\w+)`).FindAllStringSubmatch(string(must(os.ReadFile(file))(t)), -1) {
			if statuses[m[2]] == nil {
				statuses[m[2]] = make(map[string]bool)
			}
			if n := numbers[m[1]]; n != "" {
				statuses[m[2]][n] = true
			}
		}
	}
	var rows [][]string
	for _, c := range reference.Items(t, "../../../api/apitype/problem.go") {
		if strings.HasPrefix(c.Name, "Code") {
			if len(statuses[c.Name]) == 0 {
				t.Errorf("the source has no status for %s", c.Name)
			}
			rows = append(rows, []string{"`" + c.Value + "`", strings.Join(slices.Sorted(maps.Keys(statuses[c.Name])), ", "), c.Text})
		}
	}
	p.Add("## Errors\n\nThe body of an error response is a `Problem` (RFC 9457). Its `code` is for programs, and its `detail` says what went wrong and what to do.")
	p.Table([]string{"Code", "Status", "Meaning"}, rows)
}
