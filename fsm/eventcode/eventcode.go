package eventcode

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree/message"
)

// NodeChange is what has happened to a node.
type NodeChange string

// These are the changes that readers of events look for.
const (
	Lost      NodeChange = "lost"
	Stopped   NodeChange = "stopped" // the state calls the node lost, but it has shut down in order
	Draining  NodeChange = "draining"
	Degraded  NodeChange = "degraded"
	Unhealthy NodeChange = "unhealthy"
)

// TreeOf returns the name of the tree in a record of fsm.KindTree. It returns "" for other records.
func TreeOf(r *fsm.Record) string {
	text := message.Text(r.Sentence)
	switch {
	case r.Kind != fsm.KindTree:
		return ""
	case !text.IsMessage():
		return subjectOfLevel0Sentence(r.Sentence)
	}
	return argumentAt(text, 0)
}

// NodeChangeOf returns the change that a record reports. It returns "" for all other records.
func NodeChangeOf(r *fsm.Record) NodeChange {
	text := message.Text(r.Sentence)
	if r.Kind != fsm.KindNode || r.Node == "" {
		return ""
	}
	if !text.IsMessage() {
		return changeInLevel0Sentence(r.Sentence)
	}
	switch id, state := text.ID(), argumentAt(text, 1); {
	case id == "node.draining":
		return Draining
	case id == "node.gone" && state == string(fsm.NodeDown) && textutil.IsStoredReasonPlanned(argumentAt(text, 2)):
		return Stopped
	case id == "node.gone" && state == string(fsm.NodeDown):
		return Lost
	case id == "node.health" && state == link.HealthDegraded.String():
		return Degraded
	case id == "node.health" && state == link.HealthUnhealthy.String():
		return Unhealthy
	}
	return ""
}

// LastChange returns the cluster time at which the node with this id last had a change. It returns 0 if the events do
// not go back that far.
func LastChange(v fsm.View, node string, change NodeChange) time.Duration {
	for _, r := range slices.Backward(v.StoredRecords()) {
		if r.Node == node && NodeChangeOf(&r) == change {
			return r.Time
		}
	}
	return 0
}

// FindStored returns the stored form of a record that v.Records has returned.
func FindStored(v fsm.View, rendered fsm.Record) *fsm.Record {
	all := v.StoredRecords()
	i, _ := slices.BinarySearchFunc(all, rendered, func(a, b fsm.Record) int {
		return cmp.Or(cmp.Compare(a.Index, b.Index), cmp.Compare(a.N, b.N))
	})
	return &all[i]
}

// argumentAt returns an argument of a message, by rendering the message with a template that has nothing else.
func argumentAt(text message.Text, index int) string {
	return message.Catalog{text.ID(): "{" + strconv.Itoa(index) + "}"}.Words(text)
}

// subjectOfLevel0Sentence returns NAME from a sentence that begins with "tree NAME " or "node NAME ".
func subjectOfLevel0Sentence(sentence string) string {
	_, rest, _ := strings.Cut(sentence, " ")
	name, _, _ := strings.Cut(rest, " ")
	return name
}

// changeInLevel0Sentence reads the sentences of version 0.1 that begin with "node NAME is ".
func changeInLevel0Sentence(sentence string) NodeChange {
	state := strings.TrimPrefix(sentence, "node "+subjectOfLevel0Sentence(sentence)+" is ")
	if state == "lost ("+textutil.NodeStopped+")" {
		return Stopped
	}
	word, _, _ := strings.Cut(state, " ")
	return map[string]NodeChange{"lost": Lost, "draining": Draining, "degraded:": Degraded, "unhealthy:": Unhealthy}[word]
}
