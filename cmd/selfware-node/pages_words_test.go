package main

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

// others are programs that the pages use and that are not ours.
var others = []string{
	"cat", "cp", "curl", "docker-compose", "install", "journalctl", "kill", "mv", "reboot", "redis-cli", "sed", "ssh", "systemctl", "systemd-notify",
	"dpkg", "docker", "rm", "apt", "cd", "chmod", "chown", "echo", "export", "git", "grep", "ln", "man", "mkdir", "printf", "rpm", "rsync", "scp", "tar",
}

var (
	shellWord = regexp.MustCompile(`(?:[^\s'"]|'[^']*'|"[^"]*")+`)
	operators = []string{"&&", "||", "|", ";", "&"}
	quotes    = strings.NewReplacer(`'`, "", `"`, "")
	redirect  = regexp.MustCompile(` [<>] \S+`)
	assigned  = regexp.MustCompile(`^[A-Z_]+=`)
)

// commandsOf parts a line as a shell does, near enough for those of the pages.
func commandsOf(line string) (commands [][]string) {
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

// exists says what is wrong with a command that is not run: its program, or its flags.
func exists(words []string) error {
	program, args := words[0], words[1:]
	if at := slices.IndexFunc(words, func(w string) bool { return filepath.Base(w) == "selfware-node" }); at == 0 || at > 0 && (program == "ssh" || program == "docker-compose") {
		_, err := reorderArgs(newApp(nil), words[at:])
		return err
	}
	switch {
	case program == "make":
		return isTarget(args)
	case program == "go":
		return isPackage(args)
	case strings.Contains(program, "/"):
		_, err := os.Stat(filepath.Join(checkout, program))
		return err
	case !slices.Contains(others, program):
		return fmt.Errorf("%s is unknown here", program)
	}
	return nil
}

// isTarget: the Makefile has the target, and reads the variables.
func isTarget(args []string) error {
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

// isPackage: of go run and go test, the packages are there, and a test that -run names.
func isPackage(args []string) error {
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
				return fmt.Errorf("%s is no package", arg)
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

// file is a path in the checkout. What docs/architecture.md names in them is for internal/test/lint.
var file = regexp.MustCompile("`([a-z_-]+(?:/[\\w.-]+)+\\.(?:go|yaml|txt|sh))`")

var mention = regexp.MustCompile("`((?:selfware-node |make |go run |go test |scripts/)[^`\n]+)`")

// checkMentions: commands within sentences and tables exist as well. They may leave out
// arguments.
func checkMentions(t *testing.T, page, prose string) {
	for _, m := range file.FindAllStringSubmatch(prose, -1) {
		_, fromTop := os.Stat(filepath.Join(checkout, m[1]))
		_, fromHere := os.Stat(filepath.Join(checkout, filepath.Dir(page), m[1]))
		if fromTop != nil && fromHere != nil {
			t.Errorf("%s: %v", page, fromTop)
		}
	}
	for _, m := range mention.FindAllStringSubmatch(prose, -1) {
		for _, words := range commandsOf(m[1]) {
			if err := exists(words); err != nil && !strings.Contains(err.Error(), " is missing: ") && !strings.Contains(err.Error(), "needs a ") {
				t.Errorf("%s: `%s`: %v", page, m[1], err)
			}
		}
	}
}

var (
	link    = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading = regexp.MustCompile(`(?m)^#+ (.*)$`)
	dropped = regexp.MustCompile(`[^\p{L}\p{N}_ -]`)
)

// checkLinks: what a page leads to is there, with its heading.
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
			t.Errorf("%s leads to %s, which is not there", page, m[1])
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
			t.Errorf("%s leads to %s, and there is no such heading", page, m[1])
		}
	}
}
