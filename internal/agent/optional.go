package agent

import "github.com/selfware/selfware/internal/network/relayext"

var (
	_ HookRunner    = adapter{}
	_ Pauser        = adapter{}
	_ Renewer       = adapter{}
	_ Retainer      = adapter{}
	_ StopSetter    = adapter{}
	_ folderUpdater = adapter{}
	_ hostsSetter   = adapter{}
	_ logAgeSetter  = adapter{}
)

// optional has the optional interfaces of Config.Runner and Config.Ports. A field is nil if its interface is not
// implemented.
type optional struct {
	hookRunner    HookRunner
	pauser        Pauser
	renewer       Renewer
	retainer      Retainer
	stopSetter    StopSetter
	folderUpdater folderUpdater
	hostsSetter   hostsSetter
	logAgeSetter  logAgeSetter

	serviceLister relayext.ServiceLister
	portVariables relayext.PortVariables
	drainEnder    relayext.DrainEnder
}

func findOptional(table Processes, ports Ports) (o optional) {
	o.hookRunner, _ = table.(HookRunner)
	o.pauser, _ = table.(Pauser)
	o.renewer, _ = table.(Renewer)
	o.retainer, _ = table.(Retainer)
	o.stopSetter, _ = table.(StopSetter)
	o.folderUpdater, _ = table.(folderUpdater)
	o.hostsSetter, _ = table.(hostsSetter)
	o.logAgeSetter, _ = table.(logAgeSetter)
	o.serviceLister, _ = ports.(relayext.ServiceLister)
	o.portVariables, _ = ports.(relayext.PortVariables)
	o.drainEnder, _ = ports.(relayext.DrainEnder)
	return o
}
