package api_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// routesWithoutEvent has the routes that are no GET and add no event of their own, with the reason.
var routesWithoutEvent = map[string]string{
	"search-backups plan plan-trees plan-upload plan-room dry-run read-blocks test-notify connect": "they change nothing",
	"begin-upload upload-blocks finish-upload stage-files":                                         "they have no effect until an apply",
	"login enroll": "the caller has no name yet",
}

// routesTestedElsewhere has the routes whose events need more than a world, with the test that checks their caller.
var routesTestedElsewhere = map[string]string{
	"leave restore-snapshot restore-with-secrets finish-upgrade": "cluster.TestRecordsNameTheCaller, for cluster.WithCaller",
	"prune make-room":                      "TestDroppedRevisionsNameTheCaller",
	"import-volume exec":                   "TestAdviceForTheTokenOfAProject in internal/cli",
	"rotate lock remove-lock set-recovery": "TestNobodyChangesKeysUnderAnotherName",
}

// auditWorld sends requests as the holder of a token.
type auditWorld struct {
	*world
	api.Keys
	send    func(method, path, body string) (int, string)
	routes  map[string]string // the method and the path of each operation that is no GET
	checked []string
}

func newAuditWorld(t *testing.T) *auditWorld {
	a := &auditWorld{routes: make(map[string]string)}
	a.world = newWorld(t, 3, func(c *setup) {
		c.Keys, c.SetSecrets = a, a.setSecrets
		c.SetSecret = func(ctx context.Context, cmd fsm.Command, name string, value []byte) (fsm.Result, error) {
			return a.setSecrets(ctx, cmd, map[string][]byte{name: value})
		}
		c.Reload = func(context.Context, string) (string, error) { return "done", nil }
		c.MirrorReport = func(_ string, id uint64) (steps.Report, bool) {
			return steps.Report{ID: id, Disk: steps.UpToDate}, true
		}
		c.RepairMirror = func(context.Context, string) (string, error) { return "clean", nil }
	})
	a.createKeys()
	a.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}})
	ask, token := a.nodes[1].tls(t), a.grant(access.Grant{Name: "janitor", Role: access.Admin})
	a.send = func(method, path, body string) (int, string) { return ask(method, path, body, token) }
	var doc document
	if err := json.Unmarshal([]byte(read(t, get(t, "GET", "http://"+a.nodes[0].addr+"/openapi.json", ""))), &doc); err != nil {
		t.Fatal(err)
	}
	for path, operations := range doc.Paths {
		for method, op := range operations {
			if method != "get" {
				a.routes[op.OperationID] = strings.ToUpper(method) + " " + path
			}
		}
	}
	return a
}

func (a *auditWorld) Unlock(context.Context, string) error { return nil }

func (a *auditWorld) setSecrets(ctx context.Context, cmd fsm.Command, values map[string][]byte) (fsm.Result, error) {
	cmd.Type = fsm.TypeSecret
	for name, value := range values {
		cmd.Secrets = append(cmd.Secrets, fsm.SecretChange{Name: name, Key: 1, Data: value})
	}
	return a.leads().Submit(ctx, cmd)
}

// eventsAfter returns the sentences of the events that follow a log index.
func (w *world) eventsAfter(index uint64) (sentences string) {
	w.nodes[0].machine.View(func(v fsm.View) {
		for _, r := range v.StoredRecords() {
			if r.Index > index {
				sentences += r.InWords().Sentence + "\n"
			}
		}
	})
	return sentences
}

// check calls an operation, and requires that a new event names the caller. target is the value of the parameter in the
// path, and may end with a query.
func (a *auditWorld) check(operation, target, body string) {
	a.t.Helper()
	a.checked = append(a.checked, operation)
	method, path, _ := strings.Cut(a.routes[operation], " ")
	value, query, _ := strings.Cut(target, "?")
	if start := strings.Index(path, "{"); start >= 0 {
		path = path[:start] + url.PathEscape(value) + path[strings.Index(path, "}")+1:]
	}
	before := a.lastIndex()
	if code, answer := a.send(method, path+"?"+query, body); code != 200 {
		a.t.Errorf("%s: %d %s", operation, code, answer)
	} else if events := a.eventsAfter(before); !strings.Contains(events, "janitor") {
		a.t.Errorf("no event of %s names the caller:\n%s", operation, events)
	}
}

func TestEveryChangeNamesItsCaller(t *testing.T) {
	var checked []string
	var routes map[string]string
	for name, change := range map[string]func(*auditWorld){
		"children": changeChildren, "trees": changeTrees, "cluster": changeCluster, "backups": changeBackups, "mirrors": changeMirrors,
		"trust": changeTrust,
	} {
		t.Run(name, func(t *testing.T) {
			a := newAuditWorld(t)
			change(a)
			checked, routes = append(checked, a.checked...), a.routes
		})
	}
	for _, table := range []map[string]string{routesWithoutEvent, routesTestedElsewhere} {
		for operations := range table {
			checked = append(checked, strings.Fields(operations)...)
		}
	}
	for operation, route := range routes {
		if !slices.Contains(checked, operation) {
			t.Errorf("nothing checks that the events of %s (%s) name its caller", operation, route)
		}
	}
	for _, operation := range checked {
		if routes[operation] == "" {
			t.Errorf("there is no operation %s", operation)
		}
	}
}

func changeChildren(a *auditWorld) {
	const file = `name: shop
children:
  - {id: a, run: a, reload: SIGHUP}
  - {id: b, run: b}
  - {id: c, run: c}
  - {id: d, run: d}
  - {id: pool, run: e, replicas: 1}
  - {id: job, run: f, schedule: manual}
  - {id: named, pool: {named: true, template: {run: g}}}
`
	a.check("apply", "shop", file)
	for i, id := range []string{"a", "b", "c", "d"} {
		a.start("shop/"+id, a.nodes[2], 40+i)
	}
	a.check("reload", "", `{"path":"shop/a"}`)
	a.check("rebalance", "", `{"path":"shop/b","all":true}`)
	a.check("move", "", `{"path":"shop/c","to":"n1"}`)
	for _, verb := range []string{"pause", "resume", "reset", "restart", "stop", "start"} {
		a.check(verb, "", `{"path":"shop/d"}`)
	}
	a.check("scale", "", `{"path":"shop/pool","size":2}`)
	a.check("change-instances", "", `{"path":"shop/named","add":["acme"]}`)
	a.check("run-job", "", `{"path":"shop/job"}`)
}

func changeTrees(a *auditWorld) {
	const file = "name: shop\nupdate: {min_ready: 1h}\nchildren: [{id: a, run: %s, ports: {http: {at: 8080, url: 'https://shop.test'}}}]"
	a.check("apply", "shop", fmt.Sprintf(file, "v1"))
	a.start("shop/a", a.nodes[0], 41)
	a.check("renew-certificate", "shop.test", "")
	a.check("change-trees", "", string(must(json.Marshal(apitype.Changes{Apply: []string{fmt.Sprintf(file, "v2")}}))(a.t)))
	for _, verb := range []string{"pause", "resume", "revert"} {
		a.check("rollout-"+verb, "", `{"path":"shop"}`)
	}
	a.check("set-secret", "shop/a", "x")
	a.check("set-secrets", "", `{"values":{"shop/b":"YQ=="}}`)
	a.check("remove-secret", "shop/a", "")
	a.check("delete", "shop", "")
}

func changeCluster(a *auditWorld) {
	for _, operation := range []string{"drain", "undrain", "pause-node", "resume-node"} {
		a.check(operation, "n3", "{}")
	}
	a.must(fsm.Command{Type: fsm.TypeNodeLeft, Node: &fsm.NodeRef{ID: a.nodes[2].self.ID}})
	a.check("forget", "n3", "")
	a.check("grant", "ann", `{"role":"view"}`)
	a.check("ungrant", "ann", "")
	a.check("worker-token", "", "{}")
	a.check("unlock", "", `{"code":"x"}`)
	a.check("set-network", "", `{"range":"10.8.0.0/16"}`)
	a.check("set-network-firewall", "", `{"docker_user":false}`)
	a.check("set-url-settings", "", `{"email":"ann@shop.test"}`)
	a.check("set-notify", "", `{"url":"http://127.0.0.1:9/","format":"json"}`)
	a.check("remove-notify", "", "")
	a.check("set-heartbeat", "", `{"url":"http://127.0.0.1:9/"}`)
	a.check("remove-heartbeat", "", "")
	a.check("transfer", "", `{"to":"n2"}`)
}

func changeBackups(a *auditWorld) {
	const path = "t/db/backup"
	a.addVolume("t/data", "n1")
	a.check("apply", "t", "name: t\nchildren: [{id: db, run: x, volumes: [data], backup: {schedule: manual}}]")
	a.check("run-job", "", `{"path":"`+path+`"}`)
	a.check("cancel-backup", "?path="+path, "")
	a.check("run-job", "", `{"path":"`+path+`"}`)
	for _, op := range []fsm.BackupOp{fsm.BackupBegin, fsm.BackupCopied} {
		change := fsm.BackupChange{Op: op, Path: path, Node: a.nodes[1].self.ID, Copy: &fsm.BackupCopy{At: 1}}
		a.nodes[0].machine.View(func(v fsm.View) { change.Step = v.BackupJob(path).Run.Step })
		a.must(fsm.Command{Type: fsm.TypeBackup, Backup: &change})
	}
	var backup string
	var restore uint64
	a.nodes[0].machine.View(func(v fsm.View) { backup = v.BackupCopies()[0].Name() })
	a.check("restore-backup", backup, "")
	a.nodes[0].machine.View(func(v fsm.View) { restore = v.Restores()[0].Number })
	a.check("cancel-restore", fmt.Sprint(restore, "?volume=t/data"), "")
	a.check("remove-backup", backup, "")

	a.start("t/db", a.nodes[0], 41)
	a.check("move", "", `{"path":"t/db","to":"n2"}`)
	a.check("move", "", `{"path":"t/db","to":"n1"}`) // this cancels the move

	a.addVolume("t/spare", "n1")
	a.changeVolume(fsm.VolumeChange{Op: fsm.VolumeAccept, Volumes: []string{"t/spare"}}) // in place of the report of a store
	a.check("accept-volume", "t/spare", "")
	a.check("remove-volume", "t/spare", "")
}

func changeMirrors(a *auditWorld) {
	for _, n := range a.nodes {
		a.must(fsm.Command{Type: fsm.TypeMirror, Mirror: &record.Change{Op: record.Register, Node: n.self.ID, Host: &record.Host{Node: n.self.ID, Key: "k"}}})
	}
	a.addVolume("t/data", "n1")
	a.check("apply", "t", treeWithMirror(", mirror: 2GiB"))
	a.changeMirror(record.Convert, 0, "")
	a.changeMirror(record.Converted, 0, "")
	a.changeMirror(record.Assign, 1, "")
	a.changeMirror(record.Add, 0, "")
	a.must(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "stop", Path: "t"}})
	_, err := a.nodes[1].client(a.t).RepairVolume(a.t.Context(), "t/data") // no node of these tests has room to save the image
	a.check("repair-volume", "t/data?confirm="+wantRisks(a.t, err, "repair_without_copy")[0].ID, "")
	a.must(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: a.nodes[0].self.ID, Boot: a.nodes[0].self.Boot}})
	a.check("promote-volume", "t/data?node=n2&lose_writes=true", "")
}

func TestDroppedRevisionsNameTheCaller(t *testing.T) {
	w := newRoomWorld(t)
	w.stores["NODE1ID"].emptyDisk.Store(diskForBuilds(4))
	w.rebuild("build")
	w.mustApply(shippedShop)
	must(upload.Remote{Client: w.client(), Tree: "shop"}.Prune(t.Context()))(t)
	const event = "tree shop no longer keeps revision %d, to make room for new files (by tester)\n"
	wantWords(t, w.eventsAfter(0), fmt.Sprintf(event, 1), fmt.Sprintf(event, 2))
}
