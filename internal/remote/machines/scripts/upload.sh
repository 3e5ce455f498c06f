# DIGEST saves the standard input for install.sh.
mkdir -p "$work"
part=$(mktemp "$work/part.XXXXXX")
trap 'rm -f "$part"' EXIT
cat >"$part"
[ "$(digest "$part")" = "$1" ] || fail "the copy has the wrong checksum"
chmod 644 "$part"
mv "$part" "$work/upload"
