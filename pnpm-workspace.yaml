packages:
  - packages/*
  - site
  - test
pmOnFail: ignore
nodeVersion: 26.10.0
engineStrict: false
savePrefix: ""
allowBuilds:
  classic-level: false
  msgpackr-extract: false
  protobufjs: false
  esbuild: false
  ssh2: false
  cpu-features: false
