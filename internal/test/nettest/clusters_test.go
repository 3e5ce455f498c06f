package nettest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// This file runs programs that form clusters of their own. No configuration has an address. Each test kills n3.

// applyImage applies a tree file in which IMAGE stands for the keys that all children have.
func (s *site) applyImage(name string, image imagetest.Image, children string) {
	s.T.Helper()
	keys := fmt.Sprintf("image: %q, env: MARK, grace: 1s", "docker-archive:"+image.Archive(s.T, "example.com/"+name+":1"))
	s.Submit("edition: 2\nname: " + name + "\nchildren:" + strings.ReplaceAll(children, "IMAGE", keys))
	s.waitUntilRunning(name)
}

// findInstances returns the three instances of a child that runs. It uses the status, because Redis overwrites the environment
// by which findContainer knows a process.
func (s *site) findInstances(path string) (instances []host) {
	s.T.Helper()
	for i := range 3 {
		child := lab.Workers(s.Status())[fmt.Sprint(path, "/", i+1)]
		h := host{name: child.Path, namespace: fmt.Sprintf("/proc/%d/ns/net", child.PID), node: child.Node}
		h.addr = h.findAddress("eth0")
		instances = append(instances, h)
	}
	return instances
}

func (s *site) requireSpread(instances []host) {
	s.T.Helper()
	if a, b, c := instances[0].node, instances[1].node, instances[2].node; a == b || b == c || a == c {
		s.T.Fatalf("the instances share a node: %+v", instances)
	}
}

const sentinelConfig = `sentinel resolve-hostnames yes
sentinel monitor main primary 6379 2
sentinel down-after-milliseconds main 3000
sentinel failover-timeout main 10000
`

// The primary has a declared port, so its replicas reach it through relays. Sentinel finds them at the addresses that it sees.
// A lost sentinel stays down, because a new one would know only the lost primary, and a client might always ask that one.
const redisChildren = `
  - {id: primary, IMAGE, scratch: [/data], nodes: [n3], restart_type: temporary, run: redis-server --repl-diskless-sync-delay 0, ports: {redis: {listen: 6379}}}
  - {id: first, IMAGE, scratch: [/data], nodes: [n1], run: redis-server --replicaof primary 6379 --repl-diskless-sync-delay 0}
  - {id: second, IMAGE, scratch: [/data], nodes: [n2], run: redis-server --replicaof primary 6379 --repl-diskless-sync-delay 0}
  - {id: sentinel, IMAGE, scratch: [/data], replicas: 3, restart_type: temporary, run: [sh, -c, "cp /etc/sentinel.conf /tmp && exec redis-server /tmp/sentinel.conf --sentinel"]}
`

// waitForRedis repeats a command of redis-cli in a container, until its words contain the wanted text.
func (s *site) waitForRedis(path, command, want string) {
	s.T.Helper()
	poll.Wait(s.T, path+": "+command, func() string {
		stdout, stderr, _ := lab.Run(s.T, s.Bin, "exec", "--data", s.Nodes[0].Dir, path, "--", "sh", "-c", "timeout 10 redis-cli "+command)
		if got := strings.Join(strings.Fields(stdout), " "); !strings.Contains(got, want) {
			return fmt.Sprintf("no %q in %q %s", want, got, stderr)
		}
		return ""
	})
}

func TestRedisSentinelFailsOver(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		s.applyImage("redis", imagetest.Redis(t).With(t, imagetest.Options{Files: []imagetest.File{{Path: "/etc/sentinel.conf", Data: sentinelConfig}}}), redisChildren)
		sentinels := s.findInstances("redis/sentinel")
		s.requireSpread(sentinels)
		for _, sentinel := range sentinels {
			s.waitForRedis(sentinel.name, "-p 26379 info sentinel", "slaves=2,sentinels=3")
		}
		s.waitForRedis("redis/first", "-h primary set order 42", "OK")
		s.waitForRedis("redis/first", "get order", "42")
		s.waitForRedis("redis/second", "get order", "42")

		s.Kill(s.Nodes[2])
		const atPrimary = "-h $(redis-cli -h sentinel -p 26379 sentinel get-master-addr-by-name main | head -n 1) "
		s.waitForRedis("redis/first", atPrimary+"info replication", "role:master connected_slaves:1")
		s.waitForRedis("redis/first", atPrimary+"incr order", "43")
		s.waitForRedis("redis/first", "get order", "43")
		s.waitForRedis("redis/second", "get order", "43")
	})
}

const alertmanagerChildren = `
  - {id: manager, IMAGE, replicas: 3, ports: {http: {listen: 9093}},
     run: "prometheus-alertmanager --config.file=/etc/alerts.yml --storage.path=/tmp --cluster.peer=tasks.manager:9094"}
`

// callAlertmanager sends a request to the API in a container, and decodes the answer.
func callAlertmanager[Answer any](h host, method, path, body string) (answer Answer, err error) {
	question, _ := http.NewRequest(method, "http://127.0.0.1:9093/api/v2/"+path, strings.NewReader(body))
	question.Header.Set("Content-Type", "application/json")
	response, err := h.newTransport().RoundTrip(question)
	if err != nil {
		return answer, err
	}
	defer response.Body.Close()
	err = json.NewDecoder(response.Body).Decode(&answer)
	return answer, err
}

// checkAlertmanagers waits until the instances know each other, adds a silence, and waits until each has so many silences.
func (s *site) checkAlertmanagers(silences int) {
	s.T.Helper()
	type status struct {
		Cluster struct{ Peers []struct{ Address string } }
	}
	instances := s.findInstances("alerts/manager")
	for _, instance := range instances {
		poll.Wait(s.T, "the peers of "+instance.name, func() string {
			got, err := callAlertmanager[status](instance, http.MethodGet, "status", "")
			for _, peer := range instances {
				if !strings.Contains(fmt.Sprint(got), peer.addr+":9094") {
					return fmt.Sprintf("no %s in %+v, %v", peer.addr, got, err)
				}
			}
			return ""
		})
	}
	silence := fmt.Sprintf(`{"matchers": [{"name": "a", "value": "b", "isRegex": false}], "createdBy": "test", "comment": "test", "startsAt": %q, "endsAt": %q}`,
		time.Now().Format(time.RFC3339), time.Now().Add(time.Hour).Format(time.RFC3339))
	_, err := callAlertmanager[struct{}](instances[0], http.MethodPost, "silences", silence)
	check(s.T, err)
	for _, instance := range instances {
		s.waitForSameText("the silences of "+instance.name, fmt.Sprint(silences, nil), func() string {
			got, err := callAlertmanager[[]struct{}](instance, http.MethodGet, "silences", "")
			return fmt.Sprint(len(got), err)
		})
	}
}

func TestAlertmanagerFormsACluster(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		config := imagetest.File{Path: "/etc/alerts.yml", Data: "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n"}
		s.applyImage("alerts", imagetest.Debian(t, "prometheus-alertmanager").With(t, imagetest.Options{Files: []imagetest.File{config}}), alertmanagerChildren)
		s.requireSpread(s.findInstances("alerts/manager"))
		s.checkAlertmanagers(1)
		s.Kill(s.Nodes[2])
		s.waitUntilRunning("alerts")
		s.checkAlertmanagers(2)
	})
}

// erlangScript asks all three instances on which node of the cluster they run, again and again. Erlang listens on a random port.
const erlangScript = `#!/bin/sh
export HOME=/tmp
exec erl +S 1 +sbwt none -noinput -sname app -setcookie test -kernel net_ticktime 8 -eval '
	Ask = fun(Host) -> rpc:call(list_to_atom("app@" ++ Host), os, getenv, ["SELFWARE_NODE"], 5000) end,
	Loop = fun Loop() ->
		file:write_file("/tmp/answers", io_lib:format("~0p", [lists:map(Ask, ["app-1", "app-2", "app-3"])])),
		timer:sleep(500),
		Loop()
	end,
	Loop().'
`

func (s *site) waitForErlangCluster() {
	s.T.Helper()
	instances := s.findInstances("erlang/app")
	want := fmt.Sprintf("[%q,%q,%q]", instances[0].node, instances[1].node, instances[2].node)
	for _, instance := range instances {
		s.waitForSameText("the answers that "+instance.name+" gets", want, func() string {
			pid := lab.Workers(s.Status())[instance.name].PID
			answers, _ := os.ReadFile(fmt.Sprintf("/proc/%d/root/tmp/answers", pid))
			return string(answers)
		})
	}
}

func TestErlangFormsACluster(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		script := imagetest.File{Path: "/app", Data: erlangScript}
		s.applyImage("erlang", imagetest.Debian(t, "erlang-base").With(t, imagetest.Options{Files: []imagetest.File{script}}), "\n  - {id: app, IMAGE, replicas: 3, run: /app}\n")
		s.requireSpread(s.findInstances("erlang/app"))
		s.waitForErlangCluster()
		s.Kill(s.Nodes[2])
		s.waitUntilRunning("erlang")
		s.waitForErlangCluster()
	})
}
