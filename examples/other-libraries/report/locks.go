package locks

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/go-redsync/redsync/v4"
)

func withLock(lock *redsync.Mutex, work func() error) (err error) {
	if err := lock.Lock(); err != nil {
		return err
	}
	defer func(granted time.Time) {
		_, failed := lock.Unlock()
		err = errors.Join(err, failed)
		if errors.Is(failed, redsync.ErrLockAlreadyExpired) || errors.As(failed, new(*redsync.ErrTaken)) {
			go postLoss(lock.Name(), time.Since(granted))
		}
	}(time.Now())
	return work()
}

func postLoss(key string, held time.Duration) {
	host, _ := os.Hostname()
	body, _ := json.Marshal(map[string]any{"key": key, "holder": fmt.Sprint(host, ":", os.Getpid()), "holdMs": held.Seconds() * 1000})
	client := http.Client{Timeout: 2 * time.Second}
	if answer, err := client.Post("http://127.0.0.1:9723/v1/losses", "application/json", bytes.NewReader(body)); err == nil {
		answer.Body.Close()
	}
}
