package cli

import (
	"encoding/json"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/fakeapi"
)

// fakeNode answers what completion asks.
func fakeNode(t *testing.T) (addr string) {
	t.Helper()
	st := apitype.Status{
		Nodes: []apitype.NodeStatus{{Name: "n2"}, {Name: "n1"}},
		Trees: []apitype.TreeStatus{{Name: "shop", Children: []apitype.ChildStatus{{Path: "shop/store"}, {Path: "shop/web/api"}}}},
	}
	srv := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/v1/status":
			_ = json.NewEncoder(w).Encode(st)
		case "/v1/trees/shop/versions":
			_ = json.NewEncoder(w).Encode([]apitype.FileVersion{{Number: 2}, {Number: 1}})
		case "/v1/access":
			_ = json.NewEncoder(w).Encode(apitype.Grants{Grants: []apitype.GrantStatus{{Name: "ann"}, {Name: "ci"}}})
		}
	})
	t.Cleanup(srv.Close)
	return srv.Listener.Addr().String()
}

func TestCompletion(t *testing.T) {
	at := "--api " + fakeNode(t) + " "
	tests := []struct{ before, current, want string }{
		{"", "st", "start status stop"},
		{"", "recov", "recover recovery-code"},
		{"raft", "", "peers snapshot transfer"},
		{"raft snapshot", "", "restore save"},
		{"status", "--j", "--json"},
		{"status", "--", "--api --check --cluster --data --help --json --stale --version"},
		{"apply", "", ":files"},
		{"apply t.yaml", "", ":files"},
		{"apply -f", "", ":files"},
		{"plan t.yaml --file", "", ":files"},
		{"validate t.yaml", "", ":files"},
		{"completion", "", "bash zsh fish"},
		{"--data", "", ":files"},
		{"init --profile", "", "cloud fast lan patient wan"},
		{"logs --stream", "s", "stderr stdout"},
		{at + "drain", "", "n1 n2"},
		{at + "drain", "n1", "n1"},
		{at + "drain n1", "", ""},
		{at + "why", "", "shop shop/store shop/web shop/web/api"},
		{at + "why --json", "shop/w", "shop/web shop/web/api"},
		{at + "events", "shop/w", "shop/web shop/web/api"},
		{at + "logs", "s", "shop shop/store shop/web shop/web/api"},
		{at + "logs", "st", "store"},
		{at + "logs -f", "web", "web web/api"},
		{at + "restart", "web", ""},
		{at + "tree --file", "", "shop"},
		{at + "move shop/store --to", "", "n1 n2"},
		{at + "rollout revert shop --to", "", "2 1"},
		{at + "rollout revert --to", "", ""},
		{at + "rollout diff shop 1", "", "2 1"},
		{at + "tree", "shop/s", "shop/store"},
		{at + "status", "shop/s", "shop/store"},
		{at + "logs shop --node", "", "n1 n2"},
		{at + "access add ci --tree", "", "shop"},
		{at + "bundle --logs", "shop/s", "shop/store"},
		{"apply compose.yaml --profile", "", ""},
		{"apply compose.yaml --env-file", "", ":files"},
		{"machines add --from", "", ":files"},
		{"import --format", "s", "supervisord system-crontab systemd"},
		{at + "delete", "", "shop"},
		{at + "access remove", "", "ann ci"},
		{"access add ann --role", "", "admin operate view"},
		{"why --api 127.0.0.1:1", "", ""},
	}
	for _, tt := range tests {
		t.Run(tt.before+" "+tt.current, func(t *testing.T) {
			root := newRoot(nil)
			k := completer{root: root, ctx: t.Context()}
			got := k.findCandidates(strings.Fields(tt.before), tt.current)
			if !slices.Equal(got, strings.Fields(tt.want)) {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

// TestCompletionInBash runs the script as a shell would.
func TestCompletionInBash(t *testing.T) {
	bash, err := exec.LookPath("bash")
	if err != nil {
		t.Skip("needs bash")
	}
	script := `source <("$1" completion bash)
COMP_WORDS=("$1" raft snapshot sa); COMP_CWORD=3
_selfware_node; echo "${COMPREPLY[@]}"
COMP_WORDS=("$1" ""); COMP_CWORD=1
_selfware_node; echo "${COMPREPLY[@]}"`
	out, err := exec.CommandContext(t.Context(), bash, "--norc", "-c", script, "bash", binary).CombinedOutput()
	lines := strings.Split(string(out), "\n")
	if err != nil || lines[0] != "save" || !strings.Contains(lines[1], " completion connect dashboard delete dev ") {
		t.Errorf("got %q, %v", out, err)
	}
}

// TestHiddenCommandsStayHidden: the scripts' own command is no candidate.
func TestHiddenCommandsStayHidden(t *testing.T) {
	root := newRoot(nil)
	k := completer{root: root, ctx: t.Context()}
	for _, c := range root.Subcommands {
		if listed := slices.Contains(k.findCandidates(nil, ""), c.Name); listed == c.Hidden {
			t.Errorf("%s: listed %v, hidden %v", c.Name, listed, c.Hidden)
		}
	}
}
