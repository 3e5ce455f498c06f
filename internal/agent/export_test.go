package agent

// NoPorts lets the tests outside the package override single methods of Ports.
var NoPorts Ports = noPorts{}
