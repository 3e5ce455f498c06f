//go:build !linux || clientonly

package datadir

import (
	"errors"
	"fmt"
)

// This file replaces everything that reads a data dir. The tag clientonly selects it on Linux too, so that tests can run the
// client that macOS gets.

// CanRunNodes is false in a build that is only a client.
const CanRunNodes = false

// HowToChooseNode is the advice for a command that has no node to talk to.
const HowToChooseNode = "log in (selfware-node login --help), or give --api URL (or SELFWARE_API)"

var errNeedsLinux = errors.New("nodes need Linux, and this build of selfware-node is only a client")

// RefuseCommand returns the error for a command that works only on the machine of a node.
func RefuseCommand(command string) error {
	return fmt.Errorf("cannot use `%s` here: %w; run the command on a Linux machine", command, errNeedsLinux)
}

// Refuse returns the error for any use of a data dir.
func Refuse(dir string) error {
	return fmt.Errorf("cannot use the data dir %s: %w; %s", dir, errNeedsLinux, HowToChooseNode)
}

// Settings is what a data dir says about its node.
type Settings struct{ ID, Name, ClusterID string }

// LoadSettings always fails in this build.
func LoadSettings(dir string) (Settings, error) { return Settings{}, Refuse(dir) }

// FindSocket always fails in this build.
func FindSocket(dir string) (string, error) { return "", Refuse(dir) }

// ExplainSocketError has no advice to add in this build.
func ExplainSocketError(_ string, err error) error { return err }
