// Package relayext has the optional interfaces between the agent and the parts of the relay. Their methods cannot be
// added to the released interfaces that they extend. They are declared here so that both the caller and the
// implementation can import them.
package relayext
