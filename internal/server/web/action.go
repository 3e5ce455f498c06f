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
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

const (
	actionPath = "/ui/do/"
	// maxStopsWithoutTyping is how many children an action may stop before the user must type their
	// number to confirm.
	maxStopsWithoutTyping = 10
	maxWhy                = 160 // bytes
	// A dialog shows at most shownRounds rounds of a dry run, and names at most shownSteps children in
	// each.
	shownRounds, shownSteps = 12, 3
)

func actionURL(operation, target string) string {
	return withQuery(actionPath+operation, "target", target)
}

// dialog asks the user to confirm an action, and shows its dry run.
type dialog struct {
	Order
	Preview  view.Preview
	Rounds   [][2]string
	Nodes    []string // to move to
	Siblings int
	// Refused is why the action cannot be done as requested. Notice is a warning, or why the dialog is shown again.
	Refused, Notice string
}

// Typed reports whether the user must type the number of children that stop.
func (q dialog) Typed() bool { return q.Preview.Stops > maxStopsWithoutTyping }

// Argument is what the form asks for besides the reason.
func (q dialog) Argument() action.Argument { return action.Find(q.Operation).Argument }

// Back returns the URL of the target's page.
func (q dialog) Back() string {
	if q.OnNode() {
		return nodeURL(q.Target)
	}
	return pathURL(q.Target)
}

// prepareDialog reads a form and does the dry run. If the viewer may not act at all, it writes the
// refusal and returns false.
func (d *Dashboard) prepareDialog(w http.ResponseWriter, r *http.Request, who Viewer, operation string, form url.Values) (q dialog, ok bool) {
	q.Action = view.Action{Operation: operation, Target: form.Get("target"), To: form.Get("to"), Group: form.Has("group"), For: form.Get("for")}
	q.Instances = strings.TrimSpace(form.Get("instances"))
	m := d.source.Moment()
	no := Refusal{Status: http.StatusForbidden, Headline: "This cannot be done here", Text: whyNoActions(who, m)}
	switch only := who.Rights.Tree; {
	case !slices.Contains(action.Names(), operation) || q.Target == "":
		no.Status, no.Text = http.StatusNotFound, "An action needs a target, and must be one of "+strings.Join(action.Names(), ", ")
	case only != "" && (q.OnNode() || !paths.Selects(only, q.Target)):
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
			err = errors.New("the number of instances must be a whole number, 0 or more")
		}
	}
	if form.Has("version") {
		if q.Version, err = strconv.Atoi(form.Get("version")); err != nil || q.Version < 1 {
			err = errors.New("a revision must be a whole number, 1 or more")
		}
	}
	if err == nil {
		q.Preview, err = d.source.DryRun(r.Context(), who.Rights, q.Action)
	}
	if err != nil {
		q.Refused, q.Preview.Question = withFullStop(err.Error()), "Cannot "+operation+" "+q.Target
	}
	if err != nil && q.Argument() == action.Instances {
		q.askForNames()
	}
	m.Machine.View(func(v fsm.View) {
		if t := v.Tree(q.Target); t != nil && q.Version > 0 {
			q.Notice = (&page{names: naming.NamesFor(v, who.Rights.Tree), rights: who.Rights}).warnAboutRevision(t, q.Version)
		}
	})
	q.Rounds, q.Confirmation = summarizeRounds(q.Preview), view.FormatConfirmation(q.Preview.Risks)
	return q, true
}

// askForNames words the dialog for adding or removing instances while it has no names that can be used.
func (q *dialog) askForNames() {
	q.Preview.Question = "Add instances to " + q.Target
	if q.Operation == action.RemoveInstances {
		q.Preview.Question = "Remove instances from " + q.Target
	}
	if q.Instances == "" {
		q.Refused = "Enter one or more names, separated by spaces."
	}
}

// addChoices fills in what the fields of the form offer.
func (q *dialog) addChoices(v fsm.View) {
	t := v.Tree(tree.TreeName(q.Target))
	op := action.Find(q.Operation)
	switch {
	case op.Argument == action.For:
		q.For = cmp.Or(q.For, textutil.Duration(action.DefaultFor))
	case t == nil:
	case op.Argument == action.Size:
		if pool, ok := t.Find(q.Target); ok {
			for i := range pool.Len() {
				if instance, _ := t.Child(pool.Child(i).Path()); !instance.Extra {
					q.Size++
				}
			}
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

// summarizeRounds returns one line for each group of steps that do the same thing in the same round.
func summarizeRounds(p view.Preview) (lines [][2]string) {
	for steps := p.Steps; len(steps) > 0; {
		first := steps[0]
		n := slices.IndexFunc(steps, func(s view.Step) bool {
			return s.Round != first.Round || s.Does != first.Does || slices.Contains([]string{"stay", "copy", "keep"}, s.Does) && s.Why != first.Why
		})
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

// serveDialog shows the dialog. It creates the idempotency key now, so a form that is sent twice counts
// as one request.
func (d *Dashboard) serveDialog(w http.ResponseWriter, r *http.Request, who Viewer, operation string) {
	if q, ok := d.prepareDialog(w, r, who, operation, r.URL.Query()); ok {
		q.Key = rand.Text()
		sendDialogPage(w, r, http.StatusOK, q.Preview.Question, "ask", q)
	}
}

// performAction carries out the action that a dialog has shown. If it would now do more than was shown,
// the dialog is shown again.
func (d *Dashboard) performAction(w http.ResponseWriter, r *http.Request, who Viewer, operation string) {
	r.Body = http.MaxBytesReader(w, r.Body, MaxForm)
	if err := r.ParseForm(); err != nil || r.PostForm.Get("key") == "" {
		Refuse(w, r, Refusal{Status: http.StatusBadRequest, Headline: "This request did not come from a dialog of the dashboard", Text: "Scripts use the API, which /openapi.json describes"})
		return
	}
	form := r.PostForm
	q, ok := d.prepareDialog(w, r, who, operation, form)
	if !ok {
		return
	}
	q.Key, q.Why = form.Get("key"), truncateUTF8(escapeControlChars(strings.Join(strings.Fields(form.Get("why")), " ")), maxWhy)
	shown, _ := strconv.Atoi(form.Get("stops"))
	switch {
	case form.Get("answer") != "yes":
		http.Redirect(w, r, q.Back(), http.StatusSeeOther)
		return
	case q.Refused != "":
	case form.Get("command") != q.Preview.Command || q.Preview.Stops > shown+shown/10 || form.Get("risks") != q.Confirmation:
		q.Notice = "Nothing was done: the effect has changed since it was shown. Check it again."
	case q.Typed() && strings.ReplaceAll(strings.TrimSpace(form.Get("typed")), ",", "") != strconv.Itoa(shown):
		q.Notice = "Nothing was done: type the number of children that stop."
	default:
		done, err := d.source.Do(r.Context(), q.Order)
		if err == nil {
			sendDialogPage(w, r, http.StatusOK, "Accepted", "done", link{Text: withFullStop(done), URL: q.Back()})
			return
		}
		q.Notice = withFullStop(err.Error())
	}
	sendDialogPage(w, r, http.StatusConflict, q.Preview.Question, "ask", q)
}
