package composedeploy

import "regexp"

// adviceRewrites are patterns for a node's advice about tree files, each with its replacement for a Compose file.
var adviceRewrites = []struct{ pattern, replacement string }{
	// DescribePauses has the advice for a service that has only one process.
	{"(requests fail after waiting \\S+): [^;\n]*`replicas: 1`[^;\n]*", "$1"},
	{"give it `(update: [^`]*)`", "give it `x-selfware: {$1}`"},
	{`add (backup: \{[^}]*\}) to its child`, "add `x-selfware: {$1}` to its service"},
	{`add (backup: \{[^}]*\}) to their children`, "add `x-selfware: {$1}` to their services"},
}

// RewriteAdvice adapts a node's answer to an apply or a plan. The node gets only the converted tree file, so its advice names
// keys that a Compose file does not have.
func RewriteAdvice(answer string) string {
	for _, r := range adviceRewrites {
		answer = regexp.MustCompile(r.pattern).ReplaceAllString(answer, r.replacement)
	}
	return answer
}
