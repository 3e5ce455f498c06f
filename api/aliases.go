package api

import (
	"io"

	"github.com/selfware/selfware/api/apitype"
)

// The types of requests and answers are defined and described in package apitype.
type (
	Ask            = apitype.Ask
	Awaited        = apitype.Awaited
	Blocker        = apitype.Blocker
	Changes        = apitype.Changes
	Checksum       = apitype.Checksum
	ChildPage      = apitype.ChildPage
	ChildQuery     = apitype.ChildQuery
	ChildRow       = apitype.ChildRow
	ChildStatus    = apitype.ChildStatus
	ClientWaits    = apitype.ClientWaits
	ClusterStatus  = apitype.ClusterStatus
	Copy           = apitype.Copy
	Done           = apitype.Done
	Drain          = apitype.Drain
	Enrolled       = apitype.Enrolled
	Enrollment     = apitype.Enrollment
	Epoch          = apitype.Epoch
	Event          = apitype.Event
	Exec           = apitype.Exec
	ExecTarget     = apitype.ExecTarget
	ExecTerminal   = apitype.ExecTerminal
	Explained      = apitype.Explained
	Explanation    = apitype.Explanation
	FileVersion    = apitype.FileVersion
	Gap            = apitype.Gap
	GapTerm        = apitype.GapTerm
	Grant          = apitype.Grant
	GrantStatus    = apitype.GrantStatus
	Granted        = apitype.Granted
	Grants         = apitype.Grants
	Hash           = apitype.Hash
	Health         = apitype.Health
	JobAttempt     = apitype.JobAttempt
	JobRun         = apitype.JobRun
	JobStatus      = apitype.JobStatus
	Lack           = apitype.Lack
	Leave          = apitype.Leave
	Leaving        = apitype.Leaving
	LogLine        = apitype.LogLine
	LoggedIn       = apitype.LoggedIn
	Login          = apitype.Login
	Mistake        = apitype.Mistake
	Move           = apitype.Move
	NodeStatus     = apitype.NodeStatus
	NodeUsage      = apitype.NodeUsage
	Notify         = apitype.Notify
	NotifyStatus   = apitype.NotifyStatus
	PauseNode      = apitype.PauseNode
	Paused         = apitype.Paused
	Peer           = apitype.Peer
	Plan           = apitype.Plan
	Port           = apitype.Port
	PortAddress    = apitype.PortAddress
	PortBackend    = apitype.PortBackend
	PortClients    = apitype.PortClients
	Problem        = apitype.Problem
	Rebalance      = apitype.Rebalance
	Rebalanced     = apitype.Rebalanced
	Refusal        = apitype.Refusal
	Reload         = apitype.Reload
	Reloadable     = apitype.Reloadable
	Restore        = apitype.Restore
	ResumeNode     = apitype.ResumeNode
	RevisionDiff   = apitype.RevisionDiff
	Rollout        = apitype.Rollout
	RunJob         = apitype.RunJob
	Saved          = apitype.Saved
	Says           = apitype.Says
	Scale          = apitype.Scale
	Secret         = apitype.Secret
	SecretValues   = apitype.SecretValues
	Status         = apitype.Status
	Stranger       = apitype.Stranger
	Transfer       = apitype.Transfer
	TreeStatus     = apitype.TreeStatus
	Tunnel         = apitype.Tunnel
	Upgrade        = apitype.Upgrade
	Version        = apitype.Version
	Volume         = apitype.Volume
	VolumeFailure  = apitype.VolumeFailure
	VolumeTransfer = apitype.VolumeTransfer
	Waiting        = apitype.Waiting
	Why            = apitype.Why
	WorkerTerms    = apitype.WorkerTerms
	WorkerToken    = apitype.WorkerToken
)

// These constants are defined and described in package apitype.
const (
	CodeBadRequest   = apitype.CodeBadRequest
	CodeBusy         = apitype.CodeBusy
	CodeConflict     = apitype.CodeConflict
	CodeForbidden    = apitype.CodeForbidden
	CodeGone         = apitype.CodeGone
	CodeInternal     = apitype.CodeInternal
	CodeNoLeader     = apitype.CodeNoLeader
	CodeNotFound     = apitype.CodeNotFound
	CodeRefused      = apitype.CodeRefused
	CodeTooLarge     = apitype.CodeTooLarge
	CodeUnauthorized = apitype.CodeUnauthorized
	CodeUncertain    = apitype.CodeUncertain
	CodeUnreachable  = apitype.CodeUnreachable
	HeaderBy         = apitype.HeaderBy
	HeaderIndex      = apitype.HeaderIndex
	HeaderKey        = apitype.HeaderKey
	HeaderNode       = apitype.HeaderNode
	KeepAlive        = apitype.KeepAlive
	Locked           = apitype.Locked
	LogElsewhere     = apitype.LogElsewhere
	LogEnd           = apitype.LogEnd
	LogStart         = apitype.LogStart
	MaxSnapshot      = apitype.MaxSnapshot
	TagNone          = apitype.TagNone
	TunnelProtocol   = apitype.TunnelProtocol
	Unlocked         = apitype.Unlocked
)

// NewTunnel calls [apitype.NewTunnel].
func NewTunnel(in io.Reader, out io.WriteCloser) *Tunnel { return apitype.NewTunnel(in, out) }

// SealSnapshot calls [apitype.SealSnapshot].
func SealSnapshot(state []byte) []byte { return apitype.SealSnapshot(state) }

// OpenSnapshot calls [apitype.OpenSnapshot].
func OpenSnapshot(sealed []byte) ([]byte, error) { return apitype.OpenSnapshot(sealed) }

// DescribeSnapshot calls [apitype.DescribeSnapshot].
func DescribeSnapshot(state []byte) (Saved, error) { return apitype.DescribeSnapshot(state) }
