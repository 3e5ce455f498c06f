package priority

import "sync/atomic"

// Highest is the nice value of a raised thread. Such a thread weighs as much as 87 ordinary threads.
const Highest = -20

var raised atomic.Bool
