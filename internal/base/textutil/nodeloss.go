package textutil

import "strings"

// The stored reasons for a node that has gone on purpose. They have no message id, so their words must never change.
const (
	NodeStopped = "its agent has ended"
	NodeRemoved = "asked to leave" // followed by who asked
)

// IsStoredReasonPlanned reports whether the stored reason why a node has gone is an orderly stop or a removal.
func IsStoredReasonPlanned(reason string) bool {
	return reason == NodeStopped || strings.HasPrefix(reason, NodeRemoved)
}

// IsStoredReasonAgentGone reports whether a node is lost because it was shut down, or because its agent is known to be gone.
func IsStoredReasonAgentGone(reason string) bool {
	return strings.HasPrefix(reason, NodeStopped) || strings.HasPrefix(reason, "its agent ended ")
}

const noSessionPrefix = "no session for "

// IsStoredReasonNoSession reports whether a node was declared lost only because it had no session. All versions store
// that reason as text.
func IsStoredReasonNoSession(reason string) bool { return strings.HasPrefix(reason, noSessionPrefix) }

// PastNodeLoss rewords the stored reason why a node was declared lost, for a reader who sees it later.
// The durations in that reason were measured when the leader decided, and would read as if they were
// current. Other reasons are returned unchanged.
func PastNodeLoss(reason string) string {
	if rest, ok := strings.CutPrefix(reason, "silent for "); ok {
		duration, _, _ := strings.Cut(rest, ",")
		return "it was declared lost after " + duration + " without an answer"
	}
	if duration, ok := strings.CutPrefix(reason, noSessionPrefix); ok {
		return "it was declared lost after " + duration + " without a connection to the leader"
	}
	if event, ok := strings.CutSuffix(reason, " ago"); ok {
		return event + " before it was declared lost"
	}
	return reason
}

// MayStillServe is the warning for an operator who may replace a plain volume whose node is lost.
func MayStillServe(node string) string {
	return "its program may still be serving, so " + node + " must be powered off before you replace the volume"
}

// KeepsCopy says what happens to the data of a volume that is replaced or removed while its node does not answer.
func KeepsCopy(node string) string {
	return "if " + node + " returns with the data, it keeps that copy until you delete it, and `selfware-node status` says where"
}

// EndKeptRun says what a change does to a kept run. It follows "will" or "would".
func EndKeptRun(path, node string) string {
	return "end the run of " + path + ", which may still be serving on the lost node " + node + ", and cannot start again before " + node + " returns"
}
