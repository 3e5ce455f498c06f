# Prepares a machine for the package earlyoom, which must be installed next. Administrators run this file by itself too.
#
# earlyoom only notices the lack of memory, and the kernel kills. A signal from earlyoom itself would look like a crash or
# a normal exit, and the rules for "oom" would not apply. The threshold is well past the node's warning.
set -eu
mkdir -p /usr/local/sbin
cat >/usr/local/sbin/selfware-earlyoom <<'END'
#!/bin/sh
# earlyoom runs this every second while memory is short. It starts the kernel's OOM killer once.
exec 9>/run/selfware-earlyoom.lock
flock -n 9 || exit 0
sleep 1 # a peak may pass, or the kernel may act by itself
awk '/^MemTotal/ { total = $2 } /^MemAvailable/ { exit $2 > total / 20 || $2 > 131072 }' /proc/meminfo || exit 0
grep -qs ^VmRSS "/proc/$EARLYOOM_PID/status" || exit 0
echo f >/proc/sysrq-trigger
sleep 5 # until the memory is free
END
chmod 755 /usr/local/sbin/selfware-earlyoom
cat >/etc/systemd/system/earlyoom.service <<'END'
# From selfware. It replaces the package's unit, whose user cannot start the kernel's OOM killer.
[Unit]
Description=Ends a memory leak before it stalls the machine
ConditionPathExists=/usr/bin/earlyoom

[Service]
ExecStart=/usr/bin/earlyoom -r 0 -m 5 -M 131072 --dryrun -N /usr/local/sbin/selfware-earlyoom
Restart=always
Nice=-20
OOMScoreAdjust=-1000
ProtectSystem=full
ProtectHome=yes
PrivateNetwork=yes

[Install]
WantedBy=multi-user.target
END
sync /usr/local/sbin/selfware-earlyoom /etc/systemd/system/earlyoom.service
systemctl daemon-reload
