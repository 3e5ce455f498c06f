package watcher

import (
	"os"
	"os/signal"
	"syscall"
)

// StateKey is the environment variable that gives the next binary of a keeper the descriptor of the
// state.
const StateKey = "SELFWARE_KEEPER_STATE"

// Early receives the signals that ask a keeper to stop while its new binary starts. Without a handler
// they would kill the keeper, and with it all children. This package is initialized before most others,
// whose initialization takes a long time.
var Early = make(chan os.Signal, 1)

func init() {
	if os.Getenv(StateKey) != "" {
		signal.Notify(Early, syscall.SIGINT, syscall.SIGTERM)
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	}
}
