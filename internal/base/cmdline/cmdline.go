package cmdline

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
)

// Format returns the line that runs a command of selfware-node, such as "secret set", with arguments.
func Format(command string, args ...string) string {
	return FormatWithFlags(command, args)
}

// FormatWithFlags is like Format, and adds flags. Each is given as "--name" or "--name=value". The
// flags follow the arguments, unless an argument begins with a dash and must come after "--".
func FormatWithFlags(command string, args []string, flags ...string) string {
	var argWords, flagWords []string
	for _, arg := range args {
		argWords = append(argWords, Quote(arg))
	}
	for _, flag := range flags {
		flagWords = append(flagWords, formatFlag(flag))
	}
	start := []string{"selfware-node", command}
	if slices.ContainsFunc(args, looksLikeFlag) {
		return strings.Join(slices.Concat(start, flagWords, []string{"--"}, argWords), " ")
	}
	return strings.Join(slices.Concat(start, argWords, flagWords), " ")
}

// FormatRestore returns the line that restores the backup with a name, such as shop/data@17.
func FormatRestore(backup string, flags ...string) string {
	return FormatWithFlags("volumes restore", []string{backup}, flags...)
}

func formatFlag(flag string) string {
	name, value, hasValue := strings.Cut(flag, "=")
	switch {
	case !hasValue:
		return name
	case looksLikeFlag(value):
		return name + "=" + Quote(value)
	}
	return name + " " + Quote(value)
}

func looksLikeFlag(word string) bool { return strings.HasPrefix(word, "-") && word != "-" }

// Quote returns text as one word for a shell.
func Quote(text string) string {
	if text != "" && !strings.ContainsFunc(text, needsQuotes) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// Join returns a command line of these words, each quoted for a shell if necessary.
func Join(words []string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = Quote(word)
	}
	return strings.Join(quoted, " ")
}

func needsQuotes(r rune) bool {
	return !textutil.IsAlphanumeric(r) && !strings.ContainsRune("-_./:@%+=,", r)
}
