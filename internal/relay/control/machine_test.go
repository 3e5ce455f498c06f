package control

import (
	"errors"

	"github.com/selfware/selfware/internal/network/nodenet"
)

// bareMachine is a Machine without Unix sockets and without a network for containers. Its other methods panic, so a test
// embeds it and adds the methods that it expects to be called.
type bareMachine struct{ Machine }

func (bareMachine) ContainerNetwork() *nodenet.Network { return nil }
func (bareMachine) SocketDir() (string, error)         { return "", errors.ErrUnsupported }
