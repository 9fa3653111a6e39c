# A transfer that waits for a follower's replication can be stopped.
s/repl.triggerDeferErrorCh <- err$/select { case &: ; case <-stopCh: doneCh <- nil; return }/
