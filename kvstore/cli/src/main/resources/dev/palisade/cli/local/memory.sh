# shellcheck shell=sh
# Sets the limits that the JVM of a server needs before it starts; MemoryPlan derives all others.
# The launcher sources this, and ServerProgram runs it for the nodes that it starts.
# It needs a function 'fail'. docs/operate/sizing.md has the figures.

# Sets 'mib' to the share of one server among $1 on this machine, from 640 to 4096. Together they
# take a quarter of the machine, and at most three quarters of their container or service.
# $2 is the root of the file system, for tests.
share_of_machine() {
  machine=0
  if [ -r "$2/proc/meminfo" ]; then
    read -r _ kib _ <"$2/proc/meminfo"
    machine=$((kib / 1024))
  elif bytes=$(sysctl -n hw.memsize 2>/dev/null); then
    machine=$((bytes / 1048576))
  fi
  mib=$((machine / 4))
  limit_of_groups "$2"
  if [ -n "$limit" ]; then mib=$((limit - limit / 4 < mib ? limit - limit / 4 : mib)); fi
  mib=$((mib / $1))
  mib=$((mib < 640 ? 640 : mib > 4096 ? 4096 : mib))
}

# Sets 'limit' to the lowest limit of this process's control groups in MiB; empty if there is none.
limit_of_groups() {
  limit=
  [ -r "$1/proc/self/cgroup" ] || return 0
  while IFS=: read -r _ controllers group; do
    case ,$controllers, in
    ,,) heed_groups "$1/sys/fs/cgroup" "$group" ;;
    *,memory,*)
      heed_groups "$1/sys/fs/cgroup/memory" "$group"
      heed_groups "$1/sys/fs/cgroup/$controllers" "$group"
      ;;
    esac
  done <"$1/proc/self/cgroup"
}

# Lowers 'limit' to those of the group $2 below $1, and of each group above it.
heed_groups() {
  above=${2%/}
  while :; do
    for file in memory.max memory.high memory.limit_in_bytes; do
      if [ -r "$1$above/$file" ] && read -r bytes <"$1$above/$file"; then heed_bytes "$bytes"; fi
    done
    # Only here does a container of version 1 see the limits of the groups around it.
    if [ -r "$1$above/memory.stat" ]; then
      heed_bytes "$(sed -n 's/^hierarchical_memory_limit //p' "$1$above/memory.stat" 2>/dev/null)"
    fi
    case $above in
    */*) above=${above%/*} ;;
    *) return 0 ;;
    esac
  done
}

# For no limit, version 2 says 'max', and version 1 a number of 19 or 20 digits.
heed_bytes() {
  case $1 in
  '' | *[!0-9]* | ???????????????????*) return 0 ;;
  esac
  if [ -z "$limit" ] || [ $(($1 / 1048576)) -lt "$limit" ]; then limit=$(($1 / 1048576)); fi
}

# Sets 'more' to the MiB that one of $1 servers has beyond the 640 for which server.options is
# made, and 'memory' to the flags of the JVM that share them out.
size_server() {
  case ${PALISADE_JVM:-} in
  *-Xmx* | *MaxHeapSize=*) own_heap=true ;;
  *) own_heap=false ;;
  esac
  case ${PALISADE_MEMORY:-} in
  '') if $own_heap; then mib=640; else share_of_machine "$1" "${2:-}"; fi ;;
  *[!0-9]*[!0-9]* | [!0-9]*) mib= ;;
  *[gG]) mib=$((${PALISADE_MEMORY%?} * 1024)) ;;
  *[mM]) mib=${PALISADE_MEMORY%?} ;;
  *) mib= ;;
  esac
  [ -n "$mib" ] || fail "PALISADE_MEMORY is '$PALISADE_MEMORY'; expected a size such as 1500m or 2g"
  more=$((mib - 640))
  [ "$mib" -ge 384 ] || fail "PALISADE_MEMORY is '$PALISADE_MEMORY', but a server needs at least 384m"
  memory="-XX:MaxDirectMemorySize=$((more < 0 ? 52 + (mib - 384) * 52 / 256 : 104 + more / 10))m"
  if [ -n "${PALISADE_MEMORY:-}" ] || ! $own_heap; then memory="$memory -Dpalisade.memory.mib=$mib"; fi
  limit_of_groups "${2:-}"
  if [ -n "$limit" ]; then memory="$memory -Dpalisade.memory.limit.mib=$((limit / $1))"; fi
  if ! $own_heap; then
    # From a heap of 32 GiB on, every reference would take twice the room.
    grown=$((more < 44000 ? more : 44000))
    heap=$((more < 0 ? 213 + (mib - 384) * 171 / 256 : 384 + grown * 7 / 10))
    memory="$memory -Xmx$((heap - heap % 2))m -XX:MaxNewSize=$((64 + grown / 12))m"
  fi
  [ "$more" -ge 384 ] || return 0
  # Each trim walks through the holes in the cache of the database, and stops its readers.
  memory="$memory -XX:TrimNativeHeapInterval=60000"
  # Huge pages make memory cheaper to reach, above all in a virtual machine, but some 20 MiB more
  # are resident. That is a good trade where the operator has set this much aside for the node.
  if [ -n "${PALISADE_MEMORY:-}" ] &&
    grep -qs '\[madvise\]' "${2:-}/sys/kernel/mm/transparent_hugepage/enabled"; then
    memory="$memory -XX:+UseTransparentHugePages"
  fi
}
