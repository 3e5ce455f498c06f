package layout

import (
	"cmp"
	"fmt"
)

// portNames has the usual use of some ports.
var portNames = map[int]string{
	21: "ftp", 22: "ssh", 25: "smtp", 53: "dns", 80: "http", 143: "imap", 389: "ldap", 443: "https", 465: "smtps", 587: "submission",
	993: "imaps", 1025: "smtp", 1433: "mssql", 1883: "mqtt", 2181: "zookeeper", 3000: "http", 3306: "mysql", 4222: "nats", 5222: "xmpp",
	5432: "postgres", 5672: "amqp", 6379: "redis", 8000: "http", 8080: "http", 8443: "https", 9092: "kafka", 9200: "elasticsearch",
	9229: "debug", 11211: "memcached", 27017: "mongodb",
}

// PortName returns a name for a port of a container that is not taken. It is the port's usual use, such as mysql, or else
// "app". If that is taken, the number is added. protocol is "udp" for a port that has only that protocol.
func PortName(number int, protocol string, isTaken func(name string) bool) string {
	base := cmp.Or(portNames[number], "app")
	if protocol == "udp" {
		base += "-udp"
	}
	name := base
	for n := 1; isTaken(name); n++ {
		name = fmt.Sprintf("%s-%d", base, number)
		if n > 1 {
			name += fmt.Sprint("-", n)
		}
	}
	return name
}
