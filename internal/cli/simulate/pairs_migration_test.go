package simulate

import (
	"fmt"
	"strconv"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file has the part of the application of TestPairs that starts in order: a connection pool, a migration and a site.

const (
	poolPath      = "shop/desk/pool"
	migrationPath = "shop/desk/migrate"
	deskPath      = "shop/desk/site"
)

// deskChildren returns the supervisor with the migration, as an item of a list of children. Its order comes from
// starts_after in some applications, and from its strategy in the others.
func (a application) deskChildren(r release) string {
	if !a.migrates {
		return ""
	}
	if a.replicas%2 == 1 {
		return fmt.Sprintf(`  - id: desk
    supervisor: {}
    children:
      - {id: site, run: [desk/site, v0], ports: {http: 8090}, starts_after: [migrate]}
      - {id: migrate, run: [desk/migrate, %s], restart_type: transient, starts_after: [pool]}
      - {id: pool, run: [desk/pool, %s]}
`, r.migration, r.db)
	}
	return fmt.Sprintf(`  - id: desk
    supervisor: {strategy: rest_for_one}
    children:
      - {id: pool, run: [desk/pool, %s]}
      - {id: migrate, run: [desk/migrate, %s], restart_type: transient, readiness: {exec: ["false"]}}
      - {id: site, run: [desk/site, v0], ports: {http: 8090}}
`, r.db, r.migration)
}

// runMigration brings the schema to the version of the program, even if the program then fails or hangs. The migration
// refuses a newer schema, which would keep the site from starting, so P24 forbids to run it then.
func (s *scene) runMigration(p *program) {
	if !s.reachesMajority(p.host) {
		s.whileRunning(p, time.Second, func() { s.runMigration(p) })
		return
	}
	version, _ := strconv.Atoi(p.version.name[1:])
	if version < s.schema {
		if p.cutOffAt == 0 {
			s.failf("P24: the migration %s was started, and refuses the schema of v%d", p.version.name, s.schema)
		}
		s.exit(p)
		return
	}
	s.schema = version
	switch p.flawOf() {
	case "":
		p.host.endProcess(p.process, -1)
		p.host.reportEvent(tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventExited, Reason: tree.ExitNormal})
	case hangs, neverReady:
		p.killDelay = hungStopTime
	default:
		s.exit(p)
	}
}
