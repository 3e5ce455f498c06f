package sitestatus

import (
	"fmt"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/site"
)

// FormatShare formats the share of errors as a percentage. A share above 0 never looks like 0.
func FormatShare(c site.Counts) string {
	switch percent := 100 * c.ErrorShare(); {
	case c.Errors == 0 || percent >= 10:
		return fmt.Sprintf("%.0f%%", percent)
	case percent < 0.1:
		return "<0.1%"
	default:
		return fmt.Sprintf("%.1f%%", percent)
	}
}

// FormatLatency formats an estimate from a histogram, which is not exact enough for more digits.
func FormatLatency(d time.Duration) string {
	switch bounds := site.LatencyBounds(); {
	case d >= bounds[len(bounds)-1]:
		return fmt.Sprintf(">%.0fs", d.Seconds())
	case d < time.Millisecond:
		return "<1ms"
	case d < time.Second:
		return fmt.Sprintf("%dms", d.Milliseconds())
	}
	return fmt.Sprintf("%.1fs", d.Seconds())
}

// AdviseWildcard says how all names of a pool can share one certificate. pool is the pool's path.
func AdviseWildcard(pool, wildcard string) string {
	treeName, _, _ := strings.Cut(pool, "/")
	return fmt.Sprintf("store a certificate for %s with `%s`, and add `certificate: %s/tls` to the port of %s",
		wildcard, cmdline.Format("secret set", treeName+"/tls"), treeName, pool)
}

// NameIssuer says in a few words where a certificate comes from.
func NameIssuer(secret, issuer string) string {
	switch {
	case secret != "":
		return "secret " + secret
	case issuer == "":
		return "kept from a secret"
	case issuer == site.PrivateCA:
		return "private CA"
	case issuer == site.LetsEncrypt:
		return "Let's Encrypt"
	}
	host, _, _ := strings.Cut(strings.TrimPrefix(issuer, "https://"), "/")
	return host
}
