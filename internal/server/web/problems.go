package web

import (
	"cmp"
	"slices"
	"strings"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/colors"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/tree"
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
	About string // its tree or node; * if it may explain any other
	Shape shape
	Minor bool
	// BecauseOf is the lost node of which the problem is a consequence, or "".
	BecauseOf string
	// The headline is Subject, a link, and the Rest.
	Subject     link
	Rest, Cause string
	Output      string
	Budget      restartMeter
	Since       stamp
	Age         string
	Remedies    []remedy
	Links       []link
	AlsoOn      []link // other nodes with the same problem
	Off         string
}

// remedy is advice or, with a URL, a button.
type remedy struct{ Text, URL, Command string }

// markProblems records the worst problem of each path that the page shows. shownAs returns the path
// under which the page shows a worker: its own, or its tree's.
func (p *page) markProblems(shownAs func(path string) string) {
	p.worst = make(map[string]shape)
	for _, q := range p.list.Problems {
		s := shape(q.Severity)
		for _, paths := range [][]string{{q.Path, q.Culprit}, q.Affects} {
			for _, path := range paths {
				for path = shownAs(path); path != "" && s.severity() > p.worst[path].severity(); path = parentOf(path) {
					p.worst[path] = s
				}
			}
		}
	}
}

// affectsPath reports whether a problem concerns a path, or anything below it.
func affectsPath(q *view.Problem, top string) bool {
	below := func(path string) bool { return paths.Selects(top, path) }
	if below(q.Path) || below(q.Culprit) || slices.ContainsFunc(q.Affects, below) {
		return true
	}
	namesOnlyPath := q.Path != "" && q.Culprit == "" && len(q.Affects) == 0
	return namesOnlyPath && paths.Selects(q.Path, top)
}

// mergedKinds are the problems that usually hit many nodes for one reason. The home page shows one card for each kind.
var mergedKinds = []view.Kind{view.DiskSlow, view.NodeSaturated, view.LimitNotEnforced, view.NoWireGuard, view.ContainersOffline}

// addNode adds another node with the same problem to a card.
func (card *problem) addNode(q *view.Problem) {
	card.AlsoOn = append(card.AlsoOn, link{Text: q.Node, URL: nodeURL(q.Node)})
}

// listProblems lists the problems that a page is about, and the lost nodes that explain them. The page of a lost node has
// all its consequences.
func (p *page) listProblems(home bool, about func(*view.Problem) bool) problemList {
	list, merged := problemList{Home: home}, make(map[view.Kind]int)
	for i, group := range problems.GroupByLostNode(p.list) {
		q := &group.Problem
		consequences := p.listConsequences(group, home, about)
		if !about(q) && q.Kind != view.NoQuorum && len(consequences) == 0 {
			continue
		}
		if at, found := merged[q.Kind]; found && shape(q.Severity) == list.Problems[at].Shape {
			list.Problems[at].addNode(q)
			continue
		}
		if home && q.Path == "" && q.Node != "" && slices.Contains(mergedKinds, q.Kind) {
			merged[q.Kind] = len(list.Problems)
		}
		card := p.convertProblem(q)
		card.Minor = !home || q.Severity != view.Act && i > 0 || q.Severity == view.Note
		list.Problems = append(append(list.Problems, card), consequences...)
	}
	return list
}

// listConsequences returns the cards below a lost node, without the remedies that the node's own card has. So that the trees
// stay in sight, the home page has the details only for the first consequence of each kind.
func (p *page) listConsequences(group problems.Group, home bool, about func(*view.Problem) bool) (cards []problem) {
	hasDetails := make(map[view.Kind]bool)
	for _, q := range group.Consequences {
		if !about(&q) && p.path != nodeURL(group.Node) {
			continue
		}
		q.Remedies = slices.DeleteFunc(slices.Clone(q.Remedies), func(r view.Remedy) bool { return slices.Contains(group.Remedies, r) })
		isBrief := home && hasDetails[q.Kind]
		if isBrief {
			q.Cause, q.Output, q.Remedies = "", nil, nil
		}
		card := p.convertProblem(&q)
		card.Minor, card.BecauseOf = true, group.Node
		if isBrief {
			card.Links = append(card.Links, link{Text: "What to do", URL: nodeURL(group.Node)})
		}
		cards, hasDetails[q.Kind] = append(cards, card), true
	}
	return cards
}

func (p *page) convertProblem(q *view.Problem) problem {
	one := problem{ID: q.ID, Shape: shape(q.Severity), Rest: p.capitalizeUnlessName(q.Headline), Cause: p.capitalizeUnlessName(withFullStop(p.sentenceForViewer(q.Cause)))}
	one.About = cmp.Or(tree.TreeName(q.Path), q.Node)
	if q.Path == "" && q.Severity == view.Act || q.Kind == view.NoQuorum {
		one.About = "*"
	}
	subject := link{Text: q.Path, URL: pathURL(q.Path)}
	if strings.HasPrefix(q.Headline, q.Culprit+" ") {
		subject = link{Text: q.Culprit, URL: pathURL(q.Culprit)}
	} else if q.Path == "" {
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
		one.Output = colors.Remove(strings.Join(q.Output, "\n"))
		if q.Culprit != "" && one.Links != nil {
			one.Links = append(one.Links, link{Text: "Log", URL: subject.URL + "#log"})
		}
	}
	if q.Budget != nil && q.Budget.Used > 0 {
		one.Budget = restartMeter(*q.Budget)
	}
	if !q.Since.IsZero() {
		one.Since, one.Age = p.formatTime(q.Since), view.Span(p.list.Now.Sub(q.Since))
	}
	for i, r := range q.Remedies {
		if i > 0 && r.Command == cmdline.Format("logs", q.Culprit) {
			continue // there is a link
		}
		step := remedy{Text: withFullStop(r.Text), Command: r.Command}
		if r.Action != "" && p.mayOffer(r.Action) {
			one.Off = p.whyNoActions
			if p.whyNoActions == "" {
				step.Text, step.URL = r.Text, actionURL(r.Action, r.Target)
			}
		}
		one.Remedies = append(one.Remedies, step)
	}
	return one
}

// mayOffer reports whether the viewer may be offered an operation. Rights for one tree do not cover
// nodes.
func (p *page) mayOffer(operation string) bool {
	return p.rights.Tree == "" || !(view.Action{Operation: operation}).OnNode()
}

// capitalizeUnlessName capitalizes a sentence, unless its first word is a name.
func (p *page) capitalizeUnlessName(text string) string {
	word, _, _ := strings.Cut(text, " ")
	if _, err := p.v.Node(word); err == nil || word == "" || p.v.Tree(word) != nil || strings.ContainsFunc(word, func(r rune) bool { return r < 'a' || r > 'z' }) {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}
