package show

import (
	"io"
	"strings"

	"github.com/selfware/selfware/api/apitype"
)

// Access prints who may use the API.
func Access(w io.Writer, all apitype.Grants, s Style) {
	t := table{style: s, head: []string{"NAME", "ROLE", "TREE", "PROGRAMS AS", "WITH", "USED", "ENDS", "BY"}}
	for _, g := range all.Grants {
		with := "credential"
		switch {
		case g.Invited:
			with = "invitation, not used yet"
		case g.From != "":
			with = "address " + g.From
		case g.Local:
			with = "account on the nodes"
		}
		used, ends := s.formatAge(g.Used), "-"
		if used != "-" {
			used += " ago"
		}
		switch {
		case g.Until.After(s.Now):
			ends = "in " + formatShortDuration(g.Until.Sub(s.Now))
		case !g.Until.IsZero():
			ends = "expired"
		}
		t.addRow(textCell(g.Name), textCell(g.Role), cellOrDash(strings.TrimSpace(g.Tree+" "+g.Hosts)), cellOrDash(g.As), textCell(with), textCell(used), textCell(ends), textCell(g.By))
	}
	if len(t.rows) > 0 {
		t.print(w, "")
	} else {
		io.WriteString(w, "nobody has been given access yet: add a person or a program with `selfware-node access add NAME`\n")
	}
}
