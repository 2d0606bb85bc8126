// A service with redsync and bsm/redislock. See ../protocol.ts.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math/rand"
	"os"
	"os/signal"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/bsm/redislock"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

type settings struct {
	Library, Prefix, Use string
	LeaseMs              int
}

type task struct {
	Action, Resource, Key, Label, Mode string
	WorkMs                             int
}

type heldLock struct{ renew, release func() error }

var (
	client = redis.NewUniversalClient(&redis.UniversalOptions{
		MasterName:      "fleet",
		Addrs:           strings.Split(os.Getenv("SENTINELS"), ","),
		ConnMaxIdleTime: time.Minute,
		ConnMaxLifetime: 5 * time.Minute,
	})
	mutexes = redsync.New(goredis.NewPool(client))
	locks   map[string]settings
	active  atomic.Int32
	idle    atomic.Bool
)

func main() {
	if err := json.Unmarshal([]byte(os.Getenv("LOCKS")), &locks); err != nil {
		log.Fatal(err)
	}
	go drainOnSignal()
	go serveRequests()
	fmt.Println("ready")
	for resource, lock := range locks {
		if lock.Use == "busy" {
			go work(resource)
		}
	}
	for input := json.NewDecoder(os.Stdin); ; {
		var command task
		if input.Decode(&command) != nil {
			return
		}
		if command.Action == "hold" {
			go retryUntilHeld(command)
		} else {
			idle.Store(command.Action == "idle")
		}
	}
}

func drainOnSignal() {
	term := make(chan os.Signal, 1)
	signal.Notify(term, syscall.SIGTERM)
	<-term
	idle.Store(true)
	sleep(100)
	for active.Load() > 0 {
		sleep(100)
	}
	os.Exit(0)
}

// serveRequests reads the cache, with rare bursts that make the pool grow.
func serveRequests() {
	for {
		sleep(between(100, 400))
		requests := 1
		if rand.Intn(200) == 0 {
			requests = 8
		}
		for range requests {
			go readCache()
		}
	}
}

func work(resource string) {
	for {
		sleep(between(2000, 8000))
		if !idle.Load() {
			key := fmt.Sprint(locks[resource].Prefix, between(1, 9))
			hold(task{Resource: resource, Key: key, WorkMs: between(100, 1500)})
		}
	}
}

func retryUntilHeld(t task) {
	pauseMs := 100
	if locks[t.Resource].Use == "leader" {
		pauseMs = 2000
	}
	for !hold(t) {
		sleep(pauseMs)
	}
}

// hold does the task, and returns whether it got the lock.
func hold(t task) bool {
	active.Add(1)
	defer active.Add(-1)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	from := time.Now()
	lock, err := acquire(ctx, t)
	if err != nil {
		report(t, "acquire", "refused", from)
		return false
	}
	report(t, "acquire", "ok", from)
	if rand.Intn(2) == 0 {
		readCache()
	}
	if t.Mode == "renew" {
		go keepRenewing(ctx, t, lock)
	}
	sleep(t.WorkMs)
	if t.Mode == "cancel" {
		cancel()
	}
	from = time.Now()
	report(t, "release", resultOf(lock.release()), from)
	return true
}

func acquire(ctx context.Context, t task) (heldLock, error) {
	lease := time.Duration(locks[t.Resource].LeaseMs) * time.Millisecond
	if locks[t.Resource].Library == "bsm" {
		retries := redislock.LimitRetry(redislock.LinearBackoff(200*time.Millisecond), 5)
		lock, err := redislock.New(client).Obtain(ctx, t.Key, lease, &redislock.Options{RetryStrategy: retries})
		return heldLock{
			renew:   func() error { return lock.Refresh(ctx, lease, nil) },
			release: func() error { return lock.Release(ctx) },
		}, err
	}
	mutex := mutexes.NewMutex(t.Key, redsync.WithExpiry(lease), redsync.WithTries(6))
	return heldLock{
		renew:   func() error { _, err := mutex.Extend(); return err },
		release: func() error { _, err := mutex.UnlockContext(ctx); return err },
	}, mutex.Lock()
}

func keepRenewing(ctx context.Context, t task, lock heldLock) {
	for {
		sleep(locks[t.Resource].LeaseMs / 3)
		if ctx.Err() != nil {
			return
		}
		from := time.Now()
		report(t, "renew", resultOf(lock.renew()), from)
	}
}

func resultOf(err error) string {
	var taken *redsync.ErrTaken
	switch {
	case err == nil:
		return "ok"
	case errors.Is(err, redislock.ErrLockNotHeld), errors.Is(err, redislock.ErrNotObtained),
		errors.Is(err, redsync.ErrLockAlreadyExpired), errors.As(err, &taken):
		return "gone"
	}
	log.Print(err)
	return "error"
}

func report(t task, call, result string, from time.Time) {
	line, _ := json.Marshal(map[string]any{
		"resource": t.Resource, "key": t.Key, "label": t.Label, "call": call, "result": result,
		"fromMs": from.UnixMilli(), "atMs": time.Now().UnixMilli(),
	})
	fmt.Println(string(line))
}

func readCache()               { client.Get(context.Background(), fmt.Sprint("product:", rand.Intn(500))) }
func between(from, to int) int { return from + rand.Intn(to-from) }
func sleep(ms int)             { time.Sleep(time.Duration(ms) * time.Millisecond) }
