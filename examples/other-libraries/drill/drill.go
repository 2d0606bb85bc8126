package main

import (
	"fmt"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

func main() {
	client := redis.NewClient(&redis.Options{Addr: "127.0.0.1:6379"})
	lock := redsync.New(goredis.NewPool(client)).NewMutex("lock:drill:1", redsync.WithExpiry(3*time.Second))
	for hold := range 25 {
		if err := lock.Lock(); err != nil {
			panic(err)
		}
		if hold == 20 {
			time.Sleep(5 * time.Second)
		}
		time.Sleep(time.Second)
		if _, lost := lock.Unlock(); lost != nil {
			fmt.Println(lost)
		}
	}
}
