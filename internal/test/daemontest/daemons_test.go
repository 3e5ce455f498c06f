package daemontest

import (
	"fmt"
	"testing"
)

const units = "/lib/systemd/system/"

// Type=forking with a pid file, and commands to test, reload and stop.
func TestNginx(t *testing.T) {
	m := newMachine(t)
	m.empty("/etc/nginx/sites-enabled /var/log/nginx /var/lib/nginx")
	const site = "/etc/nginx/sites-enabled/test"
	m.write(site, "server { listen 80; return 200 first; }")
	m.start(units+"nginx.service", "nginx")
	m.expect("get 127.0.0.1", "first")
	m.write(site, "nonsense;")
	m.expect("! sw reload "+m.path, "nonsense")
	m.write(site, "server { listen 80; return 200 second; }")
	m.reload()
	m.expect("get 127.0.0.1", "second")
	m.Stop(m.Nodes[0]) // the unit has no Restart=, and comes back after a reboot all the same
	m.Start(m.Nodes[0])
	m.expect("get 127.0.0.1", "second")
	m.expect("sw why "+m.path, ": running")
	m.stop()
	m.sh("test ! -e /run/nginx.pid")
}

// Type=notify as another user, in a sandbox, with a RuntimeDirectory.
func TestRedis(t *testing.T) {
	m := newMachine(t)
	m.empty("/var/lib/redis /var/log/redis")
	m.start(units+"redis-server.service", "redis-server")
	m.expect("redis-cli set colour green", "OK")
	m.expect("stat -c %U /run/redis/redis-server.pid", "redis")
	m.expect("sw tree daemon", "Ready to accept connections")
	m.stop()
	m.startAgain()
	m.expect("redis-cli get colour", "green") // only a clean stop has saved it
	m.stop()
}

// A template, whose wrapper drops its privileges and leaves the server in a session of its own.
func TestPostgres(t *testing.T) {
	m := newMachine(t)
	m.empty("/etc/postgresql /var/lib/postgresql /var/log/postgresql")
	version := m.sh("ls /usr/lib/postgresql | sort -n | tail -n 1")
	m.sh("pg_createcluster --locale C " + version + " main")
	m.start(units+"postgresql@"+version+"-main.service", "postgresql-"+version+"-main")
	const psql = "runuser -u postgres -- psql -Atc "
	m.sh(psql + `"alter system set work_mem = '7MB'"`)
	m.reload()
	m.expect(psql+"'show work_mem'", "7MB")
	m.stop()
	m.expect("cat /var/log/postgresql/*.log", "database system is shut down")
}

// Variables in its commands, and a master that executes itself again at a reload.
func TestHAProxy(t *testing.T) {
	m := newMachine(t)
	m.private("/etc/haproxy")
	const config = "/etc/haproxy/haproxy.cfg"
	front := m.sh("cat "+config) + "\nfrontend test\n bind 127.0.0.1:8000\n http-request return content-type text/plain string "
	m.write(config, front+"first\n")
	m.start(units+"haproxy.service", "haproxy")
	m.expect("get 127.0.0.1:8000", "first")
	m.write(config, front+"second\n")
	m.reload()
	m.expect("get 127.0.0.1:8000", "second")
	m.stop()
	m.expectLog("All workers exited")
}

// Arguments from an EnvironmentFile, and a reload by signal.
func TestPrometheus(t *testing.T) {
	m := newMachine(t)
	m.empty("/var/lib/prometheus/metrics2 /etc/prometheus")
	m.private("/etc/default")
	m.write("/etc/default/prometheus", `ARGS="--web.listen-address=127.0.0.1:9099 --log.level=info"`)
	const config = "/etc/prometheus/prometheus.yml"
	m.write(config, "global: {scrape_interval: 21s}")
	m.start(units+"prometheus.service", "prometheus")
	m.expect("get 127.0.0.1:9099/api/v1/status/config", "21s")
	m.write(config, "global: {scrape_interval: 42s}")
	m.reload()
	m.expect("get 127.0.0.1:9099/api/v1/status/config", "42s")
	m.stop()
	m.expectLog("See you next time")
}

// Java, behind a shell script, after a command that needs root.
func TestTomcat(t *testing.T) {
	m := newMachine(t)
	m.private("/var/lib/tomcat10 /etc/tomcat10")
	m.empty("/var/log/tomcat10 /var/cache/tomcat10")
	m.start(units+"tomcat10.service", "tomcat10")
	m.expect("get 127.0.0.1:8080", "It works")
	m.expect("ps -C java -o user=", "tomcat")
	m.stop()
	m.expectLog("Destroying ProtocolHandler")
}

const wsgi = "def app(env, respond):\n    respond('200 OK', [])\n    return [b'%s']\n"

// Debian has no unit for gunicorn.
func TestGunicorn(t *testing.T) {
	m := newMachine(t)
	m.write("/srv/shop.py", fmt.Sprintf(wsgi, "first"))
	m.write("/srv/shop.service", `[Service]
Type=notify
User=www-data
RuntimeDirectory=shop
WorkingDirectory=/run/shop
ExecStart=/usr/bin/gunicorn --pythonpath /srv --workers 2 --bind unix:socket shop:app
ExecReload=/bin/kill -HUP $MAINPID
`)
	m.start("shop.service", "shop")
	const get = "get --unix-socket /run/shop/socket localhost"
	m.expect(get, "first")
	m.write("/srv/shop.py", fmt.Sprintf(wsgi, "second"))
	m.reload()
	m.expect(get, "second")
	m.stop()
	m.expectLog("Shutting down: Master")
}

const celeryTasks = `import celery, os, time
app = celery.Celery("tasks", broker="redis://127.0.0.1:6391")
@app.task
def work():
    open("/srv/began", "w").close()
    while not os.path.exists("/srv/go"):
        time.sleep(0.1)
    open("/srv/done", "w").close()
`

// Celery lets its subprocesses finish their tasks, unless they get the stop signal too.
func TestCelery(t *testing.T) {
	m := newMachine(t)
	m.write("/srv/tasks.py", celeryTasks)
	m.write("/srv/tree.yaml", `name: daemon
strategy: rest_for_one
children:
  - {id: broker, run: "redis-server --bind 127.0.0.1 --port 6391", dir: /srv, probe: {tcp: "127.0.0.1:6391"}}
  - {id: celery, run: /usr/bin/python3 -m celery -A tasks worker --concurrency 1, dir: /srv, env: {PYTHONUNBUFFERED: "1"}, grace: 2m, stop_signal_to: first}
`)
	m.path = "daemon/celery"
	m.sh("sw apply --wait --timeout 2m tree.yaml; /usr/bin/python3 -m celery -A tasks call tasks.work")
	m.expect("ls /srv", "began")
	m.sh("sw restart " + m.path)
	m.expectLog("Warm shutdown")
	m.sh("touch /srv/go")
	m.expect("ls /srv", "done")
	m.expect("sw why "+m.path, ": running")
}

// Node behind npm, from each of the formats in which it comes. It needs a moment to save.
func TestNode(t *testing.T) {
	for file, text := range map[string]string{
		"Procfile":         "web: npm start",
		"ecosystem.json":   `{"apps": [{"name": "web", "script": "npm", "args": "start", "env": {"PORT": 5000}, "kill_timeout": 10000}]}`,
		"compose.yaml":     "services: {web: {entrypoint: npm start, environment: [PORT=5000]}}",
		"supervisord.conf": "[program:web]\ncommand=npm start\ndirectory=%(here)s\nenvironment=PORT=5000",
	} {
		t.Run(file, func(t *testing.T) {
			m := newMachine(t)
			m.write("/srv/"+file, text)
			m.write("/srv/.npmrc", "update-notifier=false\ncache=/srv/npm\n")
			m.write("/srv/package.json", `{"scripts": {"start": "node server.js"}}`)
			m.write("/srv/server.js", `require("http").createServer((_, res) => res.end("hello")).listen(process.env.PORT, "127.0.0.1")
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => setTimeout(() => { console.log("saved"); process.exit() }, 500))`)
			m.start(file, "web")
			m.expect("get 127.0.0.1:5000", "hello")
			m.stop()
			m.expectLog("saved")
		})
	}
}
