package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// externalPrograms are the programs from outside this project that the pages may use.
var externalPrograms = []string{
	"cat", "cp", "curl", "docker-compose", "install", "journalctl", "kill", "mv", "python3", "reboot", "redis-cli", "sed", "ssh", "systemctl", "systemd-notify",
	"dpkg", "docker", "rm", "apt", "cd", "chmod", "chown", "echo", "export", "git", "grep", "groupdel", "ln", "man", "mkdir", "printf", "rpm", "rsync", "scp", "tar", "umask",
}

var (
	shellWord = regexp.MustCompile(`(?:[^\s'"]|'[^']*'|"[^"]*")+`)
	operators = []string{"&&", "||", "|", ";", "&"}
	quotes    = strings.NewReplacer(`'`, "", `"`, "")
	redirect  = regexp.MustCompile(` (<|>>?) \S+`)
	assigned  = regexp.MustCompile(`^[A-Z_]+=`)
)

// splitCommands splits a line into commands and words. It knows only as much shell syntax as the pages use.
func splitCommands(line string) (commands [][]string) {
	var words []string
	for _, word := range append(shellWord.FindAllString(redirect.ReplaceAllString(line, ""), -1), "#") {
		comment := strings.HasPrefix(word, "#")
		switch {
		case comment || slices.Contains(operators, word):
			if len(words) > 0 {
				commands = append(commands, words)
			}
			if words = nil; comment {
				return commands
			}
		case len(words) == 0 && assigned.MatchString(word):
		default:
			words = append(words, quotes.Replace(word))
		}
	}
	return commands
}

// checkCommand checks the program and the flags of a command without running it.
func checkCommand(words []string) error {
	program, args := words[0], words[1:]
	if at := slices.IndexFunc(words, func(w string) bool { return filepath.Base(w) == "selfware-node" }); at == 0 || at > 0 && (program == "ssh" || program == "docker-compose") {
		_, err := reorderArgs(newRoot(nil), words[at:])
		return err
	}
	switch {
	case program == "make":
		return checkMakeArgs(args)
	case program == "go":
		return checkGoArgs(args)
	case strings.Contains(program, "/"):
		_, err := os.Stat(filepath.Join(checkout, program))
		return err
	case !slices.Contains(externalPrograms, program):
		return fmt.Errorf("%s is not listed in externalPrograms", program)
	}
	return nil
}

// checkMakeArgs checks that the Makefile has the targets and uses the variables that args name.
func checkMakeArgs(args []string) error {
	text, err := os.ReadFile(filepath.Join(checkout, "Makefile"))
	if err != nil {
		return err
	}
	for _, arg := range args {
		re := `(?m)^` + regexp.QuoteMeta(arg) + `:`
		if name, _, variable := strings.Cut(arg, "="); variable {
			re = `\$\((if |filter [^,]*,)?` + name + `\b`
		}
		if !regexp.MustCompile(re).Match(text) {
			return fmt.Errorf("the Makefile has no %s", arg)
		}
	}
	return nil
}

// checkGoArgs checks the arguments of "go run" or "go test": the packages must exist, and so must the test
// that -run names.
func checkGoArgs(args []string) error {
	run := ""
	var files []string
	for i, arg := range args {
		switch {
		case arg == "-run" && i+1 < len(args):
			run, _, _ = strings.Cut(strings.Trim(args[i+1], "^$"), "/")
		case strings.HasPrefix(arg, "./"):
			folder, below := strings.CutSuffix(arg, "/...")
			found, err := filepath.Glob(filepath.Join(checkout, folder, "*.go"))
			if _, missing := os.Stat(filepath.Join(checkout, folder)); err != nil || missing != nil || len(found) == 0 && !below {
				return fmt.Errorf("%s is not a package", arg)
			}
			files = append(files, found...)
		}
	}
	test := regexp.MustCompile(`func \w*` + regexp.QuoteMeta(run))
	if run == "" || slices.ContainsFunc(files, func(file string) bool {
		text, err := os.ReadFile(file)
		return err == nil && test.Match(text)
	}) {
		return nil
	}
	return fmt.Errorf("there is no test %s", run)
}

// mentionedFile matches a path in the checkout. The functions that docs/architecture.md names in such
// files are checked by internal/test/lint.
var mentionedFile = regexp.MustCompile("`([a-z_-]+(?:/[\\w.-]+)+\\.(?:go|yaml|txt|sh))`")

var mentionedCommand = regexp.MustCompile("`((?:selfware-node |make |go run |go test |scripts/)[^`\n]+)`")

// checkMentions checks that the files and commands named in sentences and tables exist.
func checkMentions(t *testing.T, page, prose string) {
	for _, m := range mentionedFile.FindAllStringSubmatch(prose, -1) {
		_, fromTop := os.Stat(filepath.Join(checkout, m[1]))
		_, fromHere := os.Stat(filepath.Join(checkout, filepath.Dir(page), m[1]))
		if fromTop != nil && fromHere != nil {
			t.Errorf("%s: %v", page, fromTop)
		}
	}
	for _, m := range mentionedCommand.FindAllStringSubmatch(prose, -1) {
		for _, words := range splitCommands(m[1]) {
			if err := checkMentionedCommand(words); err != nil {
				t.Errorf("%s: `%s`: %v", page, m[1], err)
			}
		}
	}
}

// checkMentionedCommand is checkCommand for a command that may leave out arguments and the values of flags.
func checkMentionedCommand(words []string) error {
	err := checkCommand(words)
	if err == nil || strings.Contains(err.Error(), " is missing: ") || strings.Contains(err.Error(), "needs a ") {
		return nil
	}
	return err
}

var (
	link    = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading = regexp.MustCompile(`(?m)^#+ (.*)$`)
	dropped = regexp.MustCompile(`[^\p{L}\p{N}_ -]`)
)

// checkLinks checks that the target of each relative link exists, including the heading that it names.
func checkLinks(t *testing.T, page, prose string) {
	for _, m := range link.FindAllStringSubmatch(prose, -1) {
		if strings.Contains(m[1], "://") {
			continue
		}
		file, anchor, _ := strings.Cut(m[1], "#")
		target := filepath.Join(checkout, page)
		if file != "" {
			target = filepath.Join(filepath.Dir(target), file)
		}
		if _, err := os.Stat(target); errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s links to %s, which does not exist", page, m[1])
			continue
		}
		if anchor == "" {
			continue
		}
		text, err := os.ReadFile(target)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(heading.FindAllStringSubmatch(string(text), -1), func(h []string) bool {
			return strings.ReplaceAll(dropped.ReplaceAllString(strings.ToLower(h[1]), ""), " ", "-") == anchor
		}) {
			t.Errorf("%s links to %s, but there is no such heading", page, m[1])
		}
	}
}
