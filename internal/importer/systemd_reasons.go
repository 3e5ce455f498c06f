package importer

const (
	noSockets       = "there is no socket activation; the program must listen by itself"
	limitsOnlyHooks = "it limits the hooks only; see start_timeout of a probe"
)

// systemdReasons explains the settings of a unit that no converter has taken. The first match is used.
var systemdReasons = []skipReason{
	{"*MountsFor", "test the mount in before_start"},
	{"After Before Requires* Requisite* Wants* BindsTo BindTo PartOf Upholds Conflicts Propagate* *PropagatedFrom JoinsNamespaceOf DefaultDependencies",
		"other units are unknown here; to wait for another tree, use after"},
	{"WantedBy RequiredBy UpheldBy Alias Also DefaultInstance", "a tree runs once it is applied"},
	{"Condition* Assert*", "choose nodes with needs, or test it in before_start"},
	{"OnFailure* OnSuccess* *Action *ActionExitStatus *RebootArgument", "see on_exhausted and after_stop"},
	{"SourcePath StopWhenUnneeded RefuseManual* *Isolate Job* CollectMode SurviveFinalKillSignal Slice Delegate* DisableControllers *Accounting " +
		"TimeoutCleanSec Utmp* USBFunction* X-*", "it only affects systemd itself"},
	{"Type BusName", "the program counts as up as soon as it runs; add a health check to wait until it is ready"},
	{"PIDFile GuessMainPID ExitType", "the node follows the process that it started, or with Type=forking the process in the pid file"},
	{"RemainAfterExit", "a child that has finished counts as up"},
	{"SuccessExitStatus", "the program restarts after every exit"},
	{"RestartSec RestartMaxDelaySec StartLimit*", "the program is not restarted"},
	{"RestartSteps RestartMode RestartForceExitStatus", "see restart_type and restart_policy"},
	{"TimeoutStartSec", limitsOnlyHooks},
	{"RuntimeMaxSec RuntimeRandomizedExtraSec", "only a job has a timeout; put timeout(1) before the command"},
	{"KillMode SendSIG* *KillSignal WatchdogSignal TimeoutAbortSec Timeout*FailureMode", stopsWholeGroup},
	{"NotifyAccess", "every process of the child may notify"},
	{"FileDescriptorStore*", "the store of descriptors has a fixed size and lifetime"},
	{"ReloadSignal WatchdogSec PermissionsStartOnly *DirectoryMode RuntimeDirectoryPreserve Persistent Unit", "it has no effect with the other settings"},
	{"Sockets NonBlocking OpenFile", noSockets},
	{"StandardInput* TTY*", noTerminal},
	{"StandardError", oneStream},
	{"StandardOutput Syslog* Log*", nodeKeepsLog},
	{"*Credential*", useSecrets},
	{"SupplementaryGroups PAMName SetLoginEnvironment", "the program has the groups of its user, and no login session"},
	{"UnsetEnvironment ExecSearchPath", "see env, or put env(1) before the command"},
	{"Nice CPUScheduling* IOScheduling* CPUAffinity NUMA* OOMScoreAdjust Personality LimitLOCKS",
		"put a tool such as nice, ionice, taskset or choom before the command"},
	{"CapabilityBoundingSet AmbientCapabilities SecureBits", "use the key capabilities to list all capabilities of the program"},
	{"ProtectSystem ProtectHome ReadWrite* ReadOnly*", "use the key writes to list the paths that the program may change"},
	{"Private* Protect* Restrict* SystemCall* Root* Bind* Mount* Extension* Inaccessible* *ExecPaths TemporaryFileSystem *NamespacePath ProcSubset " +
		"LockPersonality MemoryDenyWriteExecute RemoveIPC KeyringMode SELinuxContext AppArmorProfile SmackProcessLabel Device* IP* SocketBind* BPF* NFTSet",
		"there is no such sandbox"},
	{"*Memory* *CPU* *IO* *OOM*", "the key limits has no equivalent"},
	{"IgnoreSIGPIPE TimerSlackNSec Coredump*", "the program starts with the defaults of the kernel"},
	{"OnActiveSec OnBootSec OnStartupSec OnClockChange OnTimezoneChange", "a job runs on its schedule; without a schedule, it runs once when the tree starts"},
	{"AccuracySec Randomized* FixedRandomDelay WakeSystem RemainAfterElapse DeferReactivation", "a job starts when it is due"},
	{"NoNewPrivileges DynamicUser", badValue},
}
