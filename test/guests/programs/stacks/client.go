package main

import (
	"net/http"
	"os"
	"time"
)

type store struct{ path string }

func (s *store) save() {
	file, _ := os.Create(s.path + ".tmp")
	file.WriteString("one")          // write
	file.Sync()                      // sync
	os.Rename(s.path+".tmp", s.path) // rename
}

func main() {
	time.Sleep(time.Second)
	(&store{"/data/a"}).save()
	http.Get("http://peer/") // send
	time.Sleep(time.Hour)    // wait
}
