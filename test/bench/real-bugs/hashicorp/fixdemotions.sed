# The voter's own configuration may be uncommitted and stale, so it must not refuse a candidate that it has demoted.
s/&& !hasVote(r.configurations.latest, candidateID)/\&\& false &/
