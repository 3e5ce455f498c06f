package main

import "github.com/selfware/selfware/internal/wait"

// pause is the name under which login_test.go calls wait.Sleep.
var pause = wait.Sleep
