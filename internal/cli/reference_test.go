package cli

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/test/reference"
)

// TestCommandReference: docs/reference/cli.md lists every command with its flags.
func TestCommandReference(t *testing.T) {
	root := newRoot(nil)
	p := reference.New("Command line", "This page lists every command of `selfware-node` with its flags. `selfware-node COMMAND --help` prints the same text, and always has an example.")
	p.Add("Flags can come before or after the arguments, as `--name VALUE` or `--name=VALUE`. Everything after `--` is an argument. Arguments in `[ ]` are optional.")
	p.Add("A `PATH` may be [shortened](nodes.md#short-paths).")
	var index [][]string
	flags := flagIndex{commands: make(map[flagRow][]string)}
	for _, group := range command.Groups {
		var links []string
		forEachLeafCommand(root, group, func(name string, c *command.Command) {
			links = append(links, linkToCommand(name))
			flags.add(name, c)
		})
		index = append(index, []string{string(group), strings.Join(links, ", ")})
	}
	p.Table([]string{"Task", "Commands"}, index)
	p.Add("## Global flags\n\nThese flags select [the node that a command talks to](nodes.md#which-node-a-command-talks-to). " +
		"Without them, a command uses the node on this machine, or else your last login.")
	addFlagTable(p, slices.DeleteFunc(flagRowsOf(root.VisibleFlags()), func(row flagRow) bool { return row.name == "`--help`" || row.name == "`--version`" }))
	p.Add("## Common flags\n\nEach command says which of these flags it accepts.")
	addFlagTable(p, flags.common)
	p.Add("## Exit codes")
	var codes [][]string
	for _, c := range reference.Items(t, "exit/codes.go") {
		codes = append(codes, []string{c.Value, c.Text})
	}
	p.Table([]string{"Code", "Meaning"}, codes)
	for _, group := range command.Groups {
		forEachLeafCommand(root, group, func(name string, c *command.Command) { addCommandSection(p, name, c, flags) })
	}
	p.Check(t, "../../docs/reference/cli.md")
}

func linkToCommand(name string) string {
	return "[`" + name + "`](#" + strings.ReplaceAll(name, " ", "-") + ")"
}

func addCommandSection(p *reference.Page, name string, c *command.Command, flags flagIndex) {
	p.Add("## " + name + "\n\n" + reference.Prose(reference.Sentence(c.Usage)))
	usage := programName + " " + name
	if len(c.VisibleFlags()) > 0 {
		usage += " [flags]"
	}
	p.Add("```\n" + strings.TrimSpace(usage+" "+c.ArgsUsage) + "\n```")
	if c.Description != "" {
		p.Add(description(c.Description))
	}
	flags.addFlagsOfCommand(p, name, flagRowsOf(c.VisibleFlags()))
	if examples := slices.DeleteFunc(slices.Clone(c.Examples), onlyRepeatsUsage); len(examples) > 0 {
		p.Add("Examples:\n\n```\n" + formatExamples(examples, "") + "```")
	}
}

// onlyRepeatsUsage reports whether an example has no flag, redirection or assignment, so that the line of usage says as much.
func onlyRepeatsUsage(e command.Example) bool {
	return !strings.Contains(exampleLine(e), " -") && !strings.ContainsAny(exampleLine(e), "<>|=")
}

const (
	// minCommandsOfCommonFlag is how many commands must have the same flag for it to be a common flag.
	minCommandsOfCommonFlag = 4
	// minBorrowedFlags is how many flags a command must share with an earlier command to refer to it.
	minBorrowedFlags = 3
)

// flagIndex knows which commands have the same flags, so that the page describes those flags once.
type flagIndex struct {
	commands map[flagRow][]string // in the order of the page
	common   []flagRow
}

func (x *flagIndex) add(name string, c *command.Command) {
	for _, row := range flagRowsOf(c.VisibleFlags()) {
		x.commands[row] = append(x.commands[row], name)
		if len(x.commands[row]) == minCommandsOfCommonFlag {
			x.common = append(x.common, row)
		}
	}
}

// addFlagsOfCommand describes the flags of a command, but only names those that are described above it.
func (x *flagIndex) addFlagsOfCommand(p *reference.Page, name string, rows []flagRow) {
	var common []string
	byFirstCommand := make(map[string][]string)
	for _, row := range rows {
		if slices.Contains(x.common, row) {
			common = append(common, row.name)
		} else {
			first := x.commands[row][0]
			byFirstCommand[first] = append(byFirstCommand[first], row.name)
		}
	}
	maps.DeleteFunc(byFirstCommand, func(first string, names []string) bool { return first == name || len(names) < minBorrowedFlags })
	addFlagTable(p, slices.DeleteFunc(rows, func(row flagRow) bool {
		return slices.Contains(x.common, row) || byFirstCommand[x.commands[row][0]] != nil
	}))
	for _, first := range slices.Sorted(maps.Keys(byFirstCommand)) {
		p.Add("Flags as for " + linkToCommand(first) + ": " + strings.Join(byFirstCommand[first], ", ") + ".")
	}
	if len(common) > 0 {
		p.Add("[Common flags](#common-flags): " + strings.Join(common, ", ") + ".")
	}
}

// forEachLeafCommand visits the commands and subcommands of a group that do something themselves.
func forEachLeafCommand(root *command.Command, group command.Group, visit func(name string, c *command.Command)) {
	forEachCommand("", root.SubcommandsInGroup(group), func(name string, c *command.Command) {
		if c.Action != nil {
			visit(name, c)
		}
	})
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

// flagRow is a flag in Markdown: its first name, and the cells of its row in a table.
type flagRow struct{ name, spellings, usual, meaning string }

func addFlagTable(p *reference.Page, rows []flagRow) {
	var cells [][]string
	for _, row := range rows {
		cells = append(cells, []string{row.spellings, row.usual, row.meaning})
	}
	head := []string{"Flag", "Default", "Meaning"}
	if !slices.ContainsFunc(rows, func(row flagRow) bool { return row.usual != "" }) {
		head = slices.Delete(head, 1, 2)
		for i := range cells {
			cells[i] = slices.Delete(cells[i], 1, 2)
		}
	}
	p.Table(head, cells)
}

func flagRowsOf(flags []cli.Flag) (rows []flagRow) {
	for _, flag := range flags {
		f := flag.(cli.DocGenerationFlag)
		var names []string
		for _, n := range flag.Names() {
			names = append(names, "`"+flagWithDashes(n)+"`")
		}
		name, text, usual := names[0], f.GetUsage(), ""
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
		rows = append(rows, flagRow{name, strings.Join(names, ", "), reference.Prose(usual), reference.Prose(reference.Sentence(text))})
	}
	return rows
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
	p := reference.New("Settings", "This page lists the settings and files of a node, the environment variables that commands read, and the variables that children receive.")
	p.Add("## Settings of a node\n\n[`init`](cli.md#init) and [`join`](cli.md#join) write the settings to `node.json` in the data dir. " +
		"[Labels](../guides/maintenance.md#change-a-nodes-labels) and the [profile](../guides/maintenance.md#change-the-profile) can be changed with a reload. " +
		"To change another setting, stop the node, which stops its children, edit the file, and run the node again. " +
		"Leave `format`, `id`, `cluster` and `bootstrap` as they are.")
	root := newRoot(nil)
	shared := slices.DeleteFunc(root.Subcommand("init").Flags, func(own cli.Flag) bool {
		return !slices.ContainsFunc(root.Subcommand("join").Flags, func(f cli.Flag) bool { return f.Names()[0] == own.Names()[0] })
	})
	var rows [][]string
	for _, s := range reference.Items(t, "../node/settings.go") {
		if !strings.HasPrefix(s.Name, "Settings.") {
			continue
		}
		flag, usual := "", ""
		if i := slices.IndexFunc(shared, func(f cli.Flag) bool { return f.Names()[0] == strings.TrimSuffix(s.Value, "s") }); i >= 0 {
			f := shared[i].(cli.DocGenerationFlag)
			flag, usual = "`--"+shared[i].Names()[0]+"`", usualOf(f)
			if m := defaultText.FindStringSubmatch(f.GetUsage()); m != nil {
				usual = m[1]
			}
		}
		rows = append(rows, []string{"`" + s.Value + "`", flag, reference.Prose(usual), reference.Prose(s.Text)})
	}
	p.Table([]string{"Key", "Flag", "Default", "Meaning"}, rows)
	addProfiles(p)
	p.Add("## Files\n\nThe data dir contains these files. Each node needs its own data dir: a copy cannot run as another node.")
	doc, err := os.ReadFile("../node/doc.go")
	if err != nil {
		t.Fatal(err)
	}
	var files [][]string
	for _, m := range regexp.MustCompile(`(?m)^//\t(\S+) +(.+)$`).FindAllStringSubmatch(string(doc), -1) {
		files = append(files, []string{"`" + m[1] + "`", reference.Prose(reference.Sentence(m[2]))})
	}
	p.Table([]string{"File", "Content"}, files)
	p.Add("Shipped files and volumes are not in the data dir, but in [the store](nodes.md#the-store).")
	p.Add("## Variables of commands\n\n`selfware-node` reads these environment variables.")
	variables(t, p, "flags/env.go")
	p.Add("## Variables of children\n\nA child without an image inherits `PATH`, `HOME`, `LANG`, `TZ` and `USER` from its node, and the variables in `env_inherit`. " +
		"Every child gets its own `env_file` and `env` ([tree file](tree-file.md#process)). " +
		"It also receives the variables below, which `env_file` and `env` cannot override. A variable of `env` is left out if its name begins with `SELFWARE_`.")
	variables(t, p, "../agent/env.go", "../../fence/token.go", "../process/runner/notify.go", "../process/runner/hook_command.go")
	p.Add("A child with `files` also receives `FILES`, the path of its shipped files. For each of its `volumes` it receives " +
		"`VOLUME_NAME`, the path of that volume. See [the store](nodes.md#the-store).")
	p.Check(t, "../../docs/reference/settings.md")
}

// addProfiles lists what follows from the profile of a cluster.
func addProfiles(p *reference.Page) {
	p.Add("## Profiles\n\nThe cluster's `profile` sets its timeouts. The table shows the earliest time at which each reaction happens.")
	var rows [][]string
	for _, r := range []struct {
		what string
		time func(decide.Times) time.Duration
	}{
		{"An unreachable node is [suspect](supervision.md#suspect-nodes)", func(t decide.Times) time.Duration { return t.Suspect }},
		{"An unreachable node counts as lost, and its children start on other nodes", func(t decide.Times) time.Duration { return t.Silence }},
		{"The same, if [many nodes are unreachable](supervision.md#many-unreachable-nodes)", func(t decide.Times) time.Duration { return t.Unreachable }},
		{"A node without a leader begins to restart crashed children on its own", func(t decide.Times) time.Duration { return t.Alone }},
		{"A disconnected node stops its exclusive children", func(t decide.Times) time.Duration { return t.Soft }},
		{"The exclusive children of a disconnected node start on other nodes", decide.Times.W},
		{"An agent exits because a write to its disk hangs", func(t decide.Times) time.Duration { return t.Stall }},
	} {
		row := []string{r.what}
		for _, name := range []gossip.Profile{gossip.Fast, gossip.LAN, gossip.Cloud, gossip.Patient, gossip.WAN} {
			cell := "never"
			if d := r.time(decide.TimesOf(name)); d > 0 {
				cell = d.Round(100 * time.Millisecond).String()
			}
			row = append(row, cell)
		}
		rows = append(rows, row)
	}
	p.Table([]string{"", "`fast`", "`lan`", "`cloud`", "`patient`", "`wan`"}, rows)
	p.Add("A new cluster gets `patient`, which suits rented machines. [Benchmarks](../benchmarks.md#which-profile-to-choose) compares the profiles, and " +
		"[Maintenance](../guides/maintenance.md#change-the-profile) shows how to change it.")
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
