# The settings that all agents add to those from `lictor init`. Each role has an additional directory.

# `docker compose up` then adds services and renews certificates without a restart.
auto_reload_config = true
retry_interval     = "2s"
