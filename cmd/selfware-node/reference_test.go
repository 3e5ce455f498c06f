package main

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/reference"
)

// TestCommandReference: docs/reference/cli.md lists every command with its flags.
func TestCommandReference(t *testing.T) {
	app := newApp(nil)
	p := reference.New("Command line", "Every command of `selfware-node`, with its flags; `selfware-node COMMAND --help` prints the same.")
	p.Add("Flags may stand anywhere after their command, as `--name VALUE` or `--name=VALUE`; `--` ends them. An argument in `[ ]` may be left out.")
	for _, category := range []string{catNode, catTree, catLook, catRaft, catOther} {
		var rows [][]string
		walk("", app.Commands, func(name string, c *cli.Command, top string) {
			if top == category {
				rows = append(rows, []string{"[`" + name + "`](#" + strings.ReplaceAll(name, " ", "-") + ")", reference.Prose(reference.Sentence(c.Usage))})
			}
		})
		p.Table([]string{category, ""}, rows)
	}
	p.Add("## Global flags\n\nThey say which node a command is about. Every command that needs a node takes them.")
	flagTable(p, app.Flags)
	p.Add("## Exit codes")
	var codes [][]string
	for _, c := range reference.Items(t, "main.go") {
		if strings.HasPrefix(c.Name, "exit") {
			codes = append(codes, []string{c.Value, c.Text})
		}
	}
	p.Table([]string{"Code", "Meaning"}, codes)
	walk("", app.Commands, func(name string, c *cli.Command, _ string) {
		p.Add("## " + name + "\n\n" + reference.Prose(reference.Sentence(c.Usage)))
		usage := app.Name + " " + name
		if len(c.VisibleFlags()) > 0 {
			usage += " [flags]"
		}
		p.Add("```\n" + strings.TrimSpace(usage+" "+c.ArgsUsage) + "\n```")
		if c.Description != "" {
			p.Add(description(c.Description))
		}
		flagTable(p, c.Flags)
	})
	p.Check(t, "../../docs/reference/cli.md")
}

// walk visits the commands that do something; top is the category that they are listed in.
func walk(parent string, commands []*cli.Command, visit func(name string, c *cli.Command, top string)) {
	for _, c := range commands {
		name := strings.TrimSpace(parent + " " + c.Name)
		switch {
		case c.Hidden:
		case len(c.Subcommands) == 0:
			visit(name, c, c.Category)
		default:
			walk(name, c.Subcommands, func(name string, below *cli.Command, _ string) { visit(name, below, c.Category) })
		}
	}
}

// description drops the indent of the help text. What is indented further is an example.
func description(text string) string {
	lines := strings.Split(text, "\n")
	for i, l := range lines {
		if lines[i] = strings.TrimPrefix(l, "   "); !strings.HasPrefix(lines[i], " ") {
			lines[i] = reference.Prose(lines[i])
		}
	}
	return strings.Join(lines, "\n")
}

var (
	inBackquotes = regexp.MustCompile("`([^`]+)`")
	defaultText  = regexp.MustCompile(` \(default: ([^)]+)\)`)
	variableText = regexp.MustCompile(` \[(\$\w+)\]`)
)

func flagTable(p *reference.Page, flags []cli.Flag) {
	var rows [][]string
	for _, flag := range flags {
		f := flag.(cli.DocGenerationFlag)
		var names []string
		for _, n := range flag.Names() {
			names = append(names, "`"+flagWithDashes(n)+"`")
		}
		text, usual := f.GetUsage(), ""
		if f.TakesValue() {
			names[0] = strings.TrimSuffix(names[0], "`") + " " + inBackquotes.FindStringSubmatch(text)[1] + "`"
			usual = usualOf(f)
		}
		for _, found := range []*regexp.Regexp{variableText, defaultText} {
			if m := found.FindStringSubmatch(text); m != nil {
				usual = strings.TrimPrefix(usual+", "+m[1], ", ")
				text = strings.Replace(text, m[0], "", 1)
			}
		}
		rows = append(rows, []string{strings.Join(names, ", "), reference.Prose(usual), reference.Prose(reference.Sentence(text))})
	}
	p.Table([]string{"Flag", "Default", "Meaning"}, rows)
}

// usualOf is the default of a flag, with 1h for 1h0m0s.
func usualOf(f cli.DocGenerationFlag) string {
	text := strings.ReplaceAll(strings.ReplaceAll(strings.Trim(f.GetDefaultText(), `"`), "m0s", "m"), "h0m", "h")
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}

// TestSettingsReference: docs/reference/settings.md lists what node.json holds, and the
// variables that commands read and children get.
func TestSettingsReference(t *testing.T) {
	p := reference.New("Settings", "The settings and files of a node, and the environment variables that commands read and children get.")
	p.Add("## Settings of a node\n\n[`init`](cli.md#init) and [`join`](cli.md#join) write them to `node.json` in the data dir. " +
		"To change one later, stop the node, edit the file, and run the node again. Leave `format`, `id`, `cluster` and `bootstrap` as they are.")
	var rows [][]string
	for _, s := range reference.Items(t, "../../node/settings.go") {
		if !strings.HasPrefix(s.Name, "Settings.") {
			continue
		}
		flag, usual := "", ""
		if i := slices.IndexFunc(settingsFlags(), func(f cli.Flag) bool { return f.Names()[0] == strings.TrimSuffix(s.Value, "s") }); i >= 0 {
			f := settingsFlags()[i].(cli.DocGenerationFlag)
			flag, usual = "`--"+settingsFlags()[i].Names()[0]+"`", usualOf(f)
			if m := defaultText.FindStringSubmatch(f.GetUsage()); m != nil {
				usual = m[1]
			}
		}
		rows = append(rows, []string{"`" + s.Value + "`", flag, reference.Prose(usual), reference.Prose(s.Text)})
	}
	p.Table([]string{"Key", "Flag", "Default", "Meaning"}, rows)
	profiles(p)
	p.Add("## Files\n\nWhat the data dir holds. Each node needs one of its own; a copy of it cannot run as another node.")
	doc, err := os.ReadFile("../../node/doc.go")
	if err != nil {
		t.Fatal(err)
	}
	var files [][]string
	for _, m := range regexp.MustCompile(`(?m)^//\t(\S+) +(.+)$`).FindAllStringSubmatch(string(doc), -1) {
		files = append(files, []string{"`" + m[1] + "`", reference.Prose(reference.Sentence(m[2]))})
	}
	p.Table([]string{"File", "Content"}, files)
	p.Add("## Variables of commands\n\n`selfware-node` reads these environment variables.")
	variables(t, p, "target.go")
	p.Add("## Variables of children\n\nA child has the environment of its node, with its own `env_file` and `env` ([tree file](tree-file.md#process)), " +
		"and these variables, which neither can override.")
	variables(t, p, "../../agent/env.go", "../../fence/token.go", "../../runner/notify.go", "../../runner/hook_command.go")
	p.Check(t, "../../docs/reference/settings.md")
}

// profiles lists what follows from the profile of a cluster.
func profiles(p *reference.Page) {
	p.Add("## Profiles\n\nHow soon each of these happens at the earliest, by the `profile` of the cluster.")
	var rows [][]string
	for _, r := range []struct {
		what string
		time func(decide.Times) time.Duration
	}{
		{"A node that does not answer is lost, and its children start on others", func(t decide.Times) time.Duration { return t.Silence }},
		{"A node that finds no leader restarts children that crash by itself", func(t decide.Times) time.Duration { return t.Alone }},
		{"A disconnected node stops its exclusive children", func(t decide.Times) time.Duration { return t.Soft }},
		{"The exclusive children of a disconnected node start on others", decide.Times.W},
	} {
		row := []string{r.what}
		for _, name := range []gossip.Profile{gossip.Fast, gossip.LAN, gossip.WAN} {
			row = append(row, r.time(decide.TimesOf(name)).Round(100*time.Millisecond).String())
		}
		rows = append(rows, row)
	}
	p.Table([]string{"", "`fast`", "`lan`", "`wan`"}, rows)
}

// variables lists the constants of some files that name environment variables.
func variables(t *testing.T, p *reference.Page, files ...string) {
	var rows [][]string
	for _, file := range files {
		for _, c := range reference.Items(t, file) {
			if strings.HasPrefix(strings.ToLower(c.Name), "env") {
				rows = append(rows, []string{"`" + c.Value + "`", reference.Prose(c.Text)})
			}
		}
	}
	p.Table([]string{"Variable", "Meaning"}, rows)
}
