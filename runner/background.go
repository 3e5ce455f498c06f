package runner

import (
	"strings"
	"time"
)

// leaveTime is how long a program may take to go into the background. What ends later has done its work,
// whatever it leaves behind.
const leaveTime = time.Minute

// foreground says what makes a program stay in the foreground that leaves it by default, or by the
// configuration that Debian ships.
var foreground = []struct{ name, how string }{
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

// leftForeground returns what to tell about a child whose first process has ended with code 0 soon after
// its start, while others were left, which left names. The keeper kills those with the child, or they
// would run twice after the next start.
func (p *proc) leftForeground(left string) string {
	if left == "" || p.stop.requested || p.main.PID != 0 || time.Since(p.start.forkedAt) > leaveTime {
		return ""
	}
	for _, known := range foreground {
		if strings.Contains(", "+left, ", "+known.name) {
			return "it went into the background; run it in the foreground (" + known.how + "), or set pid_file"
		}
	}
	return "it went into the background; run it in the foreground, or set pid_file: " + left + " got SIGKILL"
}
