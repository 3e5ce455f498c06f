package fsm

import "github.com/selfware/selfware/tree/message"

// The files old_rules*.go have everything that earlier releases did differently. You need not read them to understand what
// a cluster does today. It runs the rules of levels 0 to 7 only while it replays an old log, and those of the previous release
// until its upgrade is finished.
//
// The scheme is that of supervisor/core/old_rules.go. The other files lead here only through statements such as
// "if s.oldRulesLackKeptRuns() { ... }", which do nothing at the newest level. Most differences need no such statement, because
// dispatchByOldRules handles them before or after the command.
//
// Only what Apply does needs old rules. A restore does not, because the leader computes its result once.

// These are the first levels that have a rule.
const (
	// messagesLevel brought stored messages, counters, and a checksum that is a sum of digests.
	messagesLevel = 1

	// admissionLevel brought planned moves, retries, the scaling of replicas and the revert of a finished update.
	admissionLevel = 2
	// reportedLevel respects NodeUp.Reported.
	reportedLevel = 2
	volumeLevel   = 2

	backupLevel  = 3
	markLevel    = 3
	mirrorLevel  = 3
	networkLevel = 3
	sitesLevel   = 3
	// takeoverLevel lets a single worker be scaled.
	takeoverLevel = 3

	// keptBackupLevel is the first level at which a restore copies its backup, to any node and into any volume.
	keptBackupLevel = 4
	// repositoryLevel brought backup_storing.go.
	repositoryLevel = 4
	// earlyCopyLevel brought early copies, record.Mirror.IsNew and Volume.MinMirrorSize.
	earlyCopyLevel = 4
	// hostFaultLevel brought the faults of mirror hosts, and the promotion of a kept copy.
	hostFaultLevel        = 4
	dockerUserLevel       = 4
	keptCertificatesLevel = 4

	// keepLevel keeps runs on lost nodes.
	keepLevel = 5
	// unusedGrantLevel brought access.Grant.Unused and Lifetime.
	unusedGrantLevel = 5
	// volumeOriginLevel brought Volume.Created and BeganEmpty.
	volumeOriginLevel = 5

	keepMigrationsLevel = 6

	// auditLevel brought TypeAudit, and records who has dropped a revision.
	auditLevel = 7
	// loginGrantLevel brought access.Grant.IsLogin.
	loginGrantLevel = 7
	// restartTimeLevel brought Node.RestartedAt.
	restartTimeLevel = 7

	// previousBackupLevel keeps the last backup before a restore, a move or a drain.
	previousBackupLevel = 8
	// closedListenLevel closes the fixed ports of a tree when it is applied.
	closedListenLevel = 8
	// fenceTimeLevel begins fencing tokens with the time, instead of the generation.
	fenceTimeLevel = 8
	// keepUnreplacedLevel keeps the runs of jobs and of paused workers on lost nodes, even without volumes.
	keepUnreplacedLevel = 8

	// suspicionLevel brought suspects.go.
	suspicionLevel = 9
	// adoptionLevel sets Spec.HasLevel9Rules in an apply.
	adoptionLevel = 9
	// trustLevel brought Node.Trust.
	trustLevel = 9
	// manyVolumesLevel raised the limit of volumes from oldMaxVolumes to MaxVolumes.
	manyVolumesLevel = 9
	// erasureLevel brought erasures.go.
	erasureLevel = 9
)

// oldRulesApply reports whether the state is below the newest level.
func (s *state) oldRulesApply() bool { return s.level < MaxLevel }

func (s *state) oldRulesStoreSentences() bool    { return s.level < messagesLevel }
func (s *state) oldRulesLackCounters() bool      { return s.level < messagesLevel }
func (s *state) oldRulesHashWholeSnapshot() bool { return s.level < messagesLevel }

func (s *state) oldRulesLackUndrain() bool { return s.level < admissionLevel }

func (s *state) oldRulesLackKeptBackups() bool      { return s.level < keptBackupLevel }
func (s *state) oldRulesLackEarlierRuns() bool      { return s.level < repositoryLevel }
func (s *state) oldRulesLackEarlyCopies() bool      { return s.level < earlyCopyLevel }
func (s *state) oldRulesLackHostFaults() bool       { return s.level < hostFaultLevel }
func (s *state) oldRulesLackForcedPairs() bool      { return s.level < hostFaultLevel }
func (s *state) oldRulesLackDockerUser() bool       { return s.level < dockerUserLevel }
func (s *state) oldRulesLackKeptCertificates() bool { return s.level < keptCertificatesLevel }

func (s *state) oldRulesLackKeptRuns() bool { return s.level < keepLevel }

func (s *state) oldRulesLackKeptMigrations() bool { return s.level < keepMigrationsLevel }

func (s *state) oldRulesLackPreviousBackups() bool { return s.level < previousBackupLevel }

func (s *state) oldRulesLackClosedListen() bool { return s.level < closedListenLevel }

func (s *state) oldRulesKeepOnlyTiedRuns() bool { return s.level < keepUnreplacedLevel }

func (s *state) oldRulesLackFenceTime() bool { return s.level < fenceTimeLevel }

func (s *state) oldRulesLackTrust() bool { return s.level < trustLevel }

func (s *state) oldRulesAllowFewVolumes() bool { return s.level < manyVolumesLevel }

func (s *state) oldRulesLackErasures() bool { return s.level < erasureLevel }

func (s *state) oldRulesLackAdoption() bool { return s.level < adoptionLevel }

// renderErrorInFirstWording returns what level 0 stores as the answer to a request. err may be nil.
func renderErrorInFirstWording(err error) string {
	if err == nil {
		return ""
	}
	return message.First.Words(message.Of(err))
}
