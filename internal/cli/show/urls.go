package show

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm/sitestatus"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/view"
)

// URLs prints a table of URLs, the reasons why certificates are missing, and the settings that are not the default.
func URLs(w io.Writer, all apitype.URLs, now time.Time, s Style) {
	t := table{style: s, head: []string{"URL", "CHILD", "REQ/MIN", "5XX", "P95", "CERTIFICATE"}}
	for _, u := range all.URLs {
		child, errorShare, latency := u.Path, "", ""
		if u.RedirectTo != "" {
			child = "(redirect)"
		} else if u.Down {
			child += " (down)"
		} else if u.Names > 0 {
			child += " (" + textutil.Count(u.Names, "name", "names") + ")"
		}
		if u.Requests > 0 {
			errorShare, latency = sitestatus.FormatShare(site.Counts{Requests: u.Requests, Errors: u.Errors}), sitestatus.FormatLatency(u.P95)
		}
		t.addRow(textCell(u.Link), textCell(child), numberCell(int(u.Requests)), cellOrDash(errorShare), cellOrDash(latency), cellOrDash(describeCertificatesOf(&u, now)))
	}
	if len(all.URLs) == 0 {
		fmt.Fprintln(w, "no URLs yet: to give a child one, add `url: https://shop.example.com` to one of its ports in the tree file")
	} else {
		t.print(w, "")
	}
	for _, text := range describeCertificateFaults(all.URLs, now) {
		fmt.Fprintf(w, "\n%s\n", text)
	}
	if flags := formatSettings(&all.Settings); flags != "" {
		fmt.Fprintf(w, "\nSettings: %s\n", Clean(flags))
	}
}

// describeCertificatesOf describes the certificate of a URL, or sums up the certificates of its names.
func describeCertificatesOf(u *apitype.URL, now time.Time) string {
	switch {
	case !u.PerName:
		return describeCertificate(u.Certificate, now)
	case len(u.Pending) > 0:
		return fmt.Sprintf("one for each name, %d pending", len(u.Pending))
	case u.Certificate == nil:
		return "one for each name"
	}
	return "one for each name; the oldest: " + describeCertificate(u.Certificate, now)
}

func describeCertificate(c *apitype.Certificate, now time.Time) string {
	switch {
	case c == nil:
		return ""
	case c.Expires.IsZero() && c.Error == "":
		return "being ordered"
	case c.Expires.IsZero():
		return "none"
	case now.After(c.Expires):
		return "expired"
	}
	return sitestatus.NameIssuer(c.Secret, c.Issuer) + ", expires in " + view.Span(c.Expires.Sub(now))
}

// describeCertificateFaults returns two lines for each host whose last order has failed.
func describeCertificateFaults(urls []apitype.URL, now time.Time) (all []string) {
	seen := make(map[string]bool)
	for _, u := range urls {
		parsed, _ := site.ParseURL(u.URL)
		c, host := u.Certificate, parsed.Host
		if c == nil || c.Error == "" || seen[host] {
			continue
		}
		seen[host] = true
		all = append(all, CertificateFault(&u, c, now))
	}
	return all
}

// CertificateFault returns two lines about a certificate of a URL whose last order has failed: why, and what to do.
func CertificateFault(u *apitype.URL, c *apitype.Certificate, now time.Time) string {
	parsed, _ := site.ParseURL(u.URL)
	host := cmp.Or(c.Host, parsed.Host) // a node of version 0.9 sends no host
	state := host + " has no certificate"
	if !c.Expires.IsZero() {
		state = "the certificate of " + host + " was not renewed"
	}
	advice, shouldRetry := site.AdviceAfter(c.Error)
	advice += ". The next attempt is in " + view.Span(max(0, c.NextAttempt.Sub(now)))
	if shouldRetry {
		advice += "; `" + cmdline.Format("urls renew", host) + "` tries now"
	}
	advice += "."
	if c.Secret != "" {
		advice = "Store a key and its certificate chain with `" + cmdline.Format("secret set", c.Secret) + "`."
	} else if u.PerName && site.IsRateLimited(c.Error) {
		advice += " To serve all names now, " + sitestatus.AdviseWildcard(u.Path, parsed.Host) + "."
	}
	return Clean(state+": "+c.Error) + "\n" + Clean(advice)
}

// formatSettings returns the settings as the flags of `urls set`.
func formatSettings(s *site.Settings) string {
	var flags []string
	add := func(flag, value string) {
		if value != "" {
			flags = append(flags, flag+" "+value)
		}
	}
	add("--acme", s.ACME)
	if s.ACMERoot != "" {
		add("--acme-root", "(set)")
	}
	if s.ACMEInternal {
		flags = append(flags, "--acme-internal")
	}
	add("--eab-key-id", s.EABKeyID)
	add("--email", s.Email)
	add("--trust", strings.Join(s.Trust, ","))
	if s.ProxyProtocol {
		flags = append(flags, "--proxy-protocol")
	}
	add("--nodes", s.Nodes)
	if plain, secure := s.Ports(); s.HTTPPort+s.HTTPSPort != 0 {
		add("--ports", fmt.Sprintf("%d,%d", plain, secure))
	}
	return strings.Join(flags, " ")
}

// maxDeployedURLs is how many URLs are named after a deploy.
const maxDeployedURLs = 10

// DeployedURLs says where the children that a deploy has changed can be reached. It warns about all URLs that fail or have no
// certificate.
func DeployedURLs(out, warnings io.Writer, urls []apitype.URL, isChanged func(child string) bool, now time.Time) {
	links := make(map[string][]string)
	for _, u := range urls[:min(len(urls), maxDeployedURLs)] {
		switch c := u.Certificate; {
		case c != nil && c.Expires.IsZero() && c.Error == "":
			fmt.Fprintln(warnings, Clean("warning: "+ReadableLink(u.URL)+" has no certificate yet; `selfware-node urls` shows when it has one"))
		case u.RedirectTo == "" && (c == nil || !c.Expires.IsZero()):
			warnIfFailing(warnings, u)
			if isChanged(u.Path) {
				links[u.Path] = append(links[u.Path], u.Link)
			}
		}
	}
	for _, child := range slices.Sorted(maps.Keys(links)) {
		fmt.Fprintln(out, DescribeLinks(child, links[child]))
	}
	faults := describeCertificateFaults(urls, now)
	for _, text := range faults[:min(len(faults), maxDeployedURLs)] {
		fmt.Fprintln(warnings, "warning: "+text)
	}
}

// IsLinkOfPool reports whether a link stands for one link for each name of a pool, so that nobody can open it as it is.
func IsLinkOfPool(link string) bool { return strings.Contains(link, site.NameVariable) }

// ReadableLink replaces the variable in the link of a named pool with NAME.
func ReadableLink(link string) string { return strings.ReplaceAll(link, site.NameVariable, "NAME") }

// DescribeLinks says where a child can be reached.
func DescribeLinks(child string, links []string) string {
	if slices.ContainsFunc(links, IsLinkOfPool) {
		return Clean(child + " serves each name at " + ReadableLink(textutil.AndList(links)))
	}
	return Clean(child + " is at " + textutil.AndList(links))
}

func warnIfFailing(w io.Writer, u apitype.URL) {
	switch {
	case u.Down:
		fmt.Fprintln(w, Clean("warning: "+ReadableLink(u.Link)+" is down, because no instance of "+u.Path+" is ready"))
	case u.Requests > 0 && u.Errors == u.Requests:
		fmt.Fprintln(w, Clean("warning: all requests of the last minute to "+ReadableLink(u.Link)+" have failed; `selfware-node urls` shows whether that goes on"))
	}
}

// Request formats a line of the request log.
func Request(r site.Request) string {
	return Clean(fmt.Sprintf("%s %s %s %s%s %d %dB %s %s via %s", r.Time.Local().Format("2006-01-02 15:04:05.000"), r.Client, r.Method, r.Host, r.Path,
		r.Status, r.Bytes, r.Duration.Round(100*time.Microsecond), r.Child, cmp.Or(r.Node, "-")))
}
