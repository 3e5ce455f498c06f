package web

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/action"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

const (
	actionPath = "/ui/do/"
	// typedAbove is how many children may stop without their number being typed.
	typedAbove = 10
	maxWhy     = 160 // bytes
	// A dialog names so many rounds of a dry run, and so many children of each.
	shownRounds, shownSteps = 12, 3
)

func actionURL(operation, target string) string {
	return withQuery(actionPath+operation, "target", target)
}

// dialog asks before an action, with its dry run.
type dialog struct {
	Order
	Preview  view.Preview
	Rounds   [][2]string
	Nodes    []string // to move to
	Siblings int
	// Refused is why the action cannot be done as it is, and Notice why the question is asked again.
	Refused, Notice string
}

// Typed: the number of children that stop has to be typed.
func (q dialog) Typed() bool { return q.Preview.Stops > typedAbove }

// Argument is what the form asks for besides the reason.
func (q dialog) Argument() action.Argument { return action.Find(q.Operation).Argument }

// Back is the page of the target.
func (q dialog) Back() string {
	if q.OnNode() {
		return nodeURL(q.Target)
	}
	return pathURL(q.Target)
}

// prepare reads a form, and does the dry run. If the viewer may not act at all, it answers.
func (d *Dashboard) prepare(w http.ResponseWriter, r *http.Request, who Viewer, operation string, form url.Values) (q dialog, ok bool) {
	q.Action = view.Action{Operation: operation, Target: form.Get("target"), To: form.Get("to"), Group: form.Has("group"), For: form.Get("for")}
	m := d.source.Moment()
	no := Refusal{Status: http.StatusForbidden, Headline: "This cannot be done here", Text: whyNoActions(who, m)}
	switch only := who.Rights.Tree; {
	case !slices.Contains(action.Names(), operation) || q.Target == "":
		no.Status, no.Text = http.StatusNotFound, "An action has a target, and is one of "+strings.Join(action.Names(), ", ")
	case only != "" && (q.OnNode() || !under(only, q.Target)):
		no.Text = "Your rights are for the tree " + only
	}
	if no.Text != "" {
		Refuse(w, r, no)
		return q, false
	}
	m.Machine.View(q.addChoices)
	var err error
	if form.Has("size") {
		if q.Size, err = strconv.Atoi(form.Get("size")); err != nil || q.Size < 0 {
			err = errors.New("the number of instances is a whole number from 0 on")
		}
	}
	if err == nil {
		q.Preview, err = d.source.DryRun(r.Context(), who.Rights, q.Action)
	}
	if err != nil {
		q.Refused, q.Preview.Question = sentence(err.Error()), "Cannot "+operation+" "+q.Target
	}
	q.Rounds = roundsOf(q.Preview)
	return q, true
}

// addChoices fills in what the fields of the form offer.
func (q *dialog) addChoices(v fsm.View) {
	t := v.Tree(tree.TreeName(q.Target))
	op := action.Find(q.Operation)
	switch {
	case op.Argument == action.For:
		q.For = cmp.Or(q.For, action.DefaultFor)
	case t == nil:
	case op.Argument == action.Size:
		if pool, ok := t.Find(q.Target); ok {
			q.Size = pool.Len()
		}
	case op.Argument == action.To:
		for _, n := range v.Nodes() {
			if n.Eligible() && n.ID != v.Where()[q.Target] {
				q.Nodes = append(q.Nodes, n.Name)
			}
		}
	}
	if op.TakesGroup && t != nil {
		q.Siblings = len(t.Siblings(q.Target))
	}
}

// roundsOf puts the steps that do the same at the same time on one line.
func roundsOf(p view.Preview) (lines [][2]string) {
	for steps := p.Steps; len(steps) > 0; {
		first := steps[0]
		n := slices.IndexFunc(steps, func(s view.Step) bool { return s.Round != first.Round || s.Does != first.Does })
		if n < 0 {
			n = len(steps)
		}
		var names []string
		for _, s := range steps[:min(n, shownSteps)] {
			names = append(names, strings.TrimSuffix(s.Path+" on "+s.Node, " on "))
		}
		text := strings.Join(names, ", ")
		switch {
		case n > shownSteps && len(p.Steps) < view.MaxSteps:
			text += fmt.Sprintf(" and %d more", n-shownSteps)
		case n > shownSteps:
			text += " and more"
		}
		if first.Why != "" {
			text += ": " + first.Why
		}
		lines, steps = append(lines, [2]string{first.Does, text}), steps[n:]
	}
	if over := len(lines) - shownRounds; over > 1 {
		lines = slices.Replace(lines, shownRounds/2, shownRounds/2+over, [2]string{"then", fmt.Sprintf("%d more steps", over)})
	}
	return lines
}

// ask shows the dialog. Its key is made now, so a form that is sent twice is one request.
func (d *Dashboard) ask(w http.ResponseWriter, r *http.Request, who Viewer, operation string) {
	if q, ok := d.prepare(w, r, who, operation, r.URL.Query()); ok {
		q.Key = rand.Text()
		sendSheet(w, r, http.StatusOK, q.Preview.Question, "ask", q)
	}
}

// act carries out what a dialog has shown. If more than that would happen, it asks again.
func (d *Dashboard) act(w http.ResponseWriter, r *http.Request, who Viewer, operation string) {
	r.Body = http.MaxBytesReader(w, r.Body, MaxForm)
	if err := r.ParseForm(); err != nil || r.PostForm.Get("key") == "" {
		Refuse(w, r, Refusal{Status: http.StatusBadRequest, Headline: "This is not the form of a dialog", Text: "Scripts use the API, which /openapi.json describes"})
		return
	}
	form := r.PostForm
	q, ok := d.prepare(w, r, who, operation, form)
	if !ok {
		return
	}
	q.Key, q.Why = form.Get("key"), clip(visible(strings.Join(strings.Fields(form.Get("why")), " ")), maxWhy)
	shown, _ := strconv.Atoi(form.Get("stops"))
	switch {
	case form.Get("answer") != "yes":
		http.Redirect(w, r, q.Back(), http.StatusSeeOther)
		return
	case q.Refused != "":
	case form.Get("command") != q.Preview.Command || q.Preview.Stops > shown+shown/10:
		q.Notice = "Nothing was done: this is not what was shown before. Read it again."
	case q.Typed() && strings.ReplaceAll(strings.TrimSpace(form.Get("typed")), ",", "") != strconv.Itoa(shown):
		q.Notice = "Nothing was done: type the number of children that stop."
	default:
		done, err := d.source.Do(r.Context(), q.Order)
		if err == nil {
			sendSheet(w, r, http.StatusOK, "Accepted", "done", link{Text: sentence(done), URL: q.Back()})
			return
		}
		q.Notice = sentence(err.Error())
	}
	sendSheet(w, r, http.StatusConflict, q.Preview.Question, "ask", q)
}
