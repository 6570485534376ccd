server           = true
bootstrap_expect = 3
# A server that is being replaced keeps its vote. Otherwise it would return without one, and the next restart would end the quorum.
autopilot { min_quorum = 3 }
performance { raft_multiplier = 1 }

# The entry is written only if it does not exist.
config_entries {
  bootstrap = [
    {
      kind    = "service-intentions"
      name    = "echo"
      sources = [{ name = "caller", action = "allow" }]
    }
  ]
}
