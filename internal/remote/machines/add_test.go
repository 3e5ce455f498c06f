package machines

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/remote/logins"
)

func addOptionsFor(hosts string) AddOptions {
	return AddOptions{Hosts: parseHosts(hosts), AskPublic: func() bool { return false }}
}

func (f *fakeCluster) addHosts(ctx context.Context, hosts string) error {
	_, err := f.operator.Add(ctx, Cluster{}, addOptionsFor(hosts))
	return err
}

func TestAddContinuesInAnotherOrder(t *testing.T) {
	for _, existing := range []int{0, 2} {
		interruptAtEachStep(t, func(ctx context.Context, f *fakeCluster) error {
			f.setUpByHand(existing)
			for _, m := range f.machines {
				m.hostname = "debian"
			}
			return f.addHosts(ctx, "h1 h2 h3")
		}, func(t *testing.T, f *fakeCluster) {
			wantSuccess(t, f.addHosts(t.Context(), "h3 h2 h1"))
			for i, m := range f.machines {
				isUpgraded := m.build == newBuild
				if !m.running || !m.hasPackages || isUpgraded != (i >= existing) || m.node.Bind != fmt.Sprint("10.0.0.", m.number) {
					t.Errorf("after %q, the machine is %+v", f.changes, m)
				}
			}
			f.changes = nil
			wantSuccess(t, f.addHosts(t.Context(), "h2 h1 h3"))
			f.wantChanges("")
		})
	}
}

func TestAddRefusesBeforeAnyChange(t *testing.T) {
	for want, prepare := range map[string]func(*fakeCluster, *AddOptions){
		"another cluster, c-2":       func(f *fakeCluster, _ *AddOptions) { f.setUpByHand(2); f.machines[1].node.Cluster = "c-2" },
		"another cluster, with web1": func(f *fakeCluster, o *AddOptions) { f.setUpByHand(2); o.Hosts = o.Hosts[1:] },
		"another cluster, prod": func(f *fakeCluster, o *AddOptions) {
			o.SavedLogins = []logins.File{{Login: &logins.Login{Cluster: f.setUpByHand(1).ID, ClusterName: "prod"}}}
		},
		"cannot reach a running node": func(f *fakeCluster, _ *AddOptions) {
			f.setUpByHand(1)
			f.machines[0].running, f.machines[0].extraFacts = false, "has-run=yes"
		},
		"has left the cluster":                               func(f *fakeCluster, _ *AddOptions) { f.setUpByHand(1); f.machines[0].extraFacts = "removed=yes" },
		"has a node already":                                 func(f *fakeCluster, o *AddOptions) { f.setUpByHand(1); o.Publish = PublishPublic },
		"leave out --profile":                                func(f *fakeCluster, o *AddOptions) { f.setUpByHand(1); o.Profile = "wan" },
		"use a newer client":                                 func(f *fakeCluster, _ *AddOptions) { f.setUpByHand(1); f.level = newBuild.Level + 1 },
		"node web1 runs version 0.7":                         func(f *fakeCluster, _ *AddOptions) { f.setUpByHand(1); f.machines[0].build.Level = 6 },
		"the cluster is at level 6":                          func(f *fakeCluster, _ *AddOptions) { f.setUpByHand(1); f.level = 6 },
		"the same machine as h1":                             func(_ *fakeCluster, o *AddOptions) { o.Hosts = parseHosts("h1 root@h1") },
		"node.json is damaged":                               func(f *fakeCluster, _ *AddOptions) { f.machines[2].extraFacts = "settings=" },
		"uses port 7401":                                     func(f *fakeCluster, _ *AddOptions) { f.machines[2].extraFacts = "listener=LISTEN 0 5 *:7401 *:*" },
		"Connection timed out":                               func(f *fakeCluster, _ *AddOptions) { f.replaceStep("h3 inspect", errUnreachable) },
		"make build-linux ARCH=amd64":                        func(f *fakeCluster, _ *AddOptions) { f.operator.Source.Arch = "arm64" },
		"udp from 10.0.0.3 to any port 7400:7403\nOr choose": func(f *fakeCluster, _ *AddOptions) { f.blocked = []string{"10.0.0.3", "203.0.113.1"} },
		"not a binary of selfware-node":                      func(f *fakeCluster, _ *AddOptions) { f.operator.Source.Folder = f.operator.Source.Binary },
		"not confirmed": func(f *fakeCluster, _ *AddOptions) {
			f.operator.Confirm = func() error { return errors.New("not confirmed") }
		},
		"does not match SHA256SUMS": func(f *fakeCluster, _ *AddOptions) {
			f.operator.Source.Folder = filepath.Dir(writeFile(f.t, f.t.TempDir(), "selfware_1.0.0_amd64.deb", "damaged"))
			writeFile(f.t, f.operator.Source.Folder, "SHA256SUMS", "00  selfware_1.0.0_amd64.deb\n00  selfware_1.0.0_arm64.deb\n")
		},
	} {
		withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
			options := addOptionsFor("h1 h2 h3")
			prepare(f, &options)
			_, err := f.operator.Add(t.Context(), Cluster{}, options)
			wantText(t, fmt.Sprint(err), want)
			f.wantChanges("")
		})
	}
}

func TestAddPrintsRulesForBlockedPorts(t *testing.T) {
	withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
		f.findings = []doctor.Finding{doctor.Found(doctor.Act, "ports", "7400/udp (gossip) from web1: no answer").On("this machine")}
		wantText(t, fmt.Sprint(f.addHosts(t.Context(), "h1 h2 h3")), "web2: 7400/udp", "ufw allow proto udp from 10.0.0.3 to any port 7400:7403")
		if f.machines[1].node.ID != "" {
			t.Error("the blocked machine has joined")
		}
	})
}

func TestAddExtendsAPublicCluster(t *testing.T) {
	withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
		_, err := f.operator.Add(t.Context(), Cluster{}, AddOptions{Hosts: parseHosts("h1 h2"), AskPublic: func() bool { return true }})
		wantSuccess(t, err)
		f.replaceStep("h1 inspect", errUnreachable)
		f.machines[2].hostname = "web1.example.com"
		f.machines[2].extraFacts = "ufw=Status: active\nufw=8080/tcp ALLOW IN Anywhere\n" + `listener=LISTEN 0 511 [::]:80 [::]:* users:(("nginx",pid=7,fd=5))`
		added, err := f.operator.Add(t.Context(), Cluster{ID: "c-1", Name: "prod", Hosts: parseHosts("h1 h2")}, addOptionsFor("h3"))
		wantSuccess(t, err)
		wantSuccess(t, f.operator.PrintReport(t.Context(), added, func([]doctor.Finding) {}))
		wantText(t, f.output.String(), "web1-2 will join the cluster prod", "nginx uses port 80", "ufw allow 80,443/tcp", "7400 to 7403 of web1-2 are open")
		wantText(t, encodeJSON(f.machines[2].node), `"bind":"0.0.0.0","advertise":"10.0.0.3"`)
		hosts := parseHosts("h1 h3 h9")
		known := []logins.Machine{{Node: "web1", SSH: hosts[0]}, {SSH: hosts[1]}, {Node: "gone", SSH: hosts[2]}}
		wantText(t, fmt.Sprint(added.mergeMachines(known)), "[{web1-2 h3} {web1 h1}]")
	})
}

func TestAddWithBadHostNames(t *testing.T) {
	withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
		for i, name := range []string{"--help; echo", "$(echo)", strings.Repeat("x", 64)} {
			f.machines[i].hostname, f.machines[i].extraFacts = name, "system=\x1b[2J"
		}
		wantSuccess(t, f.addHosts(t.Context(), "h1 h2 h3"))
		for i, want := range []string{"help", "node", strings.Repeat("x", maxBaseName)} {
			if got := f.machines[i].node.Name; got != want {
				t.Errorf("the name is %q, want %q", got, want)
			}
		}
		if strings.Contains(f.output.String(), "\x1b") {
			t.Errorf("the output has a control character: %q", f.output.String())
		}
	})
}

func TestAddWithTheLoginOfReinstalledMachines(t *testing.T) {
	withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
		_, err := f.operator.Add(t.Context(), Cluster{ID: "c-1", Name: "prod", Hosts: parseHosts("h1")}, addOptionsFor("h1"))
		wantText(t, fmt.Sprint(err), "no longer exists, run `selfware-node logout --cluster", "prod`, and then this command with --cluster")
		f.wantChanges("")
	})
}

func TestAddWarnsAboutTwoNodes(t *testing.T) {
	withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
		for _, hosts := range []string{"h1", "h1 h2", "h1 h2 h3"} {
			f.output.Reset()
			wantSuccess(t, f.addHosts(t.Context(), hosts))
			if strings.Contains(f.output.String(), "one of two nodes") != (hosts == "h1 h2") {
				t.Errorf("the output for %s is:\n%s", hosts, f.output.String())
			}
		}
	})
}

func TestAddSaysHowToRemoveALostNode(t *testing.T) {
	withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
		f.machines[1].downUntil = time.Now().Add(time.Hour)
		f.setUpByHand(2)
		f.machines[0].build = newBuild
		added, err := f.operator.Add(t.Context(), Cluster{}, addOptionsFor("h1 h3"))
		wantSuccess(t, err)
		for check, node := range map[string]string{"ports": "web2", "mirror": "web1", "network": "web3"} {
			f.findings = append(f.findings, doctor.Found(doctor.Act, check, "no answer").Mend("open the firewalls between the nodes").On(node))
		}
		wantSuccess(t, f.operator.PrintReport(t.Context(), added, func(all []doctor.Finding) { fmt.Fprint(&f.output, all) }))
		wantText(t, f.output.String(), "`selfware-node leave web2`")
		wantNoText(t, f.output.String(), "restore", "ufw", "no answer")
		wantNoText(t, fmt.Sprint(added.plan.describeNodeRules()), "10.0.0.2")
	})
}

func TestAddChoosesPatientOnlyForANewCluster(t *testing.T) {
	for _, c := range []struct {
		existing              int
		given, want, wantText string
	}{
		{want: "patient", wantText: "It gets the profile patient"},
		{given: "lan", want: "lan"},
		{existing: 1},
	} {
		withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
			f.setUpByHand(c.existing)
			options := addOptionsFor("h1 h2 h3")
			options.Profile = c.given
			added, err := f.operator.Add(t.Context(), Cluster{}, options)
			wantSuccess(t, err)
			wantText(t, f.output.String(), c.wantText)
			if added.plan.profile != c.want || c.wantText == "" && strings.Contains(f.output.String(), "patient") {
				t.Errorf("%+v: the profile is %q, after the output\n%s", c, added.plan.profile, f.output.String())
			}
		})
	}
}

func TestAddAdvisesIptablesWithoutUFW(t *testing.T) {
	withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
		f.machines[0].extraFacts = "ufw=Status: inactive\niptables=-A INPUT -p tcp --dport 80 -j ACCEPT\niptables=-A INPUT -j REJECT\nold-kernel=yes"
		added, err := f.operator.Add(t.Context(), Cluster{}, addOptionsFor("h1 h2"))
		wantSuccess(t, err)
		f.operator.printFirewallAdvice(added.plan, []doctor.Finding{{Firewall: true}})
		wantText(t, f.output.String(), "-p udp -s 10.0.0.2 --dport 7400:7403", "on web1, and add", "web1 cannot keep mirrors")
		wantNoText(t, f.output.String(), "ufw")
	})
}
