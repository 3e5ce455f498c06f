package site

import (
	"path"
	"strings"
	"time"
)

// This file decides whether a request went well. Updates, problems, metrics and the dashboard all use its result.

const (
	// SlowTime is how long a request waits for its program before the cluster suspects a hang.
	SlowTime = 2 * time.Second
	// HangTime is how long the cluster's own request must stay unanswered to confirm a hang.
	HangTime = 10 * time.Second
	// StatusClientLeft is recorded for a client that has left before the answer, as in nginx.
	StatusClientLeft = 499
)

// Outcome describes how a request has ended.
type Outcome struct {
	Status int
	// IsClientsFault is true if the request was malformed, or had an unknown method.
	IsClientsFault bool
	// IsInHang is true if the request waited for a program that does not answer the cluster's own request either.
	IsInHang bool
	// FoundNoInstance is true if the request was held until it ended, because no instance could take it.
	FoundNoInstance bool
}

// HasFailed reports whether the site has failed its visitor.
func (o Outcome) HasFailed() bool {
	return !o.IsClientsFault && (o.Status >= 500 || o.Status == StatusClientLeft && (o.IsInHang || o.FoundNoInstance))
}

// IsEvidence reports whether the outcome says anything about the program.
func (o Outcome) IsEvidence() bool { return !o.IsClientsFault && o.Status != StatusClientLeft }

// CountOne returns the Counts of one request.
func CountOne(hasFailed bool) Counts {
	if hasFailed {
		return Counts{1, 1}
	}
	return Counts{1, 0}
}

// Reply is the result of a Probe. It is zero if the request has reached no program.
type Reply struct {
	// Status is the HTTP status after any redirects. It is 0 if there was no answer.
	Status int
	// TimedOut is true if the program kept the request waiting, and BrokeOff if it closed the connection.
	TimedOut, BrokeOff bool
	Took               time.Duration
}

// IsEvidence reports whether the reply says anything about the program. The answer of a rate limit does not.
func (r Reply) IsEvidence() bool { return r.TimedOut || r.BrokeOff || r.Status != 0 && r.Status != 429 }

// HasFailed reports whether the program gave no answer, or an error.
func (r Reply) HasFailed() bool {
	return r.TimedOut || r.BrokeOff || Outcome{Status: r.Status}.HasFailed()
}

// IsWorseThan reports whether the reply is worse than an earlier answer to the same request. A page that now asks for a
// login is not worse.
func (r Reply) IsWorseThan(status int) bool {
	return status < 500 && r.HasFailed() || status < 400 && r.Status >= 400 && r.Status != 401
}

// Page identifies similar requests: those with the same URL, method and path, except for IDs in the path. Relays of
// different versions must compute the same value.
type Page uint32

// AllPages stands for all requests to a child.
const AllPages Page = 0

// PageOf returns the page of a request for the URL with this key.
func PageOf(key, method, requestPath string) Page {
	sum := hashText(hashText(2166136261, key), method)
	for segment := range strings.SplitSeq(strings.TrimSuffix(requestPath, "/"), "/") {
		if isID(segment) {
			segment = "0"
		}
		sum = hashText(hashText(sum, "/"), segment)
	}
	return max(sum, AllPages+1)
}

// isID reports whether a segment of a path begins with a digit, or has several. So "v2" is no ID.
func isID(segment string) bool {
	digits := 0
	for i := range len(segment) {
		if segment[i] >= '0' && segment[i] <= '9' {
			digits++
			if i == 0 || digits > 2 {
				return true
			}
		}
	}
	return false
}

// hashText continues an FNV-1a hash, without the allocations of package hash.
func hashText(sum Page, text string) Page {
	for i := range len(text) {
		sum = (sum ^ Page(text[i])) * 16777619
	}
	return sum
}

// IsAsset reports whether a path names a file such as a script, which a good update may rename.
func IsAsset(requestPath string) bool {
	extension := path.Ext(requestPath)
	return extension != "" && extension != ".html" && extension != ".php"
}
