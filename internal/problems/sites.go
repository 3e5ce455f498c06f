package problems

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/sitestatus"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file finds the problems of URLs and their certificates.

// A certificate that is not being renewed is a warning from certificateWarning before it expires, and critical from
// certificateAlarm.
const (
	certificateWarning = 21 * 24 * time.Hour
	certificateAlarm   = 7 * 24 * time.Hour
)

// checkSites must run after linkConsequences, because the findings of the trees may explain why a site fails.
func (s *survey) checkSites() {
	var reports [][]site.Traffic
	for _, n := range s.nodes {
		reports = append(reports, s.r.Nodes[n.ID].Traffic)
	}
	all := sitestatus.List(s.v, s.r.Tree, sitestatus.SumTraffic(reports...))
	for i := range all {
		if !s.checkFinishedServer(&all[i]) {
			s.checkAnswers(&all[i])
		}
		if all[i].Certificate != nil {
			s.checkCertificate(&all[i])
		}
	}
	for i := range all {
		s.nameSiteInItsOutage(&all[i])
	}
	settings := s.v.Sites().Settings
	listens := func(n *fsm.Node) bool { return n.State == fsm.NodeAlive && settings.Selects(n.Labels, n.Worker) }
	if len(all) > 0 && settings.Nodes != "" && !slices.ContainsFunc(s.nodes, listens) {
		s.addFinding(view.SitesUnserved, "", view.Act, 0, func(f *finding) {
			f.ID, f.Headline = string(view.SitesUnserved), "no node accepts requests for the cluster's URLs"
			f.Cause = "only nodes with the label " + settings.Nodes + " listen, and none of them is up"
			f.addRemedies(view.Remedy{Text: "Give a node that label, or let all nodes listen", Command: "selfware-node urls set --nodes ''"})
		})
	}
}

// checkFinishedServer reports a URL whose child has finished, and will not start again by itself. It returns false for any
// other URL.
func (s *survey) checkFinishedServer(st *sitestatus.Status) bool {
	child, found := s.v.Tree(st.Tree()).Find(st.Child())
	if !found || !st.IsDown {
		return false
	}
	var finished []string
	var since time.Duration
	for c := range child.All() {
		switch {
		case !c.Worker():
		case c.Phase() == tree.PhaseFinished:
			finished, since = append(finished, c.Path()), max(since, c.Since())
		case c.Wanted(): // another finding says why it does not serve
			return false
		}
	}
	if len(finished) == 0 {
		return false
	}
	s.addFinding(view.SiteFinished, st.Child(), view.Act, since, func(f *finding) {
		f.Path, f.Headline, f.siteDown = st.Child(), st.Child()+" has finished", st.Key()
		f.Cause = "it is not restarted after a normal exit; to change that, set `restart_type: permanent`, or `restart: always` in a Compose file"
		start := actionRemedy("Start it again", "start", finished[0])
		if len(finished) > 1 {
			start = commandRemedy("Start its instances again", "start", finished...)
		}
		f.addRemedies(start, seeLogsRemedy(finished[0]))
	})
	return true
}

// checkAnswers reports a URL that hangs, or mostly answers with errors. All URLs of a tree share one finding.
func (s *survey) checkAnswers(st *sitestatus.Status) {
	if !st.Traffic.IsFailing() {
		return
	}
	if child, _ := s.v.Tree(st.Tree()).Child(st.Child()); child.Phase == tree.PhaseStopped { // an operator wants it so
		return
	}
	if isBrieflySuspect(s.v.Roster().Node(s.v.Where()[st.Traffic.Hanging])) { // the finding about that node says why
		return
	}
	recent := st.Traffic.Recent
	f := s.addFinding(view.SiteFailing, st.Tree(), view.Act, 0, func(f *finding) {
		f.Path = st.Child()
		f.Cause = textutil.Number(int(recent.Errors)) + " of its " + textutil.Number(int(recent.Requests)) + " requests in the last minute have failed"
		if hanging := st.Traffic.Hanging; hanging != "" {
			f.Cause = hanging + " keeps visitors waiting, and does not answer the cluster's own request either"
		}
		cause := s.findOutageIn(st.Tree())
		if cause == nil || !s.isLost(cause.Node) { // a rollback brings no node back, and could end a kept run
			s.offerRollback(f, s.v.Tree(st.Tree()), st.Traffic.FailingFor)
		}
		if cause != nil {
			f.Cause += "; " + s.toProblem(cause).Headline
			f.loss = s.findLossBehindSite(st.Tree(), cause)
		} else if stopped := s.findStoppedServiceIn(st.Tree()); stopped != "" {
			f.Cause += "; " + stopped + " is stopped"
			f.addRemedies(actionRemedy("If the site needs it, start it", "start", stopped))
		}
		f.addRemedies(commandRemedy("Read what the programs of "+st.Tree()+" write", "logs", st.Tree()),
			view.Remedy{Text: "See which requests fail", Command: cmdline.FormatWithFlags("logs", []string{st.Child()}, "--requests")})
		if hanging := st.Traffic.Hanging; hanging != "" {
			f.addRemedies(actionRemedy("If the program is stuck, restart it", "restart", hanging))
		}
	})
	f.addSubject(st.Key()).Headline = f.first + " answers with errors"
	if st.Traffic.Hanging != "" {
		f.Headline = f.first + " does not answer"
	}
	if f.subjects > 1 {
		f.Headline = f.first + " and " + textutil.LargeCount(f.subjects-1, "other URL", "other URLs") + " answer with errors, or not at all"
	}
}

// nameSiteInItsOutage adds a URL that no instance serves to the critical finding that keeps its child down. Its requests are
// held at first, so no answer shows the outage yet.
func (s *survey) nameSiteInItsOutage(st *sitestatus.Status) {
	if !st.IsDown {
		return
	}
	for _, f := range s.findings {
		if f.Severity == view.Act && f.Down > 0 && slices.ContainsFunc(f.Affects, func(path string) bool { return paths.IsWithin(st.Child(), path) }) {
			f.siteDown = cmp.Or(f.siteDown, st.Key())
			return
		}
	}
}

// findStoppedServiceIn returns the first worker of a tree that has ports and is stopped, or "".
func (s *survey) findStoppedServiceIn(treeName string) (path string) {
	t := s.v.Tree(treeName)
	t.EachStatus(func(st tree.Status, _ core.Reason) {
		if path == "" && !st.Supervisor && st.Phase == tree.PhaseStopped && len(t.Program(st.Path).Ports) > 0 {
			path = st.Path
		}
	})
	return path
}

// findOutageIn returns the first finding because of which a worker of a tree is down, or nil.
func (s *survey) findOutageIn(treeName string) *finding {
	for _, f := range s.findings {
		if f.Down > 0 && slices.ContainsFunc(f.Affects, func(path string) bool { return tree.TreeName(path) == treeName }) {
			return f
		}
	}
	return nil
}

func (s *survey) checkCertificate(st *sitestatus.Status) {
	c, now := st.Certificate, s.wallTime(s.now)
	kind, severity, headline := view.CertificateExpiring, view.Watch, "the certificate of "+c.Host+" expires in "+view.Span(c.NotAfter.Sub(now))
	switch {
	case !c.Exists() && c.Error == "" && s.v.Keys().State > 0:
		kind, headline = view.CertificateMissing, c.Host+" is waiting for its certificate"
	case !c.Exists():
		kind, severity, headline = view.CertificateMissing, view.Act, c.Host+" has no certificate"
	case now.After(c.NotAfter):
		severity, headline = view.Act, "the certificate of "+c.Host+" has expired"
	case c.ExpiresWithin(now, certificateAlarm, 12):
		severity = view.Act
	case c.Error == "" && (c.Secret == "" || !c.ExpiresWithin(now, certificateWarning, 4)):
		return
	case c.Secret == "":
		headline = "the certificate of " + c.Host + " cannot be renewed, and expires in " + view.Span(c.NotAfter.Sub(now))
	}
	if s.byKey[findingKey{kind, st.Host}] != nil || s.omitIfListFull(severity) {
		return
	}
	if others := len(st.Pending) - 1; others > 0 {
		headline += "; " + st.Child() + " has " + textutil.LargeCount(others, "other name", "other names") + " whose order has not succeeded"
	}
	s.addFinding(kind, st.Host, severity, 0, func(f *finding) {
		f.Path, f.Headline, f.Cause = st.Child(), headline, c.Error
		switch {
		case c.Secret != "":
			f.addRemedies(commandRemedy("Store a new key and certificate chain", "secret set", c.Secret))
		case c.Error != "":
			f.Cause += "; the next attempt is in " + view.Span(max(0, c.NextAttemptAt.Sub(now)))
			if st.IsPerName && site.IsRateLimited(c.Error) {
				secret := st.Tree() + "/tls"
				f.addRemedies(commandRemedy("Let all names share a certificate for "+st.Host+": store it, and add `certificate: "+secret+"` to the port", "secret set", secret))
			}
			if advice, shouldRetry := site.AdviceAfter(c.Error); shouldRetry {
				f.addRemedies(commandRemedy(advice+", then try again", "urls renew", c.Host))
			} else {
				f.addRemedies(commandRemedy(advice, "urls"))
			}
		default:
			f.addRemedies(commandRemedy("See the state of all certificates", "urls"))
		}
	})
}

// impactRank orders the findings of one severity by their effect on users, the worst first. Without a quorum, the other
// findings may be out of date, so that comes first.
func (f *finding) impactRank() int {
	switch {
	case f.Kind == view.NoQuorum:
		return 0
	case f.Kind == view.SiteFailing, f.Kind == view.SitesUnserved, f.Kind == view.CertificateMissing, f.siteDown != "":
		return 1
	case f.Kind == view.DiskSlow, f.Kind == view.NodeSaturated, f.Kind == view.LimitNotEnforced, f.Kind == view.VersionsDiffer, f.Kind == view.NoFailoverRoom:
		return 3 // everything still runs
	}
	return 2
}
