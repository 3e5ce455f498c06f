package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/plan"
)

// errStopping ends the requests and tasks of a store whose Run is returning.
var errStopping = errors.New("the store is stopping")

// Store keeps the shipped files and the volumes of one node.
type Store struct {
	config Config
	dir    layout
	lock   *os.File
	log    *slog.Logger
	// run is plan.Report.Run.
	run uint64

	manifests manifestCache

	volumes       *volume.Manager
	volumeHandler http.Handler

	// running ends when Run is about to return. tasks counts the requests and goroutines that Run waits for.
	running context.Context
	stop    context.CancelCauseFunc
	tasks   sync.WaitGroup

	wakeFetcher, wakeCollector chan struct{}
	// spaceGate is taken to claim disk space. It is taken after a folder's gate.
	spaceGate gate

	// planMu makes the folders and the volumes change to a plan together. It is taken before mu.
	planMu sync.Mutex
	// lastPlan is the plan that the store follows, or nil. planMu guards it.
	lastPlan   *plan.Plan
	sentCopies sentCopies

	mu      sync.Mutex
	version plan.Version
	// wanted has the folders of the plan, in its order.
	wanted []*folderState
	// planArrived tells the collector that a leader has confirmed the plan.
	planArrived bool
	folders     map[plan.Folder]*folderState
	// lastCopy is the highest folderState.copyNumber, and fetches counts the running attempts.
	lastCopy, fetches int
	imageLacks        plan.ImageLacks
	// seq is plan.Report.Seq. changed is closed and replaced when seq grows.
	seq     uint64
	changed chan struct{}
}

// New opens the store in config.Dir, which stays locked until Run returns. Requests may be served before Run is called.
func New(config Config) (*Store, error) {
	s := &Store{
		config:        config,
		dir:           layout(filepath.Clean(config.Dir)),
		log:           cmp.Or(config.Log, slog.New(slog.DiscardHandler)),
		run:           rand.Uint64() | 1,
		wakeFetcher:   make(chan struct{}, 1),
		wakeCollector: make(chan struct{}, 1),
		spaceGate:     newGate(),
		folders:       make(map[plan.Folder]*folderState),
		seq:           1,
		changed:       make(chan struct{}),
	}
	s.config.Arch = cmp.Or(config.Arch, runtime.GOARCH)
	if config.MeasureDisk == nil {
		s.config.MeasureDisk = s.dir.measureDisk
	}
	if config.CanSetOwners == nil {
		s.config.CanSetOwners = folder.CanSetOwners
	}
	if config.CanProtectFiles == nil {
		s.config.CanProtectFiles = canProtectFiles
	}
	if config.InBackground == nil {
		s.config.InBackground = func(work func()) { work() }
	}
	var err error
	if s.lock, err = s.dir.createAndLock(); err != nil {
		return nil, fmt.Errorf("cannot open the store: %w", err)
	}
	if err := s.loadFolders(); err != nil {
		return nil, errors.Join(fmt.Errorf("cannot read the store: %w", err), s.unlockDir())
	}
	s.running, s.stop = context.WithCancelCause(context.Background())
	s.volumes = volume.New(volume.Config{
		Place:        volume.Place{Store: string(s.dir), Cluster: config.ClusterID, Node: config.NodeID},
		Dial:         config.Node.DialStore,
		InUse:        config.Node.FoldersInUse,
		CanStart:     config.Node.CanStart,
		Freeze:       config.Node.Freeze,
		Free:         s.availableSpace,
		FreeInodes:   s.availableInodes,
		Changed:      s.announceVolumeChange,
		InBackground: s.config.InBackground,
		Log:          s.log,
		AllowTmpfs:   config.AllowTmpfs,
	})
	s.volumeHandler = s.volumes.Handler(func(r *http.Request) volume.Caller {
		caller, _ := callerOf(r) // ServeHTTP has checked it.
		return volume.Caller{Node: caller.ID, Worker: caller.Worker}
	})
	return s, nil
}

// Run fetches, copies and deletes what the plan asks for, until ctx ends. Then it ends all requests, waits for them and
// unlocks the store's folder. It must be called once.
func (s *Store) Run(ctx context.Context) error {
	s.tasks.Go(func() { s.volumes.Run(s.running) })
	s.tasks.Go(s.runFetcher)
	s.tasks.Go(s.runCollector)
	<-ctx.Done()
	s.mu.Lock()
	s.stop(errStopping)
	s.mu.Unlock()
	s.tasks.Wait()
	for _, f := range s.selectFolders(func(f *folderState) bool { return f.build != nil }) {
		s.closeBuild(f, f.build)
	}
	return s.unlockDir()
}

// unlockDir unlocks before it closes, because a process that is being forked shares the open file.
func (s *Store) unlockDir() error {
	return errors.Join(unix.Flock(int(s.lock.Fd()), unix.LOCK_UN), s.lock.Close())
}

// beginRequest adds a request to s.tasks, unless the store is stopping.
func (s *Store) beginRequest() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running.Err() != nil {
		return false
	}
	s.tasks.Add(1)
	return true
}

// runWithPriority calls work, and lowers its priority unless it is urgent.
func (s *Store) runWithPriority(urgent bool, work func() error) (err error) {
	if urgent {
		return work()
	}
	s.config.InBackground(func() { err = work() })
	return err
}
