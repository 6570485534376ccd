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
