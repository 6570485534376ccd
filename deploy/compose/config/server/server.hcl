# All agents share one machine with its other work, so the leader may stall for longer than in production.
performance { raft_multiplier = 3 }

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
