package journal

import "strings"

// absenceSuffixes are the endings of error messages which only mean that the peer has gone or is not
// there yet.
var absenceSuffixes = []string{
	"EOF", "use of closed network connection", "connection refused", "connection reset by peer", "broken pipe", "i/o timeout",
	"no route to host", "network is unreachable", "transport shutdown", "operation was canceled", "context canceled", "is not served there", "in the handshake: is this a selfware port?",
}

// IsAbsence reports whether an error message only means that the peer of a connection has gone or is not
// there yet. That is normal while nodes start and stop. The consequences for the cluster are logged
// elsewhere.
func IsAbsence(err string) bool {
	err = strings.TrimRight(err, ")")
	for _, end := range absenceSuffixes {
		if strings.HasSuffix(err, end) {
			return true
		}
	}
	return false
}
