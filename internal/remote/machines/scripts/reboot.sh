# ACTION BOOT_ID does one step of a reboot, and prints the current boot id. The file $work/reboot tells a later run that
# the node was drained or paused for a reboot, and whether that reboot has happened.
boot_id
case $1 in
begin)
	mkdir -p "$work"
	echo "$2" >"$work/reboot"
	sync -f "$work"
	;;
reboot) [ "$(boot_id)" != "$2" ] || systemctl reboot ;;
check) ;;
end) rm -f "$work/reboot" ;;
esac
