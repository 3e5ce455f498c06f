package exit

// Exit codes. docs/reference/cli.md has them with these comments.
const (
	Done       = 0  // the command succeeded, or a node stopped when it was asked to
	Failed     = 1  // the command was refused or failed, or its outcome is unknown; the message on standard error says which
	Usage      = 2  // the command line is wrong; nothing was done
	Removed    = 44 // the node was removed from its cluster; restarting it will not help
	BadDataDir = 78 // the data dir is missing or unusable, so restarting the node will not help; without SELFWARE_SERVICE the code is 1
)
