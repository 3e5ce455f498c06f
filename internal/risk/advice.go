package risk

import (
	"fmt"

	"github.com/selfware/selfware/tree"
)

// Advisor writes the remedies that depend on the kind of file that the user deploys. worker is the name that the risk uses.
type Advisor interface {
	// DescribeRemoval returns the change and the remedy for a worker that is removed.
	DescribeRemoval(worker string) (change, remedy string)
	// AdviseSetting says where to put keys of a child, such as "mirror: 1GiB".
	AdviseSetting(worker, setting string) string
	// AdvisePortSetting says where to put keys that go with the url of a port.
	AdvisePortSetting(worker, port, setting string) string
	// AdvisePublishing says how to keep a port published.
	AdvisePublishing(port tree.Port) string
	// AdviseClosing says how a port of a worker stays closed to other machines.
	AdviseClosing(worker *tree.ChildSpec, port tree.Port) string
	// AdviseOwnNetwork says how a container keeps a network of its own.
	AdviseOwnNetwork() string
	// AdviseUser says where to name the user of a worker.
	AdviseUser(worker, user string) string
	// AdviseMounting says how to use a volume that no worker lists.
	AdviseMounting(volume string) string
	// AdviseUncovering says how to remove a mount on top of a volume.
	AdviseUncovering() string
	// AdviseOneVolume says how all instances of a worker can go on with the same data.
	AdviseOneVolume(worker string, p *tree.Program, v tree.Volume) string
}

// TreeFileAdvisor is the Advisor for tree files.
type TreeFileAdvisor struct{}

// DescribeRemoval implements Advisor.
func (TreeFileAdvisor) DescribeRemoval(worker string) (change, remedy string) {
	return "the child " + worker + " is removed", "keep it in `children`"
}

// AdviseSetting implements Advisor.
func (TreeFileAdvisor) AdviseSetting(worker, setting string) string {
	return "give " + worker + " `" + setting + "`"
}

// AdvisePortSetting implements Advisor.
func (TreeFileAdvisor) AdvisePortSetting(worker, port, setting string) string {
	return "give the port " + port + " of " + worker + " `" + setting + "`"
}

// AdvisePublishing implements Advisor.
func (TreeFileAdvisor) AdvisePublishing(port tree.Port) string {
	return fmt.Sprintf("keep `publish: %d` in its port %s", port.Publish, port.Name)
}

// AdviseClosing implements Advisor.
func (TreeFileAdvisor) AdviseClosing(_ *tree.ChildSpec, port tree.Port) string {
	return "remove `publish` from its port " + port.Name + ", which the cluster's programs reach without that"
}

// AdviseOwnNetwork implements Advisor.
func (TreeFileAdvisor) AdviseOwnNetwork() string {
	return "remove `network: host`, or let it listen only on 127.0.0.1"
}

// AdviseUser implements Advisor.
func (a TreeFileAdvisor) AdviseUser(worker, user string) string {
	return a.AdviseSetting(worker, "user: "+user)
}

// AdviseMounting implements Advisor.
func (TreeFileAdvisor) AdviseMounting(volume string) string {
	return "keep the name " + volume + " in the `volumes` of the child that needs that data"
}

// AdviseUncovering implements Advisor.
func (TreeFileAdvisor) AdviseUncovering() string {
	return "remove that path from `volumes`, `mounts` or `scratch`"
}

// AdviseOneVolume implements Advisor.
func (TreeFileAdvisor) AdviseOneVolume(worker string, _ *tree.Program, v tree.Volume) string {
	return "keep one instance of " + worker + ", or give " + v.Name + " `shared: true` if the program is made to share a folder"
}
