package runner

import (
	"strings"
	"time"
)

// maxDaemonizeTime is how long a program may take to go into the background. A program that exits later
// is assumed to have finished its work, whatever processes it leaves behind.
const maxDaemonizeTime = time.Minute

// foregroundHints says how to keep well-known programs in the foreground. They daemonize by default, or
// with the configuration that Debian ships.
var foregroundHints = []struct{ name, how string }{
	{"redis-server", "redis-server --daemonize no"},
	{"valkey-server", "valkey-server --daemonize no"},
	{"nginx", "nginx -g 'daemon off;'"},
	{"apache2", "apache2ctl -D FOREGROUND"},
	{"httpd", "httpd -D FOREGROUND"},
	{"php-fpm", "php-fpm --nodaemonize"},
	{"haproxy", "haproxy -db"},
	{"sshd", "sshd -D"},
	{"dnsmasq", "dnsmasq --keep-in-foreground"},
	{"cron", "cron -f"},
	{"named", "named -f"},
	{"squid", "squid --foreground"},
	{"postgres", "postgres in place of pg_ctl"},
	{"memcached", "memcached without -d"},
	{"gunicorn", "gunicorn without --daemon"},
	{"uwsgi", "uwsgi without --daemonize"},
	{"lighttpd", "lighttpd -D"},
	{"varnishd", "varnishd -F"},
	{"unbound", "unbound -d"},
	{"rsyslogd", "rsyslogd -n"},
	{"chronyd", "chronyd -n"},
	{"dovecot", "dovecot -F"},
	{"smbd", "smbd --foreground"},
	{"mosquitto", "mosquitto without -d"},
	{"supervisord", "supervisord --nodaemon"},
	{"PM2", "pm2-runtime in place of pm2"},
	{"mongod", "mongod without --fork"},
}

// describeDaemonizing returns advice for a child whose first process exited with code 0 soon after its
// start and left other processes behind, or "" if that is not the case. leftoverNames lists those
// processes. The keeper kills them with the child, because they would run twice after the next start.
func (p *proc) describeDaemonizing(leftoverNames string) string {
	if leftoverNames == "" || p.stop.requested || p.main.PID != 0 || time.Since(p.start.forkedAt) > maxDaemonizeTime {
		return ""
	}
	for _, known := range foregroundHints {
		if strings.Contains(", "+leftoverNames, ", "+known.name) {
			return "it went into the background; run it in the foreground (" + known.how + "), or set pid_file"
		}
	}
	return "it went into the background; run it in the foreground, or set pid_file: " + leftoverNames + " got SIGKILL"
}
