package api

import (
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/selfware/selfware/api/apitype"
)

// routeRisk says whether the requests of a route can lose data or open something. The OpenAPI document has it as x-risk.
type routeRisk string

const (
	// harmless requests lose no data and open nothing.
	harmless routeRisk = "none"
	// sideEffect requests may do that as a side effect, and then need a confirmation. See confirm.go.
	sideEffect routeRisk = "side_effect"
	// purpose requests exist to delete, replace or open the object that they name, so they need no confirmation.
	purpose routeRisk = "purpose"
)

// routeRisks has the id of every route whose method is not GET. A test fails for a route that is missing.
var routeRisks = map[routeRisk][]string{
	sideEffect: {"apply", "change-trees", "delete", "rollout-revert", "change-instances", "scale", "move", "repair-volume"},
	purpose: {
		"remove-volume", "import-volume", "accept-volume", "promote-volume", "remove-backup", "restore-backup", "make-room", "prune",
		"leave", // it is refused if it would lose data that it does not name
		"restore-snapshot", "restore-with-secrets", "set-secret", "set-secrets", "remove-secret", "set-recovery", "remove-lock", "unlock",
		"grant", "login", "trust", "enroll", "worker-token", "set-network-firewall", "set-url-settings", "set-notify", "set-heartbeat", "exec", "connect",
	},
	harmless: {
		"plan", "plan-trees", "dry-run", "plan-room", "plan-upload", "read-blocks", "search-backups",
		"begin-upload", "upload-blocks", "finish-upload", "stage-files",
		"start", "stop", "restart", "pause", "resume", "reset", "reload", "rebalance", "rollout-pause", "rollout-resume",
		"run-job", "cancel-backup", "cancel-restore",
		"drain", "undrain", "pause-node", "resume-node", "forget", "transfer", "finish-upgrade",
		"ungrant", "untrust", "rotate", "lock", "renew-certificate", "set-network", "remove-notify", "remove-heartbeat", "test-notify",
	},
}

// declareRisk adds the entry of routeRisks to the description of a route.
func declareRisk(route *huma.Operation) {
	for kind, ids := range routeRisks {
		if slices.Contains(ids, route.OperationID) {
			route.Extensions["x-risk"] = kind
		}
	}
	if route.Extensions["x-risk"] == sideEffect {
		route.Parameters = append(route.Parameters, &huma.Param{
			Name: apitype.ParamConfirm, In: "query", Schema: &huma.Schema{Type: huma.TypeString},
			Description: "The value of confirm in an answer with the code unconfirmed. It accepts the risks of that answer, and no others",
		})
	}
}
