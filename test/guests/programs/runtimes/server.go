package main

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"runtime"
	"time"
)

func main() {
	http.ListenAndServe(":80", http.HandlerFunc(func(response http.ResponseWriter, _ *http.Request) {
		time.Sleep(100 * time.Millisecond)
		runtime.GC()
		bytes := make([]byte, 8)
		rand.Read(bytes)
		fmt.Fprintf(response, "%d %x", time.Now().Year(), bytes)
		for key := range map[int]bool{1: true, 2: true, 3: true, 4: true} {
			fmt.Fprint(response, key)
		}
	}))
}
