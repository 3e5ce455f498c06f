package cli

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/exit"
)

func TestArrange(t *testing.T) {
	tests := []struct {
		line string
		want string // the command line that cli gets, or
		err  string // a part of the refusal
	}{
		{"status", "status --", ""},
		{"status --json", "status --json --", ""},
		{"", "", ""},
		{"--help", "--help", ""},
		{"help status", "status --help --", ""},
		{"status -h", "status --help --", ""},
		{"raft snapshot save --help", "raft snapshot save --help --", ""},
		{"raft --help", "raft --help --", ""},

		// Flags after arguments, of the command and of the program.
		{"why shop/a --json", "why --json -- shop/a", ""},
		{"apply t.yaml --wait --timeout 5s", "apply --wait --timeout=5s -- t.yaml", ""},
		{"apply --timeout 5s t.yaml --wait", "apply --timeout=5s --wait -- t.yaml", ""},
		{"logs shop/a -f --lines=3", "logs --follow --lines=3 -- shop/a", ""},
		{"why shop/a --data d", "--data=d why -- shop/a", ""},
		{"--data d why shop/a", "--data=d why -- shop/a", ""},
		{"raft --api h:1 transfer n1", "--api=h:1 raft transfer -- n1", ""},
		{"join host --token T --label a=1 --label b=2", "join --token=T --label=a=1 --label=b=2 -- host", ""},
		{"recover --data a --data b c", "recover --data=a --data=b -- c", ""},
		{"--data a recover c", "recover --data=a -- c", ""},
		{"--data a recover --data a --data b", "recover --data=a --data=b --", ""},
		{"--data a recover --data b", "", "--data is given before and after the command"},
		{"--data a dev --data b", "", "--data is given twice"},
		{"status -json", "status --json --", ""},
		{"status --json=false", "status --json=false --", ""},

		// "--" and "-".
		{"validate -- --odd.yaml --json", "validate -- --odd.yaml --json", ""},
		{"validate --json -- -", "validate --json -- -", ""},
		{"apply -", "apply -- -", ""},
		{"apply - --wait", "apply --wait -- -", ""},
		{"move shop/a --to=--n1", "move --to=--n1 -- shop/a", ""},
		{"scale shop/jobs 3 --data d", "--data=d scale -- shop/jobs 3", ""},
		{"scale shop/jobs", "", "SIZE is missing"},
		{"validate help", "validate -- help", ""},

		// Values.
		{"move shop/a --to", "", "--to needs a value"},
		{"move --to --json shop/a", "", "if the value begins with a dash, write --to=--json"},
		{"drain n1 --timeout", "", "--timeout needs a value"},
		{"drain n1 --timeout 1s --timeout 2s", "", "--timeout is given twice"},
		{"logs a --follow -f", "", "--follow is given twice"},
		{"--data a status --data b", "", "--data is given twice"},

		// What is not known.
		{"stauts", "", `unknown command "stauts"; did you mean status?`},
		{"frobnicate", "", "unknown command \"frobnicate\"\nRun `selfware-node --help` to list all commands."},
		{"deploy shop.yaml", "", "unknown command \"deploy\"\nTo deploy or update programs"},
		{"restore", "", "`selfware-node volumes restore VOLUME`"},
		{"backup", "", "`selfware-node run-job PATH/backup`"},
		{"node ls", "", "run `selfware-node nodes`"},
		{"rollout undo shop", "", "`selfware-node rollout revert TREE --to N`"},
		{"raft pers", "", `unknown command "raft pers"; did you mean peers?`},
		{"rollout undo", "", `unknown command "rollout undo"`},
		{"cordon n1", "", "stays down until `selfware-node resume-node NODE`"},
		{"server members", "", "run `selfware-node nodes`"},
		{"logs shop/a --previous", "", "`selfware-node logs PATH --run=-2`"},
		{"scale shop/a --replicas=3", "", "`selfware-node scale PATH SIZE`"},
		{"status -o json", "", "unknown flag -o\nFor JSON output, use --json."},
		{"nodes --output=json", "", "unknown flag --output\nFor JSON output, use --json."},
		{"undrain n1 -o json", "", "unknown flag -o\nRun "},
		{"raft", "", "selfware-node raft needs a command"},
		{"raft snapshot", "", "selfware-node raft snapshot needs a command"},
		{"status --jsno", "", "unknown flag --jsno; did you mean --json?"},
		{"tree shop --josn", "", "unknown flag --josn; did you mean --json?"},
		{"apply t.yaml --wiat", "", "unknown flag --wiat; did you mean --wait?"},
		{"status --qqqqqqqq", "", "unknown flag --qqqqqqqq\nRun `selfware-node status --help` to list all flags."},
		{"status -x", "", "unknown flag -x"},
		{"--json status", "", "unknown flag --json"},
		{"apply t.yaml --to n1", "", "unknown flag --to"},

		// Too little, too much.
		{"why", "", "PATH is missing: selfware-node why PATH"},
		{"validate", "", "FILE is missing: selfware-node validate FILE..."},
		{"validate a b c", "validate -- a b c", ""},
		{"status shop now", "", `unexpected argument "now": selfware-node status`},
		{"nodes ls --json", "nodes --json --", ""},
		{"volumes list", "volumes --", ""},
		{"volumes backups ls", "volumes backups --", ""},
		{"urls ls", "urls --", ""},
		{"secret ls", "secret list --", ""},
		{"access ls", "access list --", ""},
		{"volumes list remove", "", `unexpected argument "remove"`},
		{"drain n1 60s", "", `unexpected argument "60s": selfware-node drain NODE`},
		{"tree", "tree --", ""},
		{"tree shop", "tree -- shop", ""},
		{"tree shop store", "", `unexpected argument "store"`},
		{"raft snapshot save", "", "FILE is missing"},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			args := append([]string{"selfware-node"}, strings.Fields(tt.line)...)
			got, err := reorderArgs(newRoot(nil), args)
			if tt.err != "" {
				checkUsage(t, err, tt.err)
				return
			}
			if want := append([]string{"selfware-node"}, strings.Fields(tt.want)...); err != nil || !slices.Equal(got, want) {
				t.Errorf("got %q, %v; want %q", got, err, want)
			}
		})
	}
}

// TestGlobalFlagsMeanTheSameEverywhere puts each global flag at each position in the name of each command.
func TestGlobalFlagsMeanTheSameEverywhere(t *testing.T) {
	root := newRoot(nil)
	visitCommands(nil, root.Subcommands, func(path []string, c *command.Command) {
		for _, f := range root.Flags {
			checkFlagPositions(t, root, path, c, f)
		}
	})
}

// visitCommands calls visit for each command that has an action. path is parent, followed by the command's full name.
func visitCommands(parent []string, commands []*command.Command, visit func(path []string, c *command.Command)) {
	for _, c := range commands {
		path := append(slices.Clone(parent), c.Name)
		visitCommands(path, c.Subcommands, visit)
		if c.Action != nil {
			visit(path, c)
		}
	}
}

// checkFlagPositions checks that cli gets the same command line wherever a global flag stands.
func checkFlagPositions(t *testing.T, root *command.Command, path []string, c *command.Command, f cli.Flag) {
	t.Helper()
	flag := "--" + f.Names()[0]
	if f.(cli.DocGenerationFlag).TakesValue() {
		flag += "=value"
	}
	required := slices.DeleteFunc(strings.Fields(c.ArgsUsage), func(w string) bool { return w == "--" || strings.ContainsAny(w, "[]") })
	var first []string
	for at := range len(path) + 1 {
		line := slices.Concat([]string{programName}, path[:at], []string{flag}, path[at:], required)
		got, err := reorderArgs(root, line)
		if at == 0 {
			first = got
		}
		if err != nil || !slices.Contains(got, flag) || !slices.Equal(got, first) {
			t.Errorf("%q becomes %q (error: %v), but with the flag in front it becomes %q", line, got, err, first)
		}
	}
}

// reorderArgs returns the words of a command line in the order in which package cli gets them.
func reorderArgs(root *command.Command, args []string) ([]string, error) {
	line, err := parseCommandLine(root, args)
	return line.args, err
}

func checkUsage(t *testing.T, err error, part string) {
	t.Helper()
	var u exit.UsageError
	if !errors.As(err, &u) || !strings.Contains(err.Error(), part) {
		t.Errorf("got %v, want a usage error with %q", err, part)
	}
}

// TestCommandsAreDescribed: whatever is added later has words, and flags that
// cannot be mistaken for those of the program.
func TestCommandsAreDescribed(t *testing.T) {
	root := newRoot(nil)
	for _, c := range root.Subcommands {
		if c.Usage == "" && !c.Hidden {
			t.Errorf("%s has no usage", c.Name)
		}
		if c.Action == nil && len(c.Subcommands) == 0 {
			t.Errorf("%s does nothing", c.Name)
		}
		for _, f := range c.Flags {
			if n := f.Names()[0]; n == "api" || n == "data" && c.Name != "dev" && c.Name != "recover" {
				t.Errorf("%s hides the program's flag --%s", c.Name, n)
			}
		}
	}
}

func TestMeant(t *testing.T) {
	names := []string{"status", "start", "stop", "undrain", "drain", "replay", "dev", "-f"}
	for word, want := range map[string]string{
		"statsu": "status", "stat": "start", "sotp": "stop", "undrian": "undrain", "x": "", "configure": "", "strat": "start",
		"deploy": "", "get": "", "-x": "",
	} {
		got := suggestName(word, names)
		if want == "" && got != "" || want != "" && got != "; did you mean "+want+"?" {
			t.Errorf("%s: got %q, want %q", word, got, want)
		}
	}
}
