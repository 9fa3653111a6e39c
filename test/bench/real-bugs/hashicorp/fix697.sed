# A log that lacks the snapshot's last entry is discarded (Raft, Figure 13, step 7).
/r.setLastSnapshot(req.LastLogIndex, req.LastLogTerm)/a\
	if own := new(Log); r.logs.GetLog(req.LastLogIndex, own) != nil || own.Term != req.LastLogTerm {\
		if last, _ := r.getLastLog(); last >= req.LastLogIndex {\
			if err := r.logs.DeleteRange(0, last); err != nil {\
				panic(err)\
			}\
			r.setLastLog(req.LastLogIndex, req.LastLogTerm)\
		}\
	}
# The snapshot's last entry matches, even if the log no longer has it.
/^\t\t\tprevLogTerm = lastTerm$/a\
		} else if index, term := r.getLastSnapshot(); a.PrevLogEntry == index {\
			prevLogTerm = term
