package web

import (
	"cmp"
	"strings"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/view"
)

// problemList is the list of what is wrong, or the part of it that a page is about.
type problemList struct {
	Home     bool
	Calm     string // the sentence, if nothing needs a person
	Changed  string
	Problems []problem
	More     int
}

type problem struct {
	ID    string
	Shape shape
	Minor bool
	// The headline is Subject, a link, and the Rest.
	Subject     link
	Rest, Cause string
	Output      string
	Budget      meter
	Since       stamp
	Age         string
	Remedies    []remedy
	Links       []link
	Off         string
}

// remedy is advice or, with a URL, a button.
type remedy struct{ Text, URL, Command string }

func (p *page) markProblems() {
	p.worst = make(map[string]shape)
	for _, q := range p.list.Problems {
		for path := cmp.Or(q.Culprit, q.Path); path != "" && q.Severity != view.Note; path = parentOf(path) {
			p.worst[path] = p.worst[path].or(shape(q.Severity))
		}
	}
}

// problems lists those that a page is about.
func (p *page) problems(home bool, about func(*view.Problem) bool) problemList {
	list := problemList{Home: home}
	for i := range p.list.Problems {
		if q := &p.list.Problems[i]; about(q) || q.Kind == view.NoQuorum {
			one := p.problem(q)
			one.Minor = !home || q.Severity != view.Act && i > 0 || q.Severity == view.Note
			list.Problems = append(list.Problems, one)
		}
	}
	return list
}

func (p *page) problem(q *view.Problem) problem {
	one := problem{ID: q.ID, Shape: shape(q.Severity), Rest: q.Headline, Cause: sentence(p.text(q.Cause))}
	subject := link{Text: q.Path, URL: pathURL(q.Path)}
	if q.Path == "" {
		subject = link{Text: q.Node, URL: nodeURL(q.Node)}
	}
	if rest, ok := strings.CutPrefix(q.Headline, subject.Text+" "); ok && subject.URL != p.path {
		one.Subject, one.Rest = subject, " "+rest
	}
	if q.Culprit != "" {
		subject.URL = pathURL(q.Culprit)
	}
	if subject.Text != "" && subject.URL != p.path {
		one.Links = []link{{Text: "Why", URL: subject.URL + "#why"}}
	}
	if p.rights.Role >= access.Operate {
		if one.Output = strings.Join(q.Output, "\n"); q.Culprit != "" && one.Links != nil {
			one.Links = append(one.Links, link{Text: "Log", URL: subject.URL + "#log"})
		}
	}
	if q.Budget != nil && q.Budget.Used > 0 {
		one.Budget = meter(*q.Budget)
	}
	if !q.Since.IsZero() {
		one.Since, one.Age = p.when(q.Since), view.Span(p.list.Now.Sub(q.Since))
	}
	for _, r := range q.Remedies {
		step := remedy{Text: sentence(r.Text), Command: r.Command}
		if r.Action != "" && p.mayOffer(r.Action) {
			if one.Off = p.off; p.off == "" {
				step.Text, step.URL = r.Text, actionURL(r.Action, r.Target)
			}
		}
		one.Remedies = append(one.Remedies, step)
	}
	return one
}

// mayOffer: rights for one tree do not reach to nodes.
func (p *page) mayOffer(operation string) bool {
	return p.rights.Tree == "" || !(view.Action{Operation: operation}).OnNode()
}
