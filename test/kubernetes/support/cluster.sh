#!/usr/bin/env bash
# A real Kubernetes for tests, without a registry or a network. Needs root and cgroup v1; docs/hacking.md names the programs.
#   cluster.sh up DIR [NODES]                          starts an empty cluster; NODES is 1 by default, and 0 gives only the control plane
#   cluster.sh run DIR COMMAND...                      runs a command in the cluster's network, with KUBECONFIG set
#   cluster.sh load-image DIR FILE                     gives all nodes the images of an archive that `docker save` has written
#   cluster.sh kill-node DIR N                         cuts the power of nodeN
#   cluster.sh down DIR                                ends everything, and keeps only DIR/log
# The cluster has its own namespaces for network, mounts and processes, and no route out. Its cgroups lie below those of the caller,
# whose limits therefore hold. DIR must not be in /run, /var/lib or /var/log, which the nodes cover.
set -euo pipefail
self=$(readlink -f "$0")
verb=${1:-}
[ $# -ge 2 ] || { sed -n '2,7s/^# \{0,1\}//p' "$self" >&2; exit 2; }
dir=$(readlink -m "$2")
shift 2
state=$dir/state pki=$dir/state/pki log=$dir/log
hub=10.200.0.254 # nodeN is 10.200.0.N, and its pods are in 10.244.N.0/24
group=kube-$(cksum <<<"$dir" | cut -d' ' -f1)
export KUBECONFIG=$state/admin.conf KUBECACHEDIR=$state/cache

fail() { echo "cluster.sh: $*" >&2; exit 1; }
within() { # within SECONDS WHAT COMMAND...
  local end=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || fail "no $what: see $log"
    sleep 0.5
  done
}
start() { local name=$1; shift; "$@" >"$log/$name.log" 2>&1 & }
# Process 1 of the cluster. Its arguments are compared, because the number may belong to another process by now.
hub_pid() {
  local parent pid
  parent=$(cat "$state/pid" 2>/dev/null) && pid=$(pgrep -P "$parent") && grep -qzxF -- "$dir" "/proc/$pid/cmdline" && echo "$pid"
}
inside() { nsenter -t "$(hub_pid || fail "no cluster runs in $dir")" -n "$@"; }
hierarchies() { awk '$3 == "cgroup" || $3 == "cgroup2" { print $2 }' /proc/mounts; }

# Moves this shell into the child NAME of its present cgroups.
enter_cgroups() {
  local mount parent
  for mount in $(hierarchies); do
    parent=$mount$(awk -F: -v h="${mount##*/}" '$2 == h || $2 == "name=" h || ($2 == "" && h == "unified") { print $3 }' /proc/self/cgroup)
    mkdir -p "$parent/$1"
    echo "$parent/$1" >>"$state/cgroups"
    if [ -e "$parent/cpuset.cpus" ]; then for file in cpuset.cpus cpuset.mems; do cat "$parent/$file" >"$parent/$1/$file"; done; fi
    # Real nodes do not share their processors with the API server and with kubectl, so here they get the larger part.
    if [ -e "$parent/cpu.shares" ]; then echo 4096 >"$parent/$1/cpu.shares"; fi
    echo $$ >"$parent/$1/cgroup.procs"
  done
}

certificate() { # certificate NAME SUBJECT [ALTERNATIVE_NAMES]: also writes the kubeconfig NAME.conf
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj "$2" -CA "$pki/ca.pem" -CAkey "$pki/ca.key" \
    -addext basicConstraints=CA:FALSE ${3:+-addext "subjectAltName=$3"} -keyout "$pki/$1.key" -out "$pki/$1.pem" 2>/dev/null
  cat >"$state/$1.conf" <<END
{ apiVersion: v1, kind: Config, current-context: test, contexts: [{ name: test, context: { cluster: test, user: test } }],
  clusters: [{ name: test, cluster: { server: "https://$hub:6443", certificate-authority: "$pki/ca.pem" } }],
  users: [{ name: test, user: { client-certificate: "$pki/$1.pem", client-key: "$pki/$1.key" } }] }
END
  sed -i '1i ---' "$state/$1.conf"
}

up() {
  local nodes=${1:-1} program n
  for program in etcd kube-{apiserver,controller-manager,scheduler} kubectl openssl ip pgrep; do command -v $program >/dev/null || fail "$program is not on PATH"; done
  if [ "$nodes" -gt 0 ]; then
    for program in kubelet kube-proxy containerd ctr runc iptables busybox coredns; do command -v $program >/dev/null || fail "$program is not on PATH"; done
    [ -e /sys/fs/cgroup/memory/tasks ] || fail 'nodes need cgroup v1'
  fi
  ! hub_pid >/dev/null || fail "a cluster runs in $dir"
  down
  mkdir -p "$pki" "$log"
  chmod 700 "$state"
  trap down EXIT
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj /CN=test -keyout "$pki/ca.key" -out "$pki/ca.pem" 2>/dev/null
  openssl genrsa -out "$pki/accounts.key" 2048 2>/dev/null
  certificate api /CN=api "IP:$hub,IP:10.96.0.1,DNS:kubernetes,DNS:kubernetes.default,DNS:kubernetes.default.svc,DNS:kubernetes.default.svc.cluster.local"
  certificate admin /O=system:masters/CN=admin
  for n in $(seq "$nodes"); do certificate "node$n" "/O=system:nodes/CN=system:node:node$n"; done

  setsid unshare --net --mount --pid --fork --kill-child --mount-proc "$self" _hub "$dir" "$nodes" </dev/null >"$log/hub.log" 2>&1 &
  echo $! >"$state/pid"
  within 10 namespace hub_pid
  within 180 'API server' inside kubectl get --raw /readyz
  if [ "$nodes" -gt 0 ]; then
    for n in $(seq "$nodes"); do within 60 "containerd on node$n" test -S "$state/node$n/containerd.sock"; done
    base_images
    volumes "$nodes" | inside kubectl create -f - >/dev/null
    for n in $(seq "$nodes"); do within 180 "ready node$n" inside kubectl wait --for=condition=Ready "node/node$n" --timeout=5s; done
  fi
  within 120 'default service account' inside kubectl get serviceaccount default
  trap - EXIT
  echo "up after $SECONDS s with $nodes nodes: $0 run $dir kubectl get nodes"
}

# `pause:local` holds the namespaces of each pod; the busybox has the name by which the manual's examples ask for it.
base_images() {
  local root=$state/busybox applet
  mkdir -p "$root"/{bin,etc,tmp}
  chmod 1777 "$root/tmp"
  cp "$(command -v busybox)" "$root/bin/"
  for applet in $(busybox --list | grep -vx busybox); do ln -s busybox "$root/bin/$applet"; done
  import_image pause:local "$root" '{"Entrypoint":["/bin/sh","-c","trap exit TERM INT; while :; do sleep 86400 & wait; done"],"Env":["PATH=/bin"]}'
  import_image busybox:1.37 "$root" '{"Cmd":["sh"],"Env":["PATH=/bin"]}'
}

# There is no provisioner: each node has eight volumes in the default class, and each of them serves one claim once.
volumes() {
  local n v
  echo '---
{ apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer,
  metadata: { name: local, annotations: { storageclass.kubernetes.io/is-default-class: "true" } } }'
  for n in $(seq "$1"); do for v in $(seq 8); do
    mkdir -p "$state/node$n/volumes/$v"
    echo "---
{ apiVersion: v1, kind: PersistentVolume, metadata: { name: node$n-$v }, spec: { storageClassName: local, capacity: { storage: 10Gi },
  accessModes: [ReadWriteOnce], local: { path: '$state/node$n/volumes/$v' },
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [node$n] }] }] } } } }"
  done; done
}

import_image() { # import_image NAME:TAG ROOT CONFIG: makes an image of a folder
  local name=$1 root=$2 config=$3 work
  work=$(mktemp -d -p "$state")
  tar -C "$root" --numeric-owner -cf "$work/layer.tar" .
  printf '{"os":"linux","architecture":"%s","config":%s,"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
    "$(dpkg --print-architecture)" "$config" "$(openssl dgst -sha256 -r "$work/layer.tar" | cut -d' ' -f1)" >"$work/config.json"
  printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$name" >"$work/manifest.json"
  tar -C "$work" -cf "$work/image.tar" manifest.json config.json layer.tar
  load_image "$work/image.tar"
  rm -r "$work"
}

load_image() {
  printf '%s\n' "$state"/node*/containerd.sock | xargs -P 0 -I SOCKET ctr -a SOCKET -n k8s.io images import "${1:?FILE}" >/dev/null
}

# Process 1: the control plane, the cluster's DNS, and the switch between the nodes.
run_hub() {
  local n
  mount -t tmpfs tmpfs /run
  ip link set lo up
  ip link add switch type bridge
  ip address add $hub/24 dev switch
  ip link set switch up
  # The switch must not filter or redirect what the nodes send to each other.
  sysctl -qw net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=0 net.ipv4.conf.{all,switch}.send_redirects=0
  start etcd etcd --data-dir "$state/etcd" --unsafe-no-fsync --log-level warn
  start apiserver kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address $hub --service-cluster-ip-range 10.96.0.0/16 \
    --tls-cert-file "$pki/api.pem" --tls-private-key-file "$pki/api.key" --client-ca-file "$pki/ca.pem" --authorization-mode Node,RBAC \
    --service-account-{key,signing-key}-file="$pki/accounts.key" --service-account-issuer https://kubernetes.default.svc.cluster.local \
    --kubelet-client-certificate "$pki/admin.pem" --kubelet-client-key "$pki/admin.key" --kubelet-preferred-address-types InternalIP \
    --enable-admission-plugins NodeRestriction --allow-privileged
  within 180 'API server' kubectl get --raw /readyz
  start controller-manager kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
    --node-monitor-grace-period 30s --node-monitor-period 2s \
    --root-ca-file "$pki/ca.pem" --service-account-private-key-file "$pki/accounts.key" --flex-volume-plugin-dir "$state/flex"
  start scheduler kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
  for n in $(seq "$1"); do
    ip netns add "node$n"
    ip link add "node$n" type veth peer name eth0 netns "node$n"
    ip link set "node$n" master switch up
    ip route add "10.244.$n.0/24" via "10.200.0.$n"
    start "node$n" nsenter --net="/run/netns/node$n" unshare --mount --uts --ipc --pid --fork --kill-child --mount-proc "$self" _node "$dir" "$n" "$1"
    echo $! >"$state/node$n.pid"
  done
  if [ "$1" -gt 0 ]; then
    ip route add 10.96.0.0/16 via 10.200.0.1
    # `reload`: a test may add to this file, for instance a zone `consul`.
    printf '%s\n' '. {' 'errors' 'reload 2s' 'kubernetes cluster.local in-addr.arpa {' "kubeconfig $KUBECONFIG test" '}' '}' >"$state/Corefile"
    start coredns coredns -conf "$state/Corefile"
  fi
  while :; do sleep 86400 & wait; done
}

run_node() {
  local n=$1 home=$state/node$1 other mount setting
  if [ -z "${KUBE_IN_CGROUPS:-}" ]; then
    enter_cgroups "$group-node$n"
    KUBE_IN_CGROUPS=1 exec unshare --cgroup "$self" _node "$dir" "$@"
  fi
  hostname "node$n"
  mkdir -p "$home"/{lib,cni} "$log/node$n"
  # The node sees its own network devices, and its own cgroups as the root.
  local mounts
  mounts=$(awk '$3 == "cgroup" || $3 == "cgroup2" { print $2, $3, $4 }' /proc/mounts)
  umount -R /sys
  mount -t sysfs -o ro sysfs /sys
  mount -t tmpfs tmpfs /sys/fs/cgroup
  while read -r mount type options; do mkdir "$mount" && mount -t "$type" -o "$options" "$type" "$mount"; done <<<"$mounts"
  mount -t tmpfs tmpfs /run
  mount --bind "$home/lib" /var/lib
  mount --bind "$log/node$n" /var/log
  # The kubelet would change these for the whole machine. It gets files in their place.
  for setting in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops,keys/root_maxkeys,keys/root_maxbytes}; do
    [ -e "/proc/sys/$setting" ] || continue
    cat "/proc/sys/$setting" >"/run/${setting##*/}"
    mount --bind "/run/${setting##*/}" "/proc/sys/$setting"
  done
  mount --make-rshared /

  ip link set lo up
  ip address add "10.200.0.$n/24" dev eth0
  ip link set eth0 up
  ip route add default via $hub
  for other in $(seq "$2"); do [ "$other" = "$n" ] || ip route add "10.244.$other.0/24" via "10.200.0.$other"; done
  sysctl -qw net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1

  cat >"$home/cni/10-pods.conflist" <<END
{ "cniVersion": "1.0.0", "name": "pods", "plugins": [
  { "type": "bridge", "bridge": "cni0", "isDefaultGateway": true, "hairpinMode": true, "ipam": { "type": "host-local", "subnet": "10.244.$n.0/24" } },
  { "type": "portmap", "capabilities": { "portMappings": true } } ] }
END
  # restrict_oom_score_adj: containers do not ask for a better OOM score than containerd has, which would need CAP_SYS_RESOURCE.
  cat >"$home/containerd.toml" <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.zfs"]
grpc.address = "$home/containerd.sock"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "pause:local"
restrict_oom_score_adj = true
disable_apparmor = true
cni = { bin_dir = "${CNI_PATH:-/usr/lib/cni}", conf_dir = "$home/cni" }
END
  cat >"$home/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix://$home/containerd.sock
authentication: { x509: { clientCAFile: "$pki/ca.pem" } }
nodeLeaseDurationSeconds: 12
clusterDomain: cluster.local
clusterDNS: [$hub]
resolvConf: ""
cgroupDriver: cgroupfs
failCgroupV1: false
failSwapOn: false
oomScoreAdj: $(cat /proc/self/oom_score_adj)
maxOpenFiles: $(ulimit -Hn)
volumePluginDir: /var/lib/kubelet/volume-plugins
evictionHard: { memory.available: 100Mi, nodefs.available: 100Mi, imagefs.available: 100Mi }
imageGCHighThresholdPercent: 100
END
  start "node$n/containerd" containerd --config "$home/containerd.toml"
  within 60 containerd test -S "$home/containerd.sock"
  start "node$n/kubelet" kubelet --config "$home/kubelet.yaml" --kubeconfig "$state/node$n.conf" --node-ip "10.200.0.$n" --housekeeping-interval 30s
  # The size of the conntrack table belongs to the whole machine, and stays.
  start "node$n/kube-proxy" kube-proxy --kubeconfig "$KUBECONFIG" --cluster-cidr 10.244.0.0/16 --conntrack-max-per-core 0 --oom-score-adj "$(cat /proc/self/oom_score_adj)"
  while :; do sleep 86400 & wait; done
}

down() {
  local pid
  if pid=$(hub_pid); then
    kill -KILL "$pid"
    within 60 'end of the cluster' test ! -e "/proc/$pid/ns/pid"
  fi
  if [ -e "$state/cgroups" ]; then within 60 'removal of its cgroups' remove_cgroups; fi
  rm -rf "$state"
}
remove_cgroups() {
  local path status=0
  while read -r path; do [ ! -d "$path" ] || find "$path" -depth -type d -delete || status=1; done <"$state/cgroups"
  return $status
}

case $verb in
  up) up "$@" ;;
  run) pid=$(hub_pid) || fail "no cluster runs in $dir"; exec nsenter -t "$pid" -n env -u http_proxy -u https_proxy -u HTTP_PROXY -u HTTPS_PROXY "$@" ;;
  load-image) load_image "$@" ;;
  kill-node)
    pid=$(hub_pid) || fail "no cluster runs in $dir"
    nsenter -t "$pid" -p kill -KILL "$(cat "$state/node${1:?N}.pid")"
    inside ip link set "node$1" down
    rm "$state/node$1/containerd.sock" ;;
  down) down ;;
  _hub) run_hub "$@" ;;
  _node) run_node "$@" ;;
  *) fail "unknown command $verb" ;;
esac
