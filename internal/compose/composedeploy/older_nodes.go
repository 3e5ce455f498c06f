package composedeploy

import "regexp"

// olderNodeRewrites are patterns for the advice of version 0.7 and earlier, each with its replacement for a Compose file.
var olderNodeRewrites = []struct{ pattern, replacement string }{
	// DescribePauses has the advice for a service that has only one process.
	{"(requests fail after waiting \\S+): [^;\n]*`replicas: 1`[^;\n]*", "$1"},
	{"give it `(update: [^`]*)`", "give it `x-selfware: {$1}`"},
	{`add (backup: \{[^}]*\}) to its child`, "add `x-selfware: {$1}` to its service"},
	{`add (backup: \{[^}]*\}) to their children`, "add `x-selfware: {$1}` to their services"},
}

// RewriteAdviceOfOlderNode adapts a note or an answer from a node that sends no codes. Its advice names keys of tree files, which
// have no effect in a Compose file.
func RewriteAdviceOfOlderNode(text string) string {
	for _, r := range olderNodeRewrites {
		text = regexp.MustCompile(r.pattern).ReplaceAllString(text, r.replacement)
	}
	return text
}
