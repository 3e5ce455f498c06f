# BINARY ARGUMENT... runs a command of selfware-node. The standard input is the join token, or empty.
if read -r SELFWARE_TOKEN; then export SELFWARE_TOKEN; fi
export SELFWARE_DATA="$data"
exec "$@"
