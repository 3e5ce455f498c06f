package composedeploy

import (
	"fmt"
	"strconv"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/treeinfo/wellknown"
	"github.com/selfware/selfware/tree"
)

// composeAdvisor is the risk.Advisor for Compose projects. services is as in Project.
type composeAdvisor struct{ services map[string]*compose.Service }

func adviseSetting(service, setting string) string {
	return "give " + service + " `x-selfware: {" + setting + "}`"
}

func (a composeAdvisor) DescribeRemoval(id string) (change, remedy string) {
	remedy = "keep `" + id + ":` in services, or give --project-name if this is another project"
	if s := a.services[id]; s != nil && !s.IsEnabled && len(s.Settings.Get("profiles").Items) > 0 {
		remedy = "add `--profile " + s.Settings.Get("profiles").Items[0].Text + "`"
	}
	return "the service " + id + " is removed", remedy
}

func (composeAdvisor) AdviseSetting(id, setting string) string { return adviseSetting(id, setting) }

func (a composeAdvisor) AdvisePortSetting(id, port, setting string) string {
	if s := a.services[id]; s != nil && !s.Settings.Get("x-selfware").Get("ports").Get(port).Get("url").IsNull {
		return "put `" + setting + "` beside the url of the port " + port + " of " + id
	}
	return adviseSetting(id, setting)
}

func (composeAdvisor) AdvisePublishing(port tree.Port) string {
	return "write `" + FormatOpenPort(port.Publish, max(port.Inside, port.Listen), string(port.Protocol)) + "` in its ports, and give that port no url"
}

func (composeAdvisor) AdviseClosing(worker *tree.ChildSpec, port tree.Port) string {
	if len(worker.Sites) > 0 { // an entry in x-selfware could replace the port of the url
		return fmt.Sprintf("publish it only as `127.0.0.1:%d:%d`", port.Publish, max(port.Inside, port.Listen))
	}
	keys := fmt.Sprintf("listen: %d, optional: true", max(port.Inside, port.Listen))
	if port.Protocol == tree.ProtocolUDP {
		keys += ", protocol: udp"
	}
	return adviseSetting(worker.ID, "ports: {"+port.Name+": {"+keys+"}}")
}

func (composeAdvisor) AdviseOwnNetwork() string { return "remove `network_mode: host`" }

func (composeAdvisor) AdviseUser(id, user string) string {
	return "give " + id + " `user: " + strconv.Quote(user) + "`"
}

// FormatOpenPort returns the entry of ports that other machines can reach, even on a database.
func FormatOpenPort(published, target int, protocol string) string {
	entry := fmt.Sprintf("0.0.0.0:%d:%d", published, target)
	if protocol == "udp" {
		entry += "/udp"
	}
	return entry
}

func (composeAdvisor) AdviseMounting(volume string) string {
	return "add `\"" + volume + ":PATH\"` to the volumes of each service that needs it, in a further Compose file"
}

func (composeAdvisor) AdviseUncovering() string {
	return "remove that path from volumes, tmpfs, configs or " + composedata.Extension + ", or else from git"
}

func (composeAdvisor) AdviseOneVolume(id string, p *tree.Program, v tree.Volume) string {
	if wellknown.HasDatabaseVolume(p) {
		return "remove `replicas` and `scale` from " + id
	}
	return adviseSetting(id, formatSharedVolumes(v))
}
