package site

import "strings"

// The stored error of an order begins with one of these texts, unless the CA could not validate the host.
const (
	RateLimited    = "a rate limit is reached"
	CAUnavailable  = "the CA is not available"
	AccountRefused = "the CA refuses the account"
	NameRefused    = "the CA refuses the name"
	NamePaused     = "the CA has paused the name"
)

// IsRateLimited reports whether the stored error of an order says that the CA has reached a limit.
func IsRateLimited(failure string) bool { return strings.HasPrefix(failure, RateLimited+":") }

// AdviceAfter says what to do about the stored error of an order, and whether to repeat the order afterwards.
func AdviceAfter(failure string) (advice string, shouldRetry bool) {
	switch kind, _, _ := strings.Cut(failure, ":"); kind {
	case RateLimited:
		return "Wait, because the CA refuses further orders until its limit has passed", false
	case NamePaused:
		return "Point the name at your nodes, and open the CA's link to end the pause", true
	case CAUnavailable:
		return "Check that the CA is up, and that the leader reaches and trusts it", true
	case AccountRefused:
		return "Check --email and the external account binding (--eab-key-id and --eab-key-file) of `urls set`", true
	case NameRefused:
		return "Check the name and its CAA records", true
	}
	return "Point the name at your nodes and open their port 80", true
}
