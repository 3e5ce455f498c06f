package systemdtest

import "testing"

// nginx of Debian, on one machine, in the foreground.
const nginx = `
name: web
children:
  - id: nginx
    run: [nginx, -g, "daemon off;"]
    probe: {http: "http://127.0.0.1/"}
    nodes: [HERE]
`

// TestNeedrestart: apt calls it after it has replaced programs or libraries.
func TestNeedrestart(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.withRedis()
		m.apply(nginx)
		main, redis, nginx := m.main(), c.child("data/redis"), c.child("web/nginx")
		m.do(`install -m 755 deploy/needrestart/selfware-node.service /etc/needrestart/restart.d/
			install -m 644 deploy/needrestart/selfware.conf /etc/needrestart/conf.d/
			cp -p /usr/sbin/nginx /tmp/nginx && mv /tmp/nginx /usr/sbin/nginx
			needrestart -r a`)
		if now := c.child("data/redis"); m.main() != main || now.PID != redis.PID {
			c.t.Errorf("the main process was %s and is %s; redis was %+v and is %+v", main, m.main(), redis, now)
		}
		if now := c.child("web/nginx"); now.PID == nginx.PID || now.Node != m.name {
			c.t.Errorf("nginx runs the old program: %+v", now)
		}
	})
}

// TestLogrotate: Debian's settings for nginx have it open its logs anew.
func TestLogrotate(t *testing.T) {
	m := newCluster(t).machines[0]
	m.apply(nginx)
	m.do("logrotate -f /etc/logrotate.d/nginx")
	m.until("the new log is used", "curl -s 127.0.0.1 && test -s /var/log/nginx/access.log")
}

// TestWrapperNotifies: a shell script says when its program is ready, and how it is.
func TestWrapperNotifies(t *testing.T) {
	m := newCluster(t).machines[0]
	m.apply(`
name: wrapped
children:
  - id: job
    run: [sh, -c, "systemd-notify --ready --status='in good order'; exec sleep 1d"]
    probe: {notify: true}
    nodes: [HERE]
`)
	m.until("its status is there", "selfware-node status | grep 'in good order'")
}

// TestProgramThatWasAService: what docs/guides/tree-files.md says about Debian's redis, whose service made its
// folder in /run, is enough, also after a reboot.
func TestProgramThatWasAService(t *testing.T) {
	m := newCluster(t).machines[0]
	m.do(`systemctl enable --now redis-server && systemctl disable --now redis-server
		echo 'd /run/redis 0755 redis redis' >/etc/tmpfiles.d/redis.conf && systemd-tmpfiles --create`)
	docker(t, "restart", m.name)
	m.until("the node is back", "selfware-node status")
	m.apply(`
name: was-a-service
children:
  - id: redis
    run: redis-server /etc/redis/redis.conf --daemonize no --unixsocket /run/redis/redis.sock
    user: redis
    probe: {tcp: "127.0.0.1:6379"}
    nodes: [HERE]
`)
	m.do("redis-cli -s /run/redis/redis.sock ping")
}
