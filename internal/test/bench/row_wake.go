package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/wire/layout"
)

const (
	// In each of wakeRounds rounds, rows (q3) and (q4) wake wakeCustomers customers, one after the other.
	wakeCustomers, wakeRounds = 6, 5
	// In each of crowdRounds rounds, row (q3) then wakes crowdCustomers customers at once.
	crowdCustomers, crowdRounds = 200, 3
	// Row (q5) sends racingRequests requests to racingCustomers customers. The pause between two requests to a customer differs
	// from its idle time by up to racingSpread.
	racingRequests, racingCustomers = 3000, 50
	racingSpread                    = 30 * time.Millisecond

	roleRecorder = "recorder"
)

var wakeGoal = goal{
	stat: byMedian, maxRatio: nearFloor,
	cause: "A wake passes through the relay, the agent and the keeper, which check the volume, close the port and poll for the listener.",
}

// rowWake is row (q3): requests to sleeping programs, beside the start of these programs.
func (l *lab) rowWake(ctx context.Context) error {
	busybox := l.findInstalledProgram("busybox", "busybox-static")
	if busybox == "" {
		return nil
	}
	return l.withCustomerService(ctx, clusterSize, func(s *customerService) error {
		if err := s.applyPool(ctx, crowdCustomers, s.httpdKey(busybox, "127.0.0.1:$(PORT)")+", volumes: [data]"); err != nil {
			return err
		}
		wakes, starts, err := l.timeWakes(ctx, s, func() (float64, error) { return s.timeBareStarts(ctx, busybox, 1) })
		if err != nil {
			return err
		}
		l.addResult(Result{
			Row: "q3", What: "request to a sleeping program → its page", Unit: "ms", Ours: summarize(wakes),
			Floor: bareStartFloor, Bare: summarize(starts), goal: wakeGoal,
		})
		return l.measureCrowdWakes(ctx, s, busybox)
	})
}

// measureCrowdWakes signs up more customers. It then wakes all of them at once, in turns with starting as many programs directly.
func (l *lab) measureCrowdWakes(ctx context.Context, s *customerService, busybox string) error {
	customers := l.scaleSize(crowdCustomers, 2*wakeCustomers)
	if err := l.fillPool(ctx, s, wakeCustomers, customers); err != nil {
		return err
	}
	var wakes, starts []float64
	for range crowdRounds {
		woken, err := s.timeCrowdWake(ctx, customers)
		if err := cmp.Or(err, s.waitUntilAsleep(ctx, 0), sleepOrCancel(ctx, cleanupPause)); err != nil {
			return err
		}
		started, err := s.timeBareStarts(ctx, busybox, customers)
		if err := cmp.Or(err, sleepOrCancel(ctx, cleanupPause)); err != nil {
			return err
		}
		wakes, starts = append(wakes, woken), append(starts, started)
	}
	l.addResult(Result{
		Row: "q3", What: fmt.Sprintf("%d wakes at once → the last page", customers), Unit: "ms", Ours: summarize(wakes),
		Floor: bareStartFloor, Bare: summarize(starts), goal: wakeGoal,
	})
	return nil
}

// timeCrowdWake requests the pages of all customers at once, and returns the milliseconds until the last page. The floor has
// no TLS, so the visitors have made their handshakes before.
func (s *customerService) timeCrowdWake(ctx context.Context, customers int) (float64, error) {
	addr, visitors := s.nodes[0].siteAddr(), make([]*siteClient, customers)
	for i := range visitors {
		visitors[i] = newVisitor()
		defer visitors[i].CloseIdleConnections()
		if err := visitors[i].requestPageOf(ctx, http.MethodGet, addr, hostOfCustomer(customerName(0)), ""); err != nil {
			return 0, err
		}
	}
	if err := cmp.Or(s.waitUntilAsleep(ctx, 0), sleepOrCancel(ctx, customerIdle/2)); err != nil {
		return 0, err
	}
	took, err := timeConcurrently(customers, func(i int) error {
		return visitors[i].requestPageOf(ctx, http.MethodGet, addr, hostOfCustomer(customerName(i)), "")
	})
	return toMillis(took), err
}

// rowContainerWake is row (q4): the same for a container, beside the container runtime alone.
func (l *lab) rowContainerWake(ctx context.Context) error {
	busybox := l.findInstalledProgram("busybox", "busybox-static")
	if busybox == "" {
		return nil
	}
	return l.withCustomerService(ctx, clusterSize, func(s *customerService) error {
		b := newBuild(filepath.Join(s.dir, "image"))
		err := cmp.Or(os.Chmod(l.dir, 0o711), os.Chmod(s.dir, 0o711), os.Chown(l.childStarts.path(), layout.FirstID, -1),
			l.makeImage(b), b.addProgram(busybox, busybox), os.CopyFS(filepath.Join(b.dir, s.pages), os.DirFS(s.pages)), b.writeArchive())
		if err != nil {
			return err
		}
		keys := fmt.Sprintf("image: 'docker-archive:%s', %s, volumes: {data: /data}", b.archive, s.httpdKey(busybox, "8080"))
		s.portKey = "listen: 8080"
		if err := s.applyPool(ctx, wakeCustomers, keys); err != nil {
			return err
		}
		bare, err := l.newBareRuntime(s.realCluster, b)
		if err != nil {
			return err
		}
		wakes, starts, err := l.timeWakes(ctx, s, func() (float64, error) {
			bare.killChild()
			return bare.timeRestart(ctx)
		})
		if err := errors.Join(err, bare.close(), s.waitUntilAsleep(ctx, 0)); err != nil {
			return err
		}
		l.addResult(Result{
			Row: "q4", What: "request to a sleeping container → its page", Unit: "ms", Ours: summarize(wakes),
			Floor: filepath.Base(bare.program) + " run --detach of a prepared bundle → main()", Bare: summarize(starts), goal: goal{stat: byMedian, maxRatio: nearFloor},
		})
		return nil
	})
}

// timeWakes signs the customers up. It then lets the request to each sleeping customer and timeFloor take turns.
func (l *lab) timeWakes(ctx context.Context, s *customerService, timeFloor func() (float64, error)) (wakes, floor []float64, err error) {
	for number := range wakeCustomers {
		if err := s.signUp(ctx, number, number+1); err != nil {
			return nil, nil, err
		}
	}
	for range l.scaleSize(wakeRounds, 1) {
		if err := cmp.Or(s.waitUntilAsleep(ctx, 0), sleepOrCancel(ctx, customerIdle/2)); err != nil {
			return nil, nil, err
		}
		for number := range wakeCustomers {
			began := monotonicNow()
			if err := s.visit(ctx, number); err != nil {
				return nil, nil, err
			}
			wakes = append(wakes, toMillis(monotonicNow()-began))
			if err := sleepOrCancel(ctx, imageRestartPause); err != nil {
				return nil, nil, err
			}
			took, err := timeFloor()
			if err != nil {
				return nil, nil, err
			}
			floor = append(floor, took)
		}
	}
	return wakes, floor, nil
}

const bareStartFloor = "fork of the same programs → their first bytes"

// timeBareStarts starts busybox httpd count times, and returns the milliseconds until each has sent the first byte of its page.
func (s *customerService) timeBareStarts(ctx context.Context, busybox string, count int) (float64, error) {
	addrOf := func(i int) string { return fmt.Sprint(s.spareIP(), ":", sitePort+i) }
	began := monotonicNow()
	for i := range count {
		server, err := startProcess("", s.httpdArgv(busybox, addrOf(i))...)
		if err != nil {
			return 0, err
		}
		defer server.kill()
	}
	_, err := timeConcurrently(count, func(i int) error { return waitForFirstByte(ctx, addrOf(i)) })
	return toMillis(monotonicNow() - began), err
}

// waitForFirstByte connects to a web server as soon as it listens, and waits for the first byte of its page.
func waitForFirstByte(ctx context.Context, addr string) error {
	began := monotonicNow()
	conn, err := net.Dial("tcp", addr)
	for err != nil && monotonicNow()-began < readyTimeout && sleepOrCancel(ctx, 100*time.Microsecond) == nil {
		conn, err = net.Dial("tcp", addr)
	}
	if err != nil {
		return err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(readyTimeout))    // it fails only on a closed connection
	_, _ = io.WriteString(conn, "GET / HTTP/1.0\r\n\r\n") // the read fails too
	_, err = conn.Read(make([]byte, 1))
	return err
}

// recorderConfig configures runRecorder.
type recorderConfig struct{ Addr, File string }

// runRecorder appends a line to a file when it starts, and the query of each POST before it answers. It exits at once when it
// gets a signal.
func runRecorder(cfg recorderConfig) error {
	signal.Reset(syscall.SIGTERM) // the command has installed a handler
	file, err := os.OpenFile(cfg.File, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err := fmt.Fprintln(file, recorderStarted); err != nil {
		return err
	}
	return http.ListenAndServe(cfg.Addr, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			_, _ = fmt.Fprintln(file, r.URL.RawQuery) // the request then counts as lost
		}
		_, _ = io.WriteString(w, strings.Repeat("x", pageBytes)) // the client notices a failure
	}))
}

// recorderStarted is the line that runRecorder writes when it starts.
const recorderStarted = "started"

// rowRace is row (q5): requests that arrive just when their program is stopped for being idle.
func (l *lab) rowRace(ctx context.Context) error {
	return l.withCustomerService(ctx, clusterSize, func(s *customerService) error {
		file, each := filepath.Join(s.pages, "requests"), l.scaleSize(racingRequests/racingCustomers, 2)
		keys := fmt.Sprintf(`run: [%q, %s, %s, '{"Addr": "127.0.0.1:$(PORT)", "File": %q}']`, s.self, PartCommand, roleRecorder, file)
		if err := s.applyPool(ctx, racingCustomers, keys); err != nil {
			return err
		}
		for number := range racingCustomers {
			if err := s.signUp(ctx, number, number+1); err != nil {
				return err
			}
		}
		failed := make([]bool, racingCustomers*each)
		_, err := timeConcurrently(racingCustomers, func(number int) error { return l.sendRacingRequests(ctx, s, number, failed[number*each:][:each]) })
		if err != nil {
			return err
		}
		recorded, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		return l.reportRace(string(recorded), failed)
	})
}

// sendRacingRequests sends a customer one POST for each element of failed, through the nodes in turn.
func (l *lab) sendRacingRequests(ctx context.Context, s *customerService, number int, failed []bool) error {
	// A shared client would open spare connections, and could send a POST on one just as the relay closes it for having no request.
	visitor := newVisitor()
	defer visitor.CloseIdleConnections()
	random := rand.New(rand.NewPCG(1, uint64(number)))
	pause := time.Duration(random.Int64N(int64(customerIdle))) // so the customers do not wake together
	for i := range failed {
		if err := sleepOrCancel(ctx, pause); err != nil {
			return err
		}
		addr, id := s.nodes[i%len(s.nodes)].siteAddr(), strconv.Itoa(number*len(failed)+i)
		if err := visitor.requestPageOf(ctx, http.MethodPost, addr, hostOfCustomer(customerName(number)), id); err != nil {
			failed[i] = true
			l.logProgress("the request %s has failed: %v", id, err)
		}
		pause = customerIdle - racingSpread + time.Duration(random.Int64N(int64(2*racingSpread)))
	}
	return nil
}

// reportRace compares the file of the recorders with the requests that were sent. It fails if too few requests came after a
// stop, because the row then shows nothing.
func (l *lab) reportRace(recorded string, failed []bool) error {
	seen := make(map[string]int)
	for line := range strings.FieldsSeq(recorded) {
		seen[line]++
	}
	wrong := 0
	for id, hasFailed := range failed {
		if hasFailed || seen[strconv.Itoa(id)] != 1 {
			wrong++
		}
	}
	l.reportMustBeZero("q5", fmt.Sprintf("%d POSTs timed around the stop: failed, lost or sent twice", len(failed)), float64(wrong))
	if wakes := seen[recorderStarted] - racingCustomers; wakes < len(failed)/10 {
		return fmt.Errorf("only %d of %d requests have woken a program", wakes, len(failed))
	}
	return nil
}
