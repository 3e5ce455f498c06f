package compat

import (
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// checkCredentials checks that each credential in credentials.json has the rights that it was given. The credential
// "deployer" is limited to the tree of the child.
func checkCredentials(child string) func(stored) {
	return func(s stored) {
		var credentials map[string]string
		if err := json.Unmarshal(s.readFile("credentials.json"), &credentials); err != nil {
			s.T.Fatal(err)
		}
		for _, tt := range []struct {
			name, path string
			want       int
		}{
			{"viewer", "/v1/nodes", http.StatusOK},
			{"viewer", "/v1/logs?path=" + child, http.StatusForbidden},
			{"deployer", "/v1/logs?path=" + child, http.StatusOK},
			{"deployer", "/v1/logs?path=other/api", http.StatusForbidden},
			{"removed", "/v1/nodes", http.StatusUnauthorized},
		} {
			if got := statusWithCredential(s.T, s.Nodes[0].API()+tt.path, credentials[tt.name]); got != tt.want {
				s.T.Errorf("GET %s as %s: status %d, want %d", tt.path, tt.name, got, tt.want)
			}
		}
	}
}

// checkLogin checks that the stored login of a client reaches the cluster, with the role operate.
func checkLogin(s stored) {
	config := s.T.TempDir() // a command writes beside the login
	if err := os.CopyFS(config, os.DirFS(s.file("config"))); err != nil {
		s.T.Fatal(err)
	}
	env := []string{"XDG_CONFIG_HOME=" + config}
	if out := s.CLIWithInput("", env, "tree", "--cluster", "prod"); !strings.Contains(out, "window") {
		s.T.Errorf("the login sees these trees:\n%s", out)
	}
	_, errOut, code := lab.RunWithInput(s.T, "", env, s.Bin, "rotate", "--cluster", "prod")
	if code == 0 || !strings.Contains(errOut, "operate") {
		s.T.Errorf("a command for admins must be refused to the role operate; exit code %d: %s", code, errOut)
	}
}

// checkAPIIsClosed checks that another user of the machine cannot read logs without a credential. Version 0.1 allowed
// anybody everything.
func checkAPIIsClosed(s stored) {
	const nobody = 65534
	if _, err := exec.LookPath("curl"); err != nil || os.Geteuid() != 0 {
		s.T.Log("a request of another user is not tested, because that needs root and curl")
		return
	}
	for _, p := range s.Nodes {
		curl := exec.Command("curl", "-qs", "--noproxy", "*", "-o", os.DevNull, "-w", "%{http_code}", p.API()+"/v1/logs?path=window/worker")
		curl.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
		if status, err := curl.Output(); string(status) != "403" {
			s.T.Errorf("%s answers another user with status %s (%v)", p.Name, status, err)
		}
	}
}

// checkNewCredential checks that a cluster of version 0.1 gets keys by itself, and that root can then create a credential.
func checkNewCredential(s stored) {
	poll.Wait(s.T, "the keys of the cluster", func() string {
		if _, errOut, code := lab.Run(s.T, s.Bin, "access", "ca", "--data", s.Nodes[0].Dir); code != 0 {
			return errOut
		}
		return ""
	})
	credential := strings.TrimSpace(s.command("access", "add", "viewer", "--role", "view", "--print"))
	for _, p := range s.Nodes {
		url := p.API() + "/v1/nodes"
		poll.Until(s.T, "the credential on "+p.Name, func() bool { return statusWithCredential(s.T, url, credential) == http.StatusOK })
	}
}

// checkNewSecret checks that each node has the keys with which it opens a secret.
func checkNewSecret(s stored) {
	s.CLIWithInput("new-password", nil, "secret", "set", "vault/db", "--data", s.Nodes[0].Dir)
	text := "name: vault\nchildren:\n"
	for _, p := range s.Nodes {
		text += "  - {id: " + p.Name + ", nodes: [" + p.Name + "], run: sleep 100000, env: {DB: {secret: vault/db}}}\n"
	}
	s.Submit(text)
	for _, p := range s.Nodes {
		waitForOutput(s.Cluster, "vault/"+p.Name, "new-password\n", "echo $DB")
	}
}
