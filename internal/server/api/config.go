package api

import (
	"cmp"
	"errors"
	"log/slog"
	"time"

	"github.com/selfware/selfware/internal/wire/link"
)

// Config is the configuration of a Server.
type Config struct {
	// Self is this node.
	Self link.Node
	// Worker is true if this node is a worker node.
	Worker bool
	// Relay is nil on an embedded node, which serves no ports.
	Relay Relay
	// Socket is the path of the unix socket in the node's data dir. Refusals name it.
	Socket string
	// Version is the version of the program.
	Version string
	// Hosts are further names by which browsers and other clients may call this node, besides
	// IP addresses, localhost and the node's own name.
	Hosts []string
	// HoldFor is how long a request waits for a leader; 0 is 10 s.
	HoldFor time.Duration
	// MaxStreams limits the number of open streams of events and logs; 0 is 256. Administrators and
	// other callers each have this many.
	MaxStreams int
	// Logger may be nil: then nothing is logged.
	Logger *slog.Logger
}

// Limits of a Server, besides Config.MaxStreams.
const (
	maxRequests = 512       // simultaneous requests of administrators, without streams; see shares.go for other callers
	maxBody     = 5 << 20   // request body, except for a snapshot; a tree file has at most 4 MiB
	maxBodies   = 512 << 20 // total of all request bodies of administrators at once
	maxHeader   = 64 << 10
	maxConns    = 4096 // per kind of listener
	maxKey      = 128  // length of an idempotency key
)

// Timeouts of a Server.
const (
	headerTimeout  = 5 * time.Second
	bodyTimeout    = 30 * time.Second
	answerTimeout  = 30 * time.Second // in addition to HoldFor
	restoreTimeout = 90 * time.Second
	writeTimeout   = 15 * time.Second // for the client of a stream to read one piece
	discardTimeout = 5 * time.Second  // for the body of a refused request
	idleTimeout    = 60 * time.Second
)

// Validate reports what is missing or wrong.
func (c Config) Validate() error {
	var errs []error
	if c.Self.ID == "" || c.Self.Name == "" {
		errs = append(errs, errors.New("cannot make an API without id and name of the node"))
	}
	if c.HoldFor < 0 || c.MaxStreams < 0 {
		errs = append(errs, errors.New("cannot make an API with a negative limit"))
	}
	return errors.Join(errs...)
}

func (c *Config) setDefaults() {
	c.HoldFor = cmp.Or(c.HoldFor, 10*time.Second)
	c.MaxStreams = cmp.Or(c.MaxStreams, 256)
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
}
