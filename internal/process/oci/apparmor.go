package oci

import (
	"os"
	"runtime"
)

// AppArmor attaches the machine's profiles to programs by their paths, even inside a container. It searches only the policy
// namespace of the process, so containers get a namespace that has no profiles.
const (
	appArmorNamespace = "/sys/kernel/security/apparmor/policy/namespaces/selfware"
	appArmorProfile   = ":selfware:unconfined"
)

// prepareAppArmorProfile returns the profile for a process in a container. It returns "" if the machine has no AppArmor, or if the
// node may not use that profile, because the runtime would then fail.
func prepareAppArmorProfile() string {
	if err := os.Mkdir(appArmorNamespace, 0o755); err != nil && !os.IsExist(err) {
		return ""
	}
	runtime.LockOSThread() // a thread may write only its own attributes
	defer runtime.UnlockOSThread()
	// "permprofile" asks whether the change would be allowed, and changes nothing.
	if err := os.WriteFile("/proc/thread-self/attr/apparmor/current", []byte("permprofile "+appArmorProfile), 0); err != nil {
		return ""
	}
	return appArmorProfile
}
