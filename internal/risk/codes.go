package risk

// Code is the kind of a risk. Codes are values of the API, so they never change.
type Code string

// The codes of risks that lose data or open something.
const (
	DataUnreachable   Code = "data_unreachable"    // a child no longer finds its data
	VolumeSplit       Code = "volume_split"        // replicas begin or cease to have a volume each
	VolumeUnused      Code = "volume_unused"       // a volume is left unused while another is created
	VolumeName        Code = "volume_name"         // a volume of a Compose project gets another name, but keeps its data
	VolumeUser        Code = "volume_user"         // a writer of a shared volume gets another user
	SeveralWriters    Code = "several_writers"     // several processes begin to write to one volume
	OlderCode         Code = "older_code"          // a volume gets older code than has run on it
	MirrorLost        Code = "mirror_lost"         // a volume loses its mirror
	BackupLost        Code = "backup_lost"         // backups end, or lose their schedule or their repository
	HistoryShortened  Code = "history_shortened"   // older logs or snapshots are deleted
	EmptyVolumes      Code = "empty_volumes"       // volumes start empty although another cluster has left backups
	PinLost           Code = "pin_lost"            // a child may leave the node that has its files
	UserLost          Code = "user_lost"           // a child loses its user
	URLOpened         Code = "url_opened"          // a URL loses allow or basic_auth
	PortOpened        Code = "port_opened"         // other machines can reach a port
	NetworkOpened     Code = "network_opened"      // a container loses the protection of its networks
	SecretExposed     Code = "secret_exposed"      // a secret becomes an argument of a command
	Retried           Code = "retried"             // a child that stopped its tree begins to be retried
	NamesDeleted      Code = "names_deleted"       // a named pool loses its names
	NameHasData       Code = "name_has_data"       // a new name gets existing data
	DataErased        Code = "data_erased"         // named instances are purged
	RepairWithoutCopy Code = "repair_without_copy" // a repair cannot save the image first
	StrandedCopy      Code = "stranded_copy"       // a node would leave with the only copy of some data
	More              Code = "more"                // further risks that are not listed
)

// The codes of risks that the next deploy can undo.
const (
	ChildRemoved Code = "child_removed" // a child is removed
	AddressLost  Code = "address_lost"  // a URL or a port goes away
)

// The codes of risks that only the user's machine can know.
const (
	FirstContent    Code = "first_content"    // an existing volume does not get a file
	VariableMissing Code = "variable_missing" // a variable has lost its value
	EnvFileShared   Code = "env_file_shared"  // a second tree gets the env file of the first
	DataLeftBehind  Code = "data_left_behind" // a volume starts without the data of this machine
	LostAtRestart   Code = "lost_at_restart"  // each restart loses logs or the files of a database
	PreStart        Code = "pre_start"        // pre_start is new or has changed
	ImageChosen     Code = "image_chosen"     // an image changes to one of several builds
	NewerRevision   Code = "newer_revision"   // another deploy has finished meanwhile
)
