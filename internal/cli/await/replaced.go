package await

import (
	"context"
	"fmt"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file notices that somebody has replaced the change for which --wait waits. The tree may then settle, but
// that says nothing about the change.

// Revisions has the revision for which a command waits, by the name of the tree. If the cluster's answer has
// named no revision, the first status of the tree supplies it.
type Revisions map[string]int

// checkNotReplaced returns an error if a tree has another revision than the awaited one. The rollback of the awaited
// update is no error here, because show.Wait reports it together with its cause.
func (r Revisions) checkNotReplaced(ctx context.Context, cl *client.Client, t apitype.TreeStatus) error {
	awaited := r[t.Name]
	// A rollback that waits for a migration is shown as halted.
	isOverdue := t.Rollout != nil && t.Rollout.Status == tree.RolloutHalted && t.Rollout.Migration != "" && !t.Rollout.Correction
	isRolledBack := t.Rollout != nil && (t.Rollout.Status == tree.RolloutReverting || t.Rollout.Status == tree.RolloutReverted || isOverdue)
	switch {
	case awaited == 0:
		r[t.Name] = t.Revision
	case t.Revision < awaited:
		return deletedTreeError(t.Name)
	case t.Revision > awaited+1, t.Revision == awaited+1 && !isRolledBack:
		versions, _ := cl.Versions(ctx, t.Name) // they only add details
		return replacedError(t.Name, fmt.Sprintf("revision %d of %s was replaced by %s", awaited, t.Name, describeRevision(versions, awaited+1)), t.Revision)
	}
	return nil
}

// CheckFilesAreCurrent returns an error unless the trees still match the files that were applied. It finds what the
// numbers of revisions cannot show: an apply before the first status, and a tree that was deleted and applied again.
func CheckFilesAreCurrent(ctx context.Context, cl *client.Client, texts []string) error {
	plans, err := upload.FetchPlans(ctx, cl, texts)
	if err != nil {
		return fmt.Errorf("cannot check that no other apply has replaced this deploy: %w", err)
	}
	for _, p := range plans {
		switch {
		case p.New:
			return deletedTreeError(p.Tree)
		case spec.ChangesFile(p.Changes):
			return replacedError(p.Tree, "the file of "+p.Tree+" was replaced by another apply or a rollback", 0)
		}
	}
	return nil
}

// describeRevision names a revision, and says where it came from if versions has it.
func describeRevision(versions []apitype.FileVersion, number int) string {
	text := fmt.Sprintf("revision %d", number)
	i := slices.IndexFunc(versions, func(v apitype.FileVersion) bool { return v.Number == number })
	if i < 0 || versions[i].AppliedBy == "" {
		return text
	}
	switch v := versions[i]; {
	case v.Reason != "":
		text += ", an automatic rollback (" + v.Reason + ")"
	case v.Rollback:
		text += ", a rollback by " + v.AppliedBy
	case v.Message != "":
		text += fmt.Sprintf(", which %s applied (%s)", v.AppliedBy, v.Message)
	default:
		text += ", which " + v.AppliedBy + " applied"
	}
	return show.Clean(text)
}

// replacedError reports a deploy that was replaced. current is the tree's revision, or 0 if that is not known.
func replacedError(name, what string, current int) error {
	result := "the cluster continues with the newer revision"
	if current > 0 {
		result = fmt.Sprintf("the cluster continues with revision %d", current)
	}
	return fmt.Errorf("the deploy did not finish: %s\nresult: %s\nnext:   `%s` shows who changed what", what, result, cmdline.Format("rollout history", name))
}

func deletedTreeError(name string) error {
	return fmt.Errorf("the deploy did not finish: tree %s was deleted in the meantime\nnext:   `selfware-node events` shows who deleted it", name)
}

// CheckSecretsAreCurrent returns an error if one of the secrets has got another value after the log entry at index.
func CheckSecretsAreCurrent(ctx context.Context, cl *client.Client, names []string, index uint64) error {
	secrets, err := cl.Secrets(ctx)
	if err != nil {
		return fmt.Errorf("cannot check that nobody has replaced the values: %w", err)
	}
	for _, s := range secrets {
		if s.Version > index && slices.Contains(names, s.Name) {
			return fmt.Errorf("the value of %s was replaced in the meantime, so its programs run with a newer value\n`selfware-node events` shows who set it", s.Name)
		}
	}
	return nil
}
