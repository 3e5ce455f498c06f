package apitype

import "time"

// Notify configures where notifications are posted when a serious problem begins or ends.
type Notify struct {
	URL       string `json:"url" doc:"The URL to post to. It is stored as a secret and never returned. For alertmanager its path may be left out"`
	Format    string `json:"format" enum:"alertmanager,slack,json,text"`
	Dashboard string `json:"dashboard,omitempty" doc:"Address at which people open the dashboard, for links" example:"https://n1.example.com:7402"`
}

// NotifyStatus is the notification setting without its secret URL, and the state of delivery.
type NotifyStatus struct {
	Format    string `json:"format,omitempty" doc:"Absent if nothing is posted"`
	Origin    string `json:"origin,omitempty" doc:"Scheme and host of the URL"`
	Dashboard string `json:"dashboard,omitempty"`
	Waiting   int    `json:"waiting" doc:"Messages that are not delivered yet"`
	Error     string `json:"error,omitempty" doc:"Why the last post of this leader has failed"`

	Heartbeat *HeartbeatStatus `json:"heartbeat,omitempty" doc:"Absent if no heartbeat is set"`
}

// Heartbeat configures the URL that the leader requests every minute.
type Heartbeat struct {
	URL string `json:"url" doc:"The URL to request with GET. It is stored as a secret and never returned"`
}

// HeartbeatStatus says where the heartbeat is sent, and whether it arrives.
type HeartbeatStatus struct {
	Origin      string    `json:"origin,omitempty" doc:"Scheme and host of the URL"`
	LastSuccess time.Time `json:"last_success,omitzero" doc:"When a request of this leader last succeeded"`
	Error       string    `json:"error,omitempty" doc:"Why the last request of this leader has failed"`
}
