// Command vulnerable calls what testdata/vulndb lists.
package main

import (
	"fmt"
	"net/smtp"
)

func main() { fmt.Println(smtp.SendMail("127.0.0.1:0", nil, "", nil, nil)) }
