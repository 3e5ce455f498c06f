package apitype

// Network is the range from which containers get their addresses, and its division among the nodes.
type Network struct {
	Range      string      `json:"range,omitempty" doc:"Absent until an operator has set it, or the first container has started" example:"10.208.0.0/12"`
	MaxNodes   int         `json:"max_nodes,omitempty" doc:"For how many nodes the range has a block"`
	Nodes      []NodeBlock `json:"nodes"`
	DockerUser bool        `json:"docker_user,omitempty" doc:"Whether the iptables chain DOCKER-USER applies to the new outgoing connections of containers"`
}

// NodeBlock is the part of the range from which one node takes addresses.
type NodeBlock struct {
	Node  string `json:"node" doc:"Its name"`
	Block string `json:"block,omitempty" doc:"Absent until the node runs a container" example:"10.208.4.0/22"`
}

// NetworkRange is a request to change the range.
type NetworkRange struct {
	Range string `json:"range" maxLength:"64" doc:"IPv4 addresses, with a prefix from /8 to /20" example:"10.208.0.0/12"`
}

// NetworkFirewall is a request to change how the firewalls of the machines treat containers.
type NetworkFirewall struct {
	DockerUser bool `json:"docker_user" doc:"Whether the iptables chain DOCKER-USER applies to the new outgoing connections of containers"`
}
