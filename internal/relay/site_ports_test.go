package relay_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// The statuses with which the ports of startShop answer, and the status of a request which no gate accepts.
const (
	fromHTTP = 200
	fromApp  = 202
	refused  = http.StatusServiceUnavailable
)

var (
	httpPort    = tree.Port{Name: "http", At: 8000}
	appPort     = tree.Port{Name: "app", At: 9000}
	otherPort   = tree.Port{Name: "other", At: 7000}
	shopProgram = &tree.Program{Ports: []tree.Port{httpPort, appPort}}

	shopURL, adminURL = []string{"http://shop.test"}, []string{"http://admin.test"}
	office            = []string{"10.0.0.0/24"} // has the client of node.request
)

// startShop starts a run of shopProgram whose revision has these sites.
func (n *node) startShop(sites ...tree.Site) *program {
	p := &program{Path: child, Epoch: 1, node: n, host: n.machine.Loopback.Host(tree.Localhost)}
	_, listens, memo, err := n.Open(p.Ref, shopProgram, fence.Token{})
	n.w.must(err)
	n.w.Cleanup(p.host.Crash)
	n.SetSites(p.Ref, shopProgram, sites)
	for i, status := range []int{fromHTTP, fromApp} {
		p.port, p.memo = listens[i].Number, memo
		p.serveHTTP(answerAfter(0, status))
	}
	return p
}

// declarePort makes port the only address, and routes it to p.
func (w *world) declarePort(port tree.Port, p *program) {
	a := link.Address{Path: child, Port: port, Wanted: true, HasURL: true}
	route := []link.Backend{{Path: p.Path, Node: p.node.ip, Gate: p.node.Tell(true).Gate}}
	w.tell(link.PortsDown{Addresses: &link.Addresses{Sum: fmt.Sprint(a), List: []link.Address{a}}, Routes: map[string][]link.Backend{a.ID(): route}})
}

// declareURL gives http://shop.test to a port, with the settings in route.
func (w *world) declareURL(port tree.Port, route site.Route) {
	route.Host, route.Address = "shop.test", child+":"+port.Name
	w.tell(link.PortsDown{Sites: &site.Table{Routes: []site.Route{route}, Settings: site.Settings{HTTPPort: sitePort, HTTPSPort: 8443}, Listens: true}})
}

// deployShop gives http://shop.test to a port of a new revision, while p still runs.
func (w *world) deployShop(port tree.Port, route site.Route, p *program) {
	w.declarePort(port, p)
	w.declareURL(port, route)
}

func TestURLLeadsToItsPortInTheRevisionOfTheRun(t *testing.T) {
	public, private := tree.Site{Port: "http", URLs: shopURL}, tree.Site{Port: "http", URLs: shopURL, Allow: office}
	var longList []string
	for i := range site.MaxListed - 1 {
		longList = append(longList, fmt.Sprintf("2001:db8:1111:2222:3333:4444:5555:%x/128", i))
	}
	for name, c := range map[string]struct {
		before []tree.Site
		port   tree.Port
		route  site.Route
		want   int
	}{
		"another name and number":         {[]tree.Site{public}, otherPort, site.Route{}, fromHTTP},
		"another scheme too":              {[]tree.Site{{Port: "http", URLs: []string{"https://shop.test"}}}, otherPort, site.Route{}, fromHTTP},
		"the port of an admin site":       {[]tree.Site{public, {Port: "app", URLs: adminURL, Allow: office}}, appPort, site.Route{}, fromHTTP},
		"a port that had no URL":          {[]tree.Site{public}, appPort, site.Route{}, fromHTTP},
		"the same allow":                  {[]tree.Site{private}, otherPort, site.Route{Allow: office}, fromHTTP},
		"allow is added":                  {[]tree.Site{public}, otherPort, site.Route{Allow: append(longList, office...)}, fromHTTP},
		"allow is removed":                {[]tree.Site{private}, otherPort, site.Route{}, refused},
		"allow is widened":                {[]tree.Site{private}, otherPort, site.Route{Allow: []string{"10.0.0.0/8"}}, refused},
		"the password is removed":         {[]tree.Site{{Port: "http", URLs: shopURL, BasicAuth: "shop/users"}}, otherPort, site.Route{}, refused},
		"strip_path is removed":           {[]tree.Site{{Port: "http", URLs: shopURL, StripPath: true}}, otherPort, site.Route{}, refused},
		"http2 is added":                  {[]tree.Site{public}, otherPort, site.Route{HTTP2: true}, refused},
		"the same port without allow":     {[]tree.Site{private}, httpPort, site.Route{}, fromHTTP},
		"a new URL of a public port":      {[]tree.Site{{Port: "app", URLs: adminURL}}, appPort, site.Route{}, fromApp},
		"a new URL of an admin port":      {[]tree.Site{{Port: "app", URLs: adminURL, Allow: office}}, appPort, site.Route{}, refused},
		"a new URL of an internal port":   {[]tree.Site{{Port: "http", URLs: adminURL}}, appPort, site.Route{}, refused},
		"the first URL, or an old leader": {nil, appPort, site.Route{}, fromApp},
	} {
		t.Run(name, func(t *testing.T) {
			nearAndFar(t, func(w *world, entry *node) {
				w.deployShop(c.port, c.route, w.b.startShop(c.before...))
				if got := entry.request("GET"); got != c.want {
					w.Errorf("P31: the status is %d, want %d", got, c.want)
				}
				usage, err := entry.Ask(w.Context(), relay.Request{Check: child + ":" + c.port.Name})
				w.must(err)
				if serves := usage[child+":"+c.port.Name].Serves; serves != (c.want != refused) {
					w.Errorf("load balancers learn that the site is served: %v", serves)
				}
			})
		})
	}
}

// TestURLMovesBetweenPortsOfOneRun: the proxy must not go on using its connection to the previous port.
func TestURLMovesBetweenPortsOfOneRun(t *testing.T) {
	nearAndFar(t, func(w *world, entry *node) {
		p := w.b.startShop(tree.Site{Port: "http", URLs: shopURL})
		w.deployShop(appPort, site.Route{}, p)
		w.expectStatus(entry.request("GET"), fromHTTP)
		w.b.SetSites(p.Ref, shopProgram, []tree.Site{{Port: "app", URLs: shopURL}})
		pass(10 * time.Millisecond)
		w.expectStatus(entry.request("GET"), fromApp)
	})
}

func TestRunKeepsItsSites(t *testing.T) {
	nearAndFar(t, func(w *world, entry *node) {
		p := w.b.startShop(tree.Site{Port: "http", URLs: shopURL})
		w.deployShop(appPort, site.Route{}, p)
		w.b.SetSites(p.Ref, &tree.Program{Ports: []tree.Port{appPort}}, []tree.Site{{Port: "app", URLs: shopURL}}) // of the next run
		pass(10 * time.Millisecond)
		w.expectStatus(entry.request("GET"), fromHTTP)
		w.b.end()
		w.b.startAgent(p.memo)
		pass(5 * time.Second)
		w.expectStatus(entry.request("GET"), fromHTTP)
	})
}

// TestRequestOutlivesTheAddressOfItsRoute covers a request that is held when its address is replaced, and a request that arrives
// between the new addresses and the new routes.
func TestRequestOutlivesTheAddressOfItsRoute(t *testing.T) {
	for want, next := range map[int]site.Route{fromHTTP: {}, refused: {Allow: office}} {
		nearAndFar(t, func(w *world, entry *node) {
			p := w.b.startShop(tree.Site{Port: "http", URLs: shopURL})
			w.deployShop(httpPort, site.Route{}, p)
			w.tell(link.PortsDown{Routes: map[string][]link.Backend{child + ":http": nil}})
			statuses := make(chan int)
			send := func() {
				go func() { statuses <- entry.request("POST") }()
				pass(100 * time.Millisecond)
			}
			send()
			w.declarePort(otherPort, p)
			send()
			w.declareURL(otherPort, next)
			w.expectStatus(<-statuses, want)
			w.expectStatus(<-statuses, want)
		})
	}
}
