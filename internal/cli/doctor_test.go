package cli

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// eventuallyHas calls ask until its text contains all of wants: on a busy machine, nodes may answer too late.
func eventuallyHas(t *testing.T, ask func() string, wants ...string) (text string) {
	t.Helper()
	poll.Wait(t, "the output", func() string {
		text = ask()
		for _, want := range wants {
			if !strings.Contains(text, want) {
				return fmt.Sprintf("no %q in\n%s", want, text)
			}
		}
		return ""
	})
	return text
}

func TestDoctor(t *testing.T) {
	t.Parallel()
	c := lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 3, Profile: "lan"})
	n1, n2, n3 := c.Nodes[0], c.Nodes[1], c.Nodes[2]
	says := func(args string, wants ...string) {
		t.Helper()
		t.Log(eventuallyHas(t, func() string {
			r := runBinary(t, t.TempDir(), "", strings.Fields("doctor "+args)...)
			if (r.code != 0) != (strings.Contains(r.out, "✖") || r.err != "") {
				t.Errorf("exit code %d after\n%s%s", r.code, r.out, r.err)
			}
			return r.out + r.err
		}, wants...))
	}
	says("--data "+n1.Dir, "30 probes have passed: 7400/tcp, 7400/udp, 7401/tcp, 7402/tcp, 7403/tcp", "✔ clock", "✔ version", "✔ API names")

	candidate := "--data " + t.TempDir() + " --before-join " + n1.IP + " --bind " + n1.IP
	says(candidate+"0 --token-file "+n1.Dir+"/token", "30 probes have passed", "✔ clock")
	if log, _ := os.ReadFile(c.LogFile(n2)); regexp.MustCompile("level=(WARN|ERROR).*" + n1.IP + "0:").Match(log) {
		t.Errorf("the node complains of the probes:\n%s", log)
	}
	says(candidate+"0", "4 probes have passed", "not checked: the other direction")
	says(candidate, "address already in use")
	says("--port 1", "no effect without --before-join")

	for _, host := range []string{"n2.example:7402", "$(x)"} {
		r, _ := http.NewRequest(http.MethodGet, "http://"+n2.IP+":7402/v1/version", nil)
		r.Host = host
		if res, err := http.DefaultClient.Do(r); err == nil {
			res.Body.Close()
		}
	}
	says("--data "+n1.Dir, "n2: somebody has called it n2.example,")
	if r := runBinary(t, t.TempDir(), "", "doctor", "--json", "--data", n1.Dir); strings.Contains(r.out, "$(x)") {
		t.Errorf("a stranger's text is in the advice:\n%s", r.out)
	}

	c.Stop(n3)
	clone := t.TempDir()
	if err := exec.Command("cp", "-a", n3.Dir+"/.", clone).Run(); err != nil {
		t.Fatal(err)
	}
	c.Start(n3)
	c.Settled()
	says("--data "+clone, "the data dir of n3 was copied")

	c.Stop(n3)
	c.Stop(n2)
	says("--data "+n1.Dir, "n2, n3: no port is reachable from n1: connection refused", "n3: not examined", "✔ kernel")
	says("--data "+n2.Dir, "is not running: start it with", "✔ token")
}
