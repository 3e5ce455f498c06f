package node

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/selfware/selfware/function"
)

// Embed configures Start. Dir is required.
type Embed struct {
	// Dir is the data dir of this node. It is prepared if that is necessary.
	Dir string
	// Options configure a new node. For a node that has run before, they must be the same as in that
	// run. By default the first node listens on 127.0.0.1, at the ports 7400 to 7402.
	Options
	// Join is a node of the cluster to join, as host or host:port with its cluster port (7401).
	// Token is the token of the cluster. If both are empty, the node begins a new cluster. If nodes on
	// other machines are to join it, set Options.Bind to an address that they can reach.
	//
	// Leave them empty only at the cluster's very first start. A first node that has lost its data dir would
	// otherwise begin a second cluster, and exclusive functions could run in both.
	Join, Token string
	// Functions are registered before the node connects, so children that are assigned to the node can
	// start at once. Register adds more.
	Functions map[string]function.Func
	// Version is the version of this program that other nodes see. The default is "embedded".
	Version string
	// Logger receives the node's log. If it is nil, the log is discarded. It must not block: see Fatal.
	Logger *slog.Logger
	// Fatal is called when the program must exit: an exclusive function has not returned although the
	// lease of its node has expired, or the storage or state of the node has failed. Fatal must end the
	// process at once, or exclusive children may run twice. The default logs the error and exits with
	// code 1 within 20 ms.
	Fatal func(error)
}

// Options configure a new node. A zero value selects the default.
type Options struct {
	// Name is the name of the node. The default is the host name.
	Name string
	// Bind is the IP to listen on. The default is 127.0.0.1 or, with Embed.Join, the address from which this
	// machine reaches the other node.
	//
	// Advertise is the IP or DNS name that other nodes use. The default is Bind or, if Bind is 0.0.0.0
	// or ::, an address that is determined at each start.
	Bind, Advertise string
	// Profile is the set of timeouts: patient, lan, cloud, fast or wan. The default is patient. A node that
	// joins gets the profile of its cluster.
	Profile string
	Labels  map[string]string
	// CPU, in thousandths of a core, and Memory, in bytes, are what children can reserve. The default is
	// the capacity of the machine.
	CPU, Memory int64
	// Port is the gossip port. The default is 7400. The next three ports are the cluster port, the API port and the relay
	// port.
	Port int
	// Store is the folder for shipped files and volumes. The default is the data dir's path with ".store" added.
	Store string
	// ContainerRange is the range of addresses for the containers of a new cluster, such as 10.208.0.0/12. A node that joins ignores it.
	// By default the cluster chooses a range when its first container starts.
	ContainerRange string
}

// Validate returns an error if something is missing.
func (e *Embed) Validate() error {
	switch {
	case e.Dir == "":
		return errors.New("cannot start a node: Dir is empty; give it a data dir of its own")
	case (e.Join == "") != (e.Token == ""):
		return errors.New("cannot start a node: Join and Token must be set together; the token is in the data dir of every node of the cluster")
	}
	return nil
}

// logAndExit is the default for Fatal. It ends the process even if the logger blocks.
func (e *Embed) logAndExit(err error) {
	time.AfterFunc(20*time.Millisecond, func() { os.Exit(1) })
	if e.Logger != nil {
		e.Logger.Error("the program must end", "why", err)
	}
	fmt.Fprintln(os.Stderr, "selfware:", err)
	os.Exit(1)
}

// flagsToFields replaces the flags of selfware-node with the fields of Embed that a program sets
// instead.
var flagsToFields = strings.NewReplacer(
	"--advertise", "Options.Advertise", "--bind", "Options.Bind", "--data", "Dir", "--label", "Options.Labels",
	"--name", "Options.Name", "--port", "Options.Port", "--profile", "Options.Profile", "--store", "Options.Store",
)

// fieldError is an error that names fields instead of flags.
type fieldError struct{ error }

func (e fieldError) Error() string { return flagsToFields.Replace(e.error.Error()) }
func (e fieldError) Unwrap() error { return e.error }

func withFieldNames(err error) error {
	if err == nil {
		return nil
	}
	return fieldError{err}
}
