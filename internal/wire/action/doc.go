// Package action has the table of the operations that an operator can try with a dry run: what each takes, and
// which request carries it out. The client, the dashboard, top, --dry-run and view.Action all read it.
//
// Operations that cannot be undone are not in the table, so only the command line offers them.
package action
