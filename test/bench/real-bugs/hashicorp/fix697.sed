# A log that lacks the snapshot's last entry is discarded (Raft, Figure 13, step 7).
/r.setLastSnapshot(req.LastLogIndex, req.LastLogTerm)/a\
	if own := new(Log); r.logs.GetLog(req.LastLogIndex, own) != nil || own.Term != req.LastLogTerm {\
		if err := r.logs.DeleteRange(0, 1<<62); err != nil {\
			panic(err)\
		}\
		r.setLastLog(req.LastLogIndex, req.LastLogTerm)\
	}
# What the follower's own snapshot covers is committed, so it matches the leader's entries and older snapshots.
/^\tvar reqConfiguration Configuration$/i\
	if index, _ := r.getLastSnapshot(); req.LastLogIndex <= index {\
		resp.Success = true\
		return\
	}
/^\t\t\tprevLogTerm = lastTerm$/a\
		} else if index, _ := r.getLastSnapshot(); a.PrevLogEntry <= index {\
			prevLogTerm = a.PrevLogTerm
/for i, entry := range a.Entries {$/a\
			if index, _ := r.getLastSnapshot(); entry.Index <= index {\
				continue\
			}
