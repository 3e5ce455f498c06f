package deploytest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/test/lab"
)

// pauseLimit is far above the time of a restart or a move, which is about a second on an idle machine.
const pauseLimit = 45 * time.Second

// The published ports of production and staging, in a project without a URL.
const sitePort, stagingPort = "8080", "8081"

// expectation is what visitors can expect during a step.
type expectation int

const (
	mayBeDown expectation = iota // a node or a version is not healthy
	mayPause                     // a service that stops first restarts, moves or is restored
	steady
)

// page is an answer of the site.
type page struct {
	Process, Version, Setting, Secret string
	Files                             files // in the folder of the uploads
	Database                          struct {
		Orders []string
		Files  files
	}
}

// visitors use the site throughout a history, and judge its pauses, its uploads and its orders.
type visitors struct {
	judge           *judge
	uploads, orders ledger

	mu         sync.Mutex
	ip         string   // of the node that they connect to
	port       string   // of the site, if it has no URL
	hosts      []string // the names of the site; two during a change of its URL
	expected   expectation
	since      time.Time // when expected was set
	lastServed time.Time // when the last page arrived
}

// keepVisiting requests a page each second, and uploads and orders now and then, until the history ends.
func (v *visitors) keepVisiting() {
	for visit := 0; ; visit++ {
		select {
		case <-v.judge.ctx.Done():
			return
		case <-time.After(time.Second):
		}
		if _, err := v.visitSite(); err == nil && visit%5 == 0 {
			v.uploadFile()
			v.placeOrder()
		}
	}
}

// visitSite requests a page, and judges the answer.
func (v *visitors) visitSite() (p page, err error) {
	began, uploads, orders := time.Now(), v.uploads.listConfirmed(), v.orders.listConfirmed()
	body, err := v.askSite(http.MethodGet, "", "")
	if err == nil {
		err = json.Unmarshal(body, &p)
	}
	v.judgePause(began, err)
	if err == nil {
		v.judge.requireUploads(p, intersect(uploads, v.uploads.listConfirmed()))
		v.judge.requireOrders(p, intersect(orders, v.orders.listConfirmed()))
	}
	return p, err
}

func (v *visitors) judgePause(requested time.Time, err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	pause := min(time.Since(v.lastServed), time.Since(v.since)).Round(time.Millisecond)
	if err == nil {
		v.lastServed = time.Now()
	}
	if v.expected == mayBeDown || requested.Before(v.since) {
		return
	}
	v.judge.updateVerdict(func(all *verdict) { all.LongestPause = max(all.LongestPause, pause) })
	if v.expected == steady {
		v.judge.require(noPause, err == nil, fmt.Sprint("a request failed: ", err))
	} else {
		v.judge.require(shortPause, pause < pauseLimit, fmt.Sprintf("no page for %v; the last error: %v", pause, err))
	}
}

// uploadFile uploads a file whose content is its name. Every other upload goes into a subfolder.
func (v *visitors) uploadFile() {
	v.uploads.addEntry(func(number int) (string, error) {
		name := fmt.Sprint(number)
		if number%2 == 1 {
			name = "avatars/" + name
		}
		_, err := v.askSite(http.MethodPut, "files/"+name, name)
		return name, err
	})
}

func (v *visitors) placeOrder() {
	v.orders.addEntry(func(number int) (string, error) {
		_, err := v.askSite(http.MethodPut, fmt.Sprint("db/orders/", number), "")
		return fmt.Sprint(number), err
	})
}

var errUnknownHost = errors.New("the node does not know the host name")

// askSite tries each name of the site twice, because the URL may change between two requests.
func (v *visitors) askSite(method, path, content string) (body []byte, err error) {
	for try := range 4 {
		v.mu.Lock()
		host, port := v.hosts[try%len(v.hosts)], v.port
		v.mu.Unlock()
		if body, err = v.askHost(method, host, port, path, content); err != errUnknownHost {
			break
		}
	}
	return body, err
}

var browser = http.Client{Timeout: pauseLimit, Transport: &http.Transport{}}

// askHost sends a request to a published port, or to the URL with a host name if port is "".
func (v *visitors) askHost(method, host, port, path, content string) ([]byte, error) {
	v.mu.Lock()
	url := "http://" + net.JoinHostPort(v.ip, cmp.Or(port, "80")) + "/" + path
	v.mu.Unlock()
	req, err := http.NewRequestWithContext(v.judge.ctx, method, url, strings.NewReader(content))
	if err != nil {
		return nil, err
	}
	req.Host = host
	req.Close = port != "" // a published port chooses an instance for each connection
	resp, err := browser.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	switch resp.StatusCode {
	case http.StatusOK:
		return body, err
	case http.StatusNotFound, http.StatusMisdirectedRequest:
		return nil, errUnknownHost
	}
	return nil, fmt.Errorf("%s: %.200q", resp.Status, body)
}

func (v *visitors) useNode(ip string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.ip = ip
}

// nodeAPI returns the URL of the API of the node that the visitors connect to.
func (v *visitors) nodeAPI() string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return (&lab.Node{IP: v.ip}).API()
}

func (v *visitors) usePort(port string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.port = port
}

func (v *visitors) useHosts(hosts ...string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.hosts = hosts
}

func (v *visitors) expect(e expectation) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if e != v.expected {
		v.expected, v.since = e, time.Now()
	}
}

// tolerate lowers the expectation for the rest of the step.
func (v *visitors) tolerate(e expectation) { v.expect(min(e, v.expectation())) }

func (v *visitors) expectation() expectation {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.expected
}

func (v *visitors) wereServedAfter(t time.Time) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.lastServed.After(t)
}
