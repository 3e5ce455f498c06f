# UNIT... reserves the node's memory in these units, now and after each boot.
trap 'rm -f "$file" "$file.new"' EXIT # after a failure, the next run must try again
for unit; do
	case $unit in *.slice) section=Slice ;; *) section=Service ;; esac
	file=$(reserve_file "$unit")
	mkdir -p "${file%/*}"
	printf '%s\n' '# Protects the selfware node from a child that leaks memory.' "[$section]" "MemoryMin=${reserve_mib}M" >"$file.new"
	sync "$file.new"
	mv "$file.new" "$file"
	systemctl daemon-reload
	# A reload does not change the cgroup of a running unit.
	if systemctl is-active -q "$unit"; then systemctl set-property --runtime "$unit" "MemoryMin=${reserve_mib}M"; fi
done
trap - EXIT
