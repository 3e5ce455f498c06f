package command

// Group is a heading in help and in the reference page.
type Group string

// The groups of commands.
const (
	Everyday          Group = "Everyday commands"
	SetUpCluster      Group = "Set up a cluster"
	TreeFiles         Group = "Write and check tree files"
	ManagePrograms    Group = "Manage programs"
	ConnectToPrograms Group = "Connect to programs"
	Troubleshoot      Group = "Monitor and troubleshoot"
	SetUpNodes        Group = "Set up nodes"
	MaintainNodes     Group = "Maintain nodes"
	BackUp            Group = "Back up and recover"
	ControlAccess     Group = "Control access"
	PlanForFailures   Group = "Plan for failures"
	Other             Group = "Other"
)

// Groups sets the order of the groups. The program's help describes the commands of the first two, and only names the others.
var Groups = []Group{
	Everyday, SetUpCluster, TreeFiles, ManagePrograms, ConnectToPrograms, Troubleshoot,
	SetUpNodes, MaintainNodes, BackUp, ControlAccess, PlanForFailures, Other,
}
