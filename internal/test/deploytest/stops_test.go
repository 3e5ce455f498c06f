package deploytest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/test/poll"
)

func (tm *team) isSiteStopped() bool { return tm.stopped["web"] || tm.stopped["db"] }

func (tm *team) hasService(service string) bool {
	return service != "side" || tm.project.Side != "none"
}

func (tm *team) stopService(s step) {
	service := s.service()
	if !tm.hasService(service) || tm.stopped[service] {
		return
	}
	tm.closeConsole()
	tm.stopped[service] = true
	if tm.isSiteStopped() {
		tm.visitors.tolerate(mayBeDown)
	}
	tm.mustRun("stop", "shop/"+service)
	var wrong error
	tm.waitUntil(poll.Deadline, func() bool {
		wrong = tm.findServiceInWrongState(tm.fetchTree())
		return wrong == nil
	})
	tm.require(commandWorks, wrong == nil, fmt.Sprint("after the stop: ", wrong))
}

func (tm *team) startServices(step) { tm.startStopped("db", "web", "worker", "side") }

// startStopped starts those of the services that the team has stopped.
func (tm *team) startStopped(services ...string) {
	for _, service := range services {
		if tm.stopped[service] {
			tm.mustRun("start", "shop/"+service)
			delete(tm.stopped, service)
		}
	}
}

// restartService restarts one service, or with the word "all" each service that should run.
func (tm *team) restartService(s step) {
	services := []string{s.service()}
	if s.has("all") {
		services = []string{"db", "web", "worker"}
	}
	services = slices.DeleteFunc(services, func(service string) bool { return tm.stopped[service] || service == "side" })
	if len(services) == 0 {
		return
	}
	if slices.Contains(services, "db") || !tm.head().startsFirst() {
		tm.visitors.tolerate(mayPause)
	}
	tm.mustRun(strings.Fields("restart --wait shop/" + strings.Join(services, " shop/"))...)
}

// rebootNode stops the node of a service with SIGTERM, as the shutdown of its machine would, and starts it again.
func (tm *team) rebootNode(s step) {
	tm.closeConsole()
	node := tm.cluster.Node(tm.findNode(s.service()))
	tm.visitors.tolerate(mayBeDown)
	tm.Print("stopping ", node.Name)
	tm.cluster.Stop(node)
	tm.visitors.useNode(tm.cluster.RunningNodes()[0].IP)
	tm.monitor.forgetProcesses(func(r report) bool { return r.node == node.Name })
	tm.Print("starting ", node.Name)
	tm.cluster.Start(node)
	tm.cluster.Settled()
	tm.waitForInstances(repairWorks)
}
