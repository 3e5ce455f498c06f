package flags

// Variables that the commands read. docs/reference/settings.md has them with these comments.
const (
	EnvData       = "SELFWARE_DATA"         // data dir of the node to use, if neither --data nor --api is given
	EnvAPI        = "SELFWARE_API"          // API address of the node to use, if neither --data nor --api is given
	EnvCluster    = "SELFWARE_CLUSTER"      // name or id of the cluster whose login to use, if none of --cluster, --data and --api is given
	EnvCredential = "SELFWARE_CREDENTIAL"   // credential from `access add --print`, which is sent to the API given by --api or SELFWARE_API
	EnvCA         = "SELFWARE_CA"           // file with the CA certificate from `access ca`; if it is set, commands connect to that API over TLS
	EnvToken      = "SELFWARE_TOKEN"        // join token, if neither --token nor --token-file is given
	EnvStop       = "SELFWARE_STOP_TIMEOUT" // how long a node may take to stop, if --stop-timeout is not given
	EnvStable     = "SELFWARE_STABLE_FOR"   // how long all children must stay up before `apply --wait` succeeds, if --stable-for is not given
	EnvPlain      = "NO_COLOR"              // if it is set, the output has no colors
	// Set this if a service manager restarts the node whenever it exits, as the files in `deploy/` do. A node with an unusable
	// data dir then exits with code 78. After any other failed start, the next start waits until the cause is gone.
	EnvService = "SELFWARE_SERVICE"
)
