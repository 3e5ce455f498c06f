package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/link"
)

// This file decides whether this release may take over a running node from the previous release. It only reads the data
// dir. Nobody renews the node's lease meanwhile, so it must be quick.

const (
	// askLeaderTimeout limits AskLeaderForLevel.
	askLeaderTimeout = time.Second
	// electionTimeout is how long a node without a copy of the state keeps asking, with pauses of askAgainAfter.
	electionTimeout = 2 * time.Second
	askAgainAfter   = 100 * time.Millisecond
)

// CheckTakeover returns an error if the keeper has just taken over from an earlier release, and must return to it. An
// agent calls it before Open, and exits after an error.
func CheckTakeover(ctx context.Context, dir string, k *runner.Keeper) error {
	if !k.IsNewRelease() {
		return nil
	}
	return checkClusterLevel(ctx, dir)
}

// checkClusterLevel returns an error unless the cluster of a node whose agent has exited has reached release.PreviousLevel.
func checkClusterLevel(ctx context.Context, dir string) error {
	level, known, err := readStoredLevel(dir)
	if err != nil || level >= release.PreviousLevel {
		return err
	}
	// The node has no copy of the state, or its copy may be out of date.
	for began := time.Now(); ; {
		if current, answered := AskLeaderForLevel(ctx, dir); answered {
			level, known = current, true
		}
		if known || time.Since(began) >= electionTimeout || !wait.Sleep(ctx, askAgainAfter) {
			break
		}
	}
	switch {
	case !known:
		return errors.New("cannot check the level of the cluster, because no leader answers; try again when this node reaches its leader")
	case level < release.PreviousLevel:
		return &release.UnfinishedError{Level: level}
	}
	return nil
}

// errLevelReached ends the replay in readStoredLevel.
var errLevelReached = errors.New("the level is high enough")

// readStoredLevel replays the log in dir until its level is at least release.PreviousLevel, and returns the level. known is
// false if the node has no copy of the state.
func readStoredLevel(dir string) (level int, known bool, err error) {
	store, err := raftstore.OpenReadOnly(filepath.Join(dir, "raft"))
	if err != nil {
		return 0, false, err
	}
	defer store.Close()
	m := fsm.New()
	readLevel := func() { m.View(func(v fsm.View) { level, known = v.Level(), v.Index() > 0 }) }
	err = cluster.ReadLog(store, m, math.MaxUint64, func(index uint64, data []byte) error {
		readLevel()
		if level >= release.PreviousLevel {
			return errLevelReached
		}
		_, err := m.Apply(index, data)
		return err
	})
	if err != nil && !errors.Is(err, errLevelReached) {
		return 0, false, err
	}
	readLevel()
	return level, known, nil
}

// AskLeaderForLevel asks the other nodes that dir knows for the level of the cluster. known is false if none of them leads.
// The node may be running.
func AskLeaderForLevel(ctx context.Context, dir string) (level int, known bool) {
	s, err := Load(dir)
	if err != nil {
		return 0, false
	}
	n := &Node{settings: s, log: slog.New(slog.DiscardHandler)}
	token, err := readToken(dir)
	if err == nil {
		_, err = openKeyring(dir, token, &n.tls, n.log)
	}
	if err != nil {
		return 0, false
	}
	n.peers = loadPeerList(dir, n.log)
	dialer := &mux.Dialer{Self: mux.Identity{ClusterID: s.ClusterID, NodeID: s.ID, Key: token.Key}, Dial: n.dialFromBindAddress, TLS: &n.tls}
	var asking sync.WaitGroup
	defer asking.Wait()
	ctx, cancel := context.WithTimeout(ctx, askLeaderTimeout)
	defer cancel()
	addrs := n.knownClusterAddrs()
	answers := make(chan link.Down, len(addrs))
	for _, addr := range addrs {
		asking.Go(func() {
			answer := sendRefusedHello(ctx, dialer, addr)
			if answer.Redirect && answer.Leader != "" {
				answer = sendRefusedHello(ctx, dialer, answer.Leader)
			}
			answers <- answer
		})
	}
	for range addrs {
		if answer := <-answers; answer.Refused != "" {
			return levelInRefusal(answer.Refused), true
		}
	}
	return 0, false
}

// sendRefusedHello returns a node's answer to a hello with a level that no cluster has, or nothing if there is no answer.
// A leader refuses that hello before it touches the node's session, and names the cluster's level. A worker node can learn
// the level in no other way.
func sendRefusedHello(ctx context.Context, dialer *mux.Dialer, addr string) (answer link.Down) {
	conn, err := dialer.DialPurpose(ctx, addr, mux.Session)
	if err != nil {
		return answer
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	stream := link.NewStream(conn)
	if stream.Write(link.Up{Hello: &link.Hello{Node: link.Node{ID: dialer.Self.NodeID}, Level: -1}}) != nil || stream.Read(&answer) != nil {
		return link.Down{}
	}
	return answer
}

// levelInRefusal returns the level that a leader has named. A leader that refuses for another reason does not block the
// upgrade.
func levelInRefusal(refusal string) (level int) {
	_, rest, _ := strings.Cut(refusal, "the cluster is at level ")
	if _, err := fmt.Sscanf(rest, "%d", &level); err != nil {
		return release.PreviousLevel
	}
	return level
}
