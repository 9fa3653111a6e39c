# After a rejected AppendEntries nothing reads the pipeline's responses, so a sender that waits for room must be woken.
s/r.pipelineDecode(s, pipeline, stopCh, finishCh)/&; pipeline.Close()/
