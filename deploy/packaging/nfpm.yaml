# The .deb and the .rpm. scripts/release/linux-package.mjs adds the version, the architecture, the program and the units.
name: lictor
description: |-
  Service mesh with the HTTP API, DNS and command line of Consul
  Lictor gives programs mutual TLS, allows or denies their calls by service
  name, and routes their requests. This package has the agent, the proxy and
  the web UI, with their own Node.js.
maintainer: The Lictor authors
license: Apache-2.0
section: net
disable_globbing: true

# The folders for configuration and data are made by postinstall.sh, so that no package manager deletes or resets them.
contents:
  - { dst: /usr/bin/lictor, src: ../lib/lictor/current/bin/lictor, type: symlink }
  - { dst: /usr/share/doc/lictor, type: dir }
  - { dst: /usr/share/doc/lictor/README.md, src: ../../README.md, file_info: { mode: 0o644 } }
  - { dst: /usr/share/doc/lictor/copyright, src: ../../LICENSE, file_info: { mode: 0o644 } }

scripts:
  postinstall: postinstall.sh
  preremove: preremove.sh
  postremove: postremove.sh

# Node and LevelDB need the libraries, the scripts need useradd and grep, and the units reload by kill.
overrides:
  deb:
    depends: [libc6 (>= 2.28), libstdc++6, libgcc-s1, libatomic1, passwd, procps]
  rpm:
    depends:
      - libc.so.6(GLIBC_2.28)(64bit)
      - libstdc++.so.6()(64bit)
      - libgcc_s.so.1()(64bit)
      - libatomic.so.1()(64bit)
      - /bin/sh
      - /usr/sbin/useradd
      - /usr/bin/kill
      - coreutils
      - grep

deb:
  compression: zstd
rpm:
  compression: zstd
  # The default is the name of the machine, which would make builds differ.
  buildhost: localhost
