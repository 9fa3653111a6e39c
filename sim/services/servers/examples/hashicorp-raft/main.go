// A key-value server on hashicorp/raft, with BoltDB, file snapshots and the TCP transport.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	bolt "github.com/hashicorp/raft-boltdb/v2"
)

type store struct {
	mu    sync.Mutex
	Data  map[string]string
	Index uint64
	Hash  uint32 // of every command so far
}

func (s *store) Apply(l *raft.Log) any {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Index, s.Hash = l.Index, crc32.Update(s.Hash, crc32.IEEETable, l.Data)
	applied(l, s.Hash)
	key, value, isWrite := strings.Cut(string(l.Data), "=")
	if isWrite {
		s.Data[key] = value
	}
	return s.Data[key]
}

type image []byte

func (s *store) Snapshot() (raft.FSMSnapshot, error) { return image(must(json.Marshal(s))), nil }
func (s *store) Restore(r io.ReadCloser) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Data = map[string]string{}
	defer func() { restored(s.Index) }()
	return json.NewDecoder(r).Decode(s)
}
func (image) Release() {}
func (i image) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(i); err != nil {
		return err
	}
	return sink.Close()
}

// Handles heartbeats on the main loop, which avoids issue 695.
type noFastPath struct{ *raft.NetworkTransport }

func (noFastPath) SetHeartbeatHandler(func(raft.RPC)) {}

func must[T any](value T, err error) T {
	if err != nil {
		fmt.Println("fatal:", err)
		os.Exit(1)
	}
	return value
}

const timeout = 300 * time.Millisecond

func address(name string) raft.ServerAddress { return raft.ServerAddress(name + ":7000") }

// An operator's command about one node. It never leaves fewer than two voters.
func administer(r *raft.Raft, command, node string) error {
	id, otherVoters := raft.ServerID(node), 0
	for _, server := range r.GetConfiguration().Configuration().Servers {
		if server.Suffrage == raft.Voter && server.ID != id {
			otherVoters++
		}
	}
	switch {
	case command == "snapshot":
		return r.Snapshot().Error()
	case command == "transfer":
		return r.LeadershipTransferToServer(id, address(node)).Error()
	case command == "promote":
		return r.AddVoter(id, address(node), 0, timeout).Error()
	case command == "demote" && otherVoters >= 2:
		return r.DemoteVoter(id, 0, timeout).Error()
	}
	return errors.New("refused")
}

func main() {
	me, peers, dir := os.Getenv("HOSTNAME"), strings.Split(os.Getenv("SPLITBRAIN_PEERS"), ","), "/data"
	c := raft.DefaultConfig()
	c.LocalID, c.LogLevel, c.ShutdownOnRemove = raft.ServerID(me), "INFO", false
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = timeout, timeout, timeout/2
	// A short log, so that a run of a few seconds compacts it and sends snapshots.
	c.SnapshotInterval, c.SnapshotThreshold, c.TrailingLogs, c.CommitTimeout = timeout, 32, 2, timeout/2
	db := watchedStore{must(bolt.NewBoltStore(dir + "/raft.db"))}
	logs := must(raft.NewLogCache(512, db))
	snapshots := must(raft.NewFileSnapshotStore(dir, 2, os.Stderr))
	ip := os.Getenv("SPLITBRAIN_ADDRESS")
	tcp := must(raft.NewTCPTransport(ip+":7000", &net.TCPAddr{IP: net.ParseIP(ip), Port: 7000}, 3, 10*timeout, os.Stderr))
	var transport raft.Transport = tcp
	if os.Getenv("FASTPATH") == "off" {
		transport = noFastPath{tcp}
	}
	var members raft.Configuration
	for _, p := range peers {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(p), Address: address(p)})
	}
	raft.BootstrapCluster(c, logs, db, snapshots, transport, members) // Refused after the first boot.
	s := &store{Data: map[string]string{}}
	r := must(raft.NewRaft(c, s, logs, db, snapshots, transport))
	watch(r)

	http.HandleFunc("/admin/{command}/{node}", func(w http.ResponseWriter, q *http.Request) {
		if err := administer(r, q.PathValue("command"), q.PathValue("node")); err != nil {
			http.Error(w, err.Error(), 503)
		}
	})
	http.HandleFunc("/status", func(w http.ResponseWriter, _ *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		json.NewEncoder(w).Encode(map[string]any{"index": s.Index, "hash": s.Hash})
	})
	var readyTerm atomic.Value // The last term in which this node got a command through the log.
	// Reads go through the log, unless READS is `verify`, or `local`, which returns stale values.
	verify, local := os.Getenv("READS") == "verify", os.Getenv("READS") == "local"
	http.HandleFunc("/do/{command}", func(w http.ResponseWriter, q *http.Request) {
		command, term := q.PathValue("command"), ""
		if verify {
			term = r.Stats()["term"]
		}
		if !strings.Contains(command, "=") && (local || verify && readyTerm.Load() == term) {
			if verify && (r.VerifyLeader().Error() != nil || r.Stats()["term"] != term) {
				http.Error(w, "not verified", 503)
				return
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			io.WriteString(w, s.Data[command])
		} else if f := r.Apply([]byte(command), time.Second); f.Error() == raft.ErrNotLeader {
			http.Error(w, strings.TrimSuffix(string(r.Leader()), ":7000"), 421)
		} else if f.Error() != nil {
			http.Error(w, f.Error().Error(), 503)
		} else {
			readyTerm.Store(term)
			fmt.Fprint(w, f.Response())
		}
	})
	must(0, http.ListenAndServe(ip+":8080", nil))
}
