// Reports Raft's state, and the entries that it stores and applies, to Splitbrain.
package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"os"
	"strconv"
	"sync"

	"github.com/hashicorp/raft"
	bolt "github.com/hashicorp/raft-boltdb/v2"
)

type fields = map[string]any

var (
	channel, _ = os.OpenFile(os.Getenv("SPLITBRAIN_ASSERTIONS"), os.O_WRONLY|os.O_APPEND, 0)
	// Guards the variables below, so that each report is a state that existed.
	reporting    sync.Mutex
	node         *raft.Raft // Nil until it has started.
	term, commit uint64
	snapshots    int
	installs     = map[uint64]int{} // By the snapshot's index.
	// Keeps the reports of terms in the order in which they were stored.
	storingTerm sync.Mutex
)

func report(records func() []fields) {
	reporting.Lock()
	defer reporting.Unlock()
	if node == nil {
		return
	}
	var lines []byte
	for _, record := range records() {
		lines = append(append(lines, must(json.Marshal(record))...), '\n')
	}
	channel.Write(lines)
}

func standing(last uint64) fields {
	return fields{"state": fields{"role": node.State().String(), "term": term, "last": last}}
}

func watch(r *raft.Raft) {
	reporting.Lock()
	node, term = r, must(strconv.ParseUint(r.Stats()["term"], 10, 64))
	reporting.Unlock()
	current := func() []fields { return []fields{standing(r.LastIndex())} }
	r.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		if _, isRole := o.Data.(raft.RaftState); isRole {
			report(current)
		}
		return false
	}))
	report(current)
}

type watchedStore struct{ *bolt.BoltStore }

func (w watchedStore) SetUint64(key []byte, value uint64) error {
	storingTerm.Lock()
	defer storingTerm.Unlock()
	err := w.BoltStore.SetUint64(key, value)
	if err == nil && string(key) == "CurrentTerm" {
		report(func() []fields {
			term = value
			return []fields{standing(node.LastIndex())}
		})
	}
	return err
}

func (w watchedStore) StoreLogs(logs []*raft.Log) error {
	if err := w.BoltStore.StoreLogs(logs); err != nil {
		return err
	}
	report(func() (records []fields) {
		for _, l := range logs {
			value := string(l.Data)
			if l.Type != raft.LogCommand {
				value = fmt.Sprintf("(type %d #%x)", l.Type, crc32.ChecksumIEEE(l.Data))
			}
			records = append(records, fields{"entry": fields{"index": l.Index, "term": l.Term, "value": value}})
		}
		return append(records, standing(logs[len(logs)-1].Index))
	})
	return nil
}

func applied(l *raft.Log, hash uint32) {
	report(func() []fields {
		commit = max(commit, l.Index)
		return []fields{
			{"agree": "state machine safety", "key": l.Index, "value": fmt.Sprintf("%s #%x", l.Data, hash)},
			{"state": fields{"term": term, "commit": commit, "last": node.LastIndex()}},
		}
	})
}

func restored(index uint64) {
	report(func() []fields {
		snapshots++
		installs[index]++
		records := []fields{{"state": fields{"snapshots": snapshots}}}
		if installs[index] > 10 && os.Getenv("LIMIT_INSTALLS") != "" {
			records = append(records, fields{"always": "one snapshot is installed at most 10 times", "holds": false})
		}
		return records
	})
}
