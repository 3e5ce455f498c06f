package lab

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/poll"
)

// httpClient gives up on a request early enough for a wait to ask another node, or to ask again.
var httpClient = &http.Client{Timeout: 15 * time.Second}

// Get sends a GET request, and decodes the JSON of the answer. Any status but 200 is an error.
func Get(url string, into any) error {
	resp, err := httpClient.Get(url)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", url, resp.Status)
	}
	return json.NewDecoder(resp.Body).Decode(into)
}

// Wait fetches the status until check returns "", and returns that status. Otherwise check describes
// what is missing, for the message with which the test fails after poll.Deadline. On a starved
// machine the test is skipped instead: there the cluster loses nodes and leaders, and takes another course.
func (c *Cluster) Wait(what string, check func(apitype.Status) (missing string)) (s apitype.Status) {
	c.T.Helper()
	missing := poll.Try(func() string {
		var err error
		if s, err = c.fetchStatus(); err != nil {
			return err.Error()
		}
		return check(s)
	})
	if missing != "" {
		message := fmt.Sprintf("waited in vain for %s: %s", what, missing)
		c.SkipIfStarved(message)
		c.T.Fatal(message)
	}
	return s
}

// fetchStatus asks one running node after the other, until one answers.
func (c *Cluster) fetchStatus() (apitype.Status, error) {
	err := errors.New("no node runs")
	for _, n := range c.RunningNodes() {
		var s apitype.Status
		if err = Get(n.API()+"/v1/status", &s); err == nil {
			return s, nil
		}
	}
	return apitype.Status{}, err
}

// Status returns the status of the cluster. During an election it waits for the new leader.
func (c *Cluster) Status() apitype.Status {
	c.T.Helper()
	return c.Wait("a leader", func(s apitype.Status) string {
		if s.Cluster.Leader == "" {
			return "there is none"
		}
		return ""
	})
}

// Node returns the node with a name.
func (c *Cluster) Node(name string) *Node {
	c.T.Helper()
	for _, n := range c.Nodes {
		if n.Name == name {
			return n
		}
	}
	c.T.Fatalf("there is no node %q", name)
	return nil
}

// Leader returns the node that leads now.
func (c *Cluster) Leader() *Node {
	c.T.Helper()
	return c.Node(c.Status().Cluster.Leader)
}

// Follower returns the first running node that does not lead now.
func (c *Cluster) Follower() *Node {
	c.T.Helper()
	leader := c.Leader()
	for _, n := range c.RunningNodes() {
		if n != leader {
			return n
		}
	}
	c.T.Fatal("no follower runs")
	return nil
}

// WaitForLeader waits until a particular node leads.
func (c *Cluster) WaitForLeader(n *Node) {
	c.T.Helper()
	c.Wait(n.Name+" to lead", func(s apitype.Status) string {
		if s.Cluster.Leader != n.Name {
			return "the leader is " + s.Cluster.Leader
		}
		return ""
	})
}

// Voters returns the names of the nodes that have a vote.
func Voters(s apitype.Status) (names []string) {
	for _, n := range s.Nodes {
		if n.Voter {
			names = append(names, n.Name)
		}
	}
	return names
}

// MissingVoters returns "" if the cluster has a leader, and exactly want nodes are alive and vote.
// Otherwise it describes the cluster.
func MissingVoters(s apitype.Status, want int) string {
	alive := 0
	for _, n := range s.Nodes {
		if n.Status == "alive" {
			alive++
		}
	}
	if voters := len(Voters(s)); alive != want || voters != want || s.Cluster.Leader == "" {
		return fmt.Sprintf("%d alive, %d voters, leader %q", alive, voters, s.Cluster.Leader)
	}
	return ""
}

// Workers returns the children of all trees by path, without the supervisors.
func Workers(s apitype.Status) map[string]apitype.ChildStatus {
	all := make(map[string]apitype.ChildStatus)
	for _, tree := range s.Trees {
		for _, child := range tree.Children {
			if !child.Supervisor {
				all[child.Path] = child
			}
		}
	}
	return all
}
