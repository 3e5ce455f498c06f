package lab

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"time"
)

// dockerClient talks to the Docker engine over its socket. Starting the docker command for each request
// would take longer than many faults last.
type dockerClient struct{ http *http.Client }

func newDockerClient() (*dockerClient, error) {
	path := "/var/run/docker.sock"
	if host := os.Getenv("DOCKER_HOST"); host != "" {
		var ok bool
		path, ok = strings.CutPrefix(host, "unix://")
		if !ok {
			return nil, newUnableError("Docker must run on this machine, and DOCKER_HOST is %s", host)
		}
	}
	d := &dockerClient{&http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			var dialer net.Dialer
			return dialer.DialContext(ctx, "unix", path)
		},
	}}}
	if err := d.sendRequest(http.MethodGet, "/version", nil); err != nil {
		return nil, newUnableError("Docker does not answer: %v", err)
	}
	return d, nil
}

// dockerTimeout limits one request. A stop may take the whole grace period.
const dockerTimeout = 60 * time.Second

// sendRequest sends a request to Docker, and decodes the response unless into is nil.
func (d *dockerClient) sendRequest(method, path string, into any) error {
	ctx, cancel := context.WithTimeout(context.Background(), dockerTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, "http://docker"+path, nil)
	if err != nil {
		return err
	}
	res, err := d.http.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode >= http.StatusBadRequest {
		text, _ := io.ReadAll(io.LimitReader(res.Body, 512))
		return fmt.Errorf("docker: %s %s: %s", method, path, strings.TrimSpace(string(text)))
	}
	if into == nil {
		return nil
	}
	return json.NewDecoder(res.Body).Decode(into)
}

// containerInfo holds the fields of a container inspection that the lab uses.
type containerInfo struct {
	State struct {
		PID     int `json:"Pid"`
		Paused  bool
		Running bool
	}
	NetworkSettings struct {
		Networks map[string]struct{ IPAddress string }
	}
}

func (d *dockerClient) inspectContainer(id string) (c containerInfo, err error) {
	return c, d.sendRequest(http.MethodGet, "/containers/"+url.PathEscape(id)+"/json", &c)
}

// postContainerAction applies start, stop, kill, pause or unpause to a container.
func (d *dockerClient) postContainerAction(id, verb string) error {
	return d.sendRequest(http.MethodPost, "/containers/"+url.PathEscape(id)+"/"+verb, nil)
}

// composeProject is a compose project. It uses docker compose v2 or docker-compose 1.29, whichever is
// installed.
type composeProject struct {
	tool  []string
	root  string // of the module, where docker-compose.yml is
	env   []string
	files []string
}

func newComposeProject(name, root string, files ...string) (*composeProject, error) {
	p := &composeProject{root: root, files: files, env: os.Environ()}
	switch {
	case exec.Command("docker", "compose", "version").Run() == nil:
		p.tool = []string{"docker", "compose"}
	case exec.Command("docker-compose", "version").Run() == nil:
		p.tool = []string{"docker-compose"}
	default:
		return nil, newUnableError("docker-compose is missing")
	}
	p.env = append(p.env, "COMPOSE_PROJECT_NAME="+name)
	return p, nil
}

// runCompose runs the compose tool with args, and returns its standard output.
func (p *composeProject) runCompose(ctx context.Context, limit time.Duration, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	line := append([]string(nil), p.tool...)
	for _, f := range p.files {
		line = append(line, "-f", f)
	}
	line = append(line, args...)
	cmd := exec.CommandContext(ctx, line[0], line[1:]...)
	var out, errOut bytes.Buffer
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = p.root, p.env, &out, &errOut, 5*time.Second
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("%s: %w: %s", strings.Join(line, " "), err, lastLines(errOut.String(), 5))
	}
	return out.String(), nil
}

func lastLines(text string, n int) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return strings.Join(lines[max(0, len(lines)-n):], "\n")
}
