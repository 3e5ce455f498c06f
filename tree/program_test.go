package tree

import (
	"reflect"
	"testing"
	"time"
)

func TestLogWithMaxAge(t *testing.T) {
	for _, c := range []struct {
		log  *Log
		age  time.Duration
		want *Log
	}{
		{nil, 0, nil},
		{nil, time.Hour, &Log{MaxAge: time.Hour}},
		{&Log{MaxAge: time.Hour}, 0, nil},
		{&Log{Keep: 3, MaxAge: time.Hour}, 0, &Log{Keep: 3}},
	} {
		if got := c.log.WithMaxAge(c.age); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%+v with the age %v is %+v, want %+v", c.log, c.age, got, c.want)
		}
	}
}
