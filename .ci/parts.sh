# What `run` and `deep` share. A run consists of parts, ends at the first that fails, and prints `N passed, N failed, N skipped` last.
# An argument names the only part to run, after the parts that all others need.
set -uo pipefail
only=${1:-}
names=$(grep -oE '\b(part|beside) "[^"]+"' "$0" | cut -d'"' -f2)
if [ -n "$only" ] && ! grep -qxF -- "$only" <<<"$names"; then
  printf 'There is no part "%s". The parts are:\n%s\n' "$only" "$names" >&2
  exit 2
fi
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 1
export CI=true

log=$(mktemp -d)
touch "$log/counts" "$log/durations"
# Hundreds of processes load the same dependencies and strip the types of the same sources.
export NODE_COMPILE_CACHE=$log/compile-cache
# The compiler, Kubernetes, Docker and Consul are Go programs. With more memory they spend less of the two cores on collecting garbage.
export GOGC=300 GOMEMLIMIT=2GiB
export LICTOR_CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/lictor-ci
export LICTOR_CONSUL=$LICTOR_CACHE/consul/consul LICTOR_ENVOY=$LICTOR_CACHE/envoy/envoy LICTOR_PROGRAMS=$LICTOR_CACHE/conda
# The engine ends too, if .ci/containers started one.
trap 'kill $(cat "$log/dockerd.pid" 2>/dev/null) 2>/dev/null; rm -rf "$log"' EXIT

# record NAME COMMAND...: runs COMMAND, and notes its duration and its closing counts. A command without such counts is one check.
record() {
  local name=$1 started=$SECONDS out status counts
  case $name in "${only:-$name}" | programs | 'types and build') ;; *) return ;; esac
  shift
  out=$(mktemp -p "$log")
  echo "=== $name"
  "$@" </dev/null 2>&1 | tee "$out"
  status=${PIPESTATUS[0]}
  counts=$(grep -E '^[0-9]+ passed, [0-9]+ failed(, [0-9]+ skipped)?$' "$out" | tail -n 1 | tr -dc '0-9 ')
  read -r passed failed skipped <<<"${counts:-$((status == 0)) 0}"
  if [ "$status" -ne 0 ] && [ "$failed" -eq 0 ]; then failed=1; fi
  echo "$passed $failed ${skipped:-0}" >>"$log/counts"
  printf '%5d s  %s (exit %d)\n' $((SECONDS - started)) "$name" "$status" | tee -a "$log/durations"
  # A failure is repeated at the very end, because often only the end of a long record is kept.
  if [ "$failed" -ne 0 ]; then { echo "=== failed: $name"; tail -n 120 "$out"; } >>"$log/failures"; fi
}

# part NAME COMMAND...: runs a part, and ends the run if that or one in the background has failed.
part() {
  record "$@"
  if [ -e "$log/failures" ]; then finish; fi
}

# beside NAME COMMAND...: starts a part in the background. Its output is printed when it has ended.
beside() {
  printf '%s\n' "$(record "$@")" &
}

# join: waits for the parts in the background, and ends the run if one has failed.
join() {
  wait
  if [ -e "$log/failures" ]; then finish; fi
}

finish() {
  wait
  cat "$log/failures" 2>/dev/null
  echo "=== durations, $SECONDS s in all"
  cat "$log/durations"
  awk '{ p += $1; f += $2; s += $3 } END { printf "\n%d passed, %d failed, %d skipped\n", p, f, s; exit f > 0 }' "$log/counts"
  exit
}

pnpm() { npx --yes "$(node -p 'require("./package.json").packageManager')" "$@"; }

# Installs the system's packages and the programs with which Lictor is tested. The programs are kept for the next run.
install_programs() {
  .ci/install-packages && .ci/containers "$log/dockerd.pid" && scripts/fetch-consul.sh "$LICTOR_CACHE/consul" &&
    scripts/fetch-envoy.sh "$LICTOR_CACHE/envoy" && scripts/fetch-programs.sh "$LICTOR_CACHE/conda"
}
