# SECONDS starts the node, now and at each boot.
timeout "$1" systemctl enable -q --now selfware-node || fail "$(journalctl -u selfware-node -n 8 -o cat --no-pager)"
sync -f /etc/systemd/system
