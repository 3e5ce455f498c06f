package proxy

import (
	"encoding/hex"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/textutil"
)

// This file makes sure that a program cannot take a request for one that the proxy would have refused. Programs differ in
// whether they decode a path, ignore its case, drop what follows ";", take "\" for "/" and resolve "..", and in the order of
// these steps. So a request must pass the restrictions of every route to which any such reading could lead.

// isWellFormed reports whether the request line and the Host that a program would get have only one meaning. net/http
// accepts more than that, especially with HTTP/2.
func isWellFormed(r *http.Request) bool {
	name, port, _ := strings.Cut(r.Host, ":")
	isHost := consistsOf(name, "-._") && strings.Trim(port, "0123456789") == ""
	isPath := r.URL.Opaque == "" && (r.URL.Path == "" || r.URL.Path[0] == '/') && !strings.Contains(r.URL.RawQuery, " ")
	const tokenSigns = "!#$%&'*+-.^_`|~"
	return isHost && isPath && consistsOf(r.Method, tokenSigns) && consistsOf(r.Header.Get("Upgrade"), tokenSigns+"/, ")
}

// consistsOf reports whether text has only letters, digits and the given signs.
func consistsOf(text, signs string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return !textutil.IsAlphanumeric(r) && !strings.ContainsRune(signs, r) })
}

// findRestrictions returns the routes whose allow and basic_auth apply to a request for the host h.
func (t *siteTable) findRestrictions(x *exchange, r *http.Request, h *host) (all []*route) {
	if !t.hasRestrictions {
		return nil
	}
	sent := r.URL.EscapedPath()
	p := readLoosely(sent)
	if x.route.isRestricted() {
		all = append(all, x.route)
	}
	// A path that spells out its route does not belong to a shorter one, unless it can climb out.
	minSegments := 0
	if x.route.HasPath(sent) && !p.canClimb {
		minSegments = len(x.route.segments)
	}
	all = p.appendMatches(all, h, minSegments)
	// A parser of URLs takes the path "//staff.test/" for a host, and a CDN may pass on its client's X-Forwarded-Host.
	names := []string{p.host}
	if x.isTrusted {
		names = append(names, strings.Split(r.Header.Get("X-Forwarded-Host"), ",")...)
	}
	for _, name := range names {
		name, _ = site.HostOfRequest(strings.TrimSpace(name[strings.LastIndex(name, "@")+1:]))
		if other := t.findHost(name); other != nil && other != h {
			all = p.appendMatches(all, other, 0)
		}
	}
	return all
}

// loosePath has the segments that the most tolerant program would see in a path.
type loosePath struct {
	segments []string
	// canSkip is true if a program may drop some of the segments. canClimb is true if one of them is "..".
	canSkip, canClimb bool
	// host is the first segment, if two slashes precede it.
	host string
}

func readLoosely(sent string) (p loosePath) {
	text := strings.ReplaceAll(foldCase(decodeRepeatedly(sent)), `\`, "/")
	hasHiddenSlash := strings.Count(text, "/") > strings.Count(sent, "/")
	for segment := range strings.SplitSeq(text, "/") {
		if end := strings.IndexAny(segment, ";?#\x00"); end >= 0 {
			segment = segment[:end]
			p.canSkip = hasHiddenSlash // the parameters may or may not end at that slash
		}
		segment = strings.TrimFunc(segment, func(r rune) bool { return r <= ' ' || unicode.IsSpace(r) })
		p.canClimb = p.canClimb || segment == ".."
		if segment != "" && segment != "." {
			p.segments = append(p.segments, segment)
		}
	}
	if strings.HasPrefix(text, "//") {
		p.host, _, _ = strings.Cut(strings.TrimLeft(text, "/"), "/")
	}
	p.canSkip = p.canSkip || p.canClimb || p.host != ""
	return p
}

// foldCase also turns the few letters into ASCII that some languages compare as equal to it, such as the Kelvin sign.
func foldCase(text string) string {
	return strings.Map(func(r rune) rune { return unicode.ToLower(unicode.ToUpper(r)) }, text)
}

// decodeRepeatedly replaces each %XX, also those that result from a replacement.
func decodeRepeatedly(text string) string {
	if !strings.Contains(text, "%") {
		return text
	}
	out := make([]byte, 0, len(text))
	for i := range len(text) {
		out = append(out, text[i])
		for n := len(out); n >= 3 && out[n-3] == '%'; n = len(out) {
			var decoded [1]byte
			if _, err := hex.Decode(decoded[:], out[n-2:]); err != nil {
				break
			}
			out = append(out[:n-3], decoded[0])
		}
	}
	return string(out)
}

// appendMatches adds the restricted routes of a host that have at least minSegments, and to which p could lead.
func (p *loosePath) appendMatches(all []*route, h *host, minSegments int) []*route {
	for _, r := range h.restricted {
		if len(r.segments) >= minSegments && !slices.Contains(all, r) && p.couldBeginWith(r.segments) {
			all = append(all, r)
		}
	}
	return all
}

func (p *loosePath) couldBeginWith(prefix []string) bool {
	for _, segment := range p.segments {
		if len(prefix) > 0 && segment == prefix[0] {
			prefix = prefix[1:]
		} else if !p.canSkip {
			break
		}
	}
	return len(prefix) == 0
}

// removePathOverrides removes the headers from which some frameworks take the path, instead of from the request line.
func removePathOverrides(headers http.Header) {
	for name := range headers {
		spelled := strings.ReplaceAll(name, "_", "-")
		if strings.EqualFold(spelled, "X-Original-URL") || strings.EqualFold(spelled, "X-Rewrite-URL") {
			delete(headers, name)
		}
	}
}
