# shellcheck shell=sh
# Sizes a server. The launcher sources this, and ServerProgram runs it for the nodes that it starts.
# It needs a function 'fail'. docs/limits.md has the figures.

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
  if [ -r "$2/proc/self/cgroup" ]; then
    while IFS=: read -r _ controller group; do
      case $controller in
      '') heed_limits "$2/sys/fs/cgroup" "$group" memory.max ;;
      memory) heed_limits "$2/sys/fs/cgroup/memory" "$group" memory.limit_in_bytes ;;
      esac
    done <"$2/proc/self/cgroup"
  fi
  mib=$((mib / $1))
  mib=$((mib < 640 ? 640 : mib > 4096 ? 4096 : mib))
}

# Lowers 'mib' to fit the file $3 in the group $2 below $1, and in each group above it.
heed_limits() {
  group=${2%/}
  while :; do
    if [ -r "$1$group/$3" ] && read -r limit <"$1$group/$3" && [ "$limit" != max ]; then
      limit=$((limit / 1048576))
      limit=$((limit - limit / 4))
      mib=$((limit < mib ? limit : mib))
    fi
    case $group in
    */*) group=${group%/*} ;;
    *) return 0 ;;
    esac
  done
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
  [ "$more" -ge 0 ] || fail "PALISADE_MEMORY is '$PALISADE_MEMORY', but a server needs at least 640m"
  memory="-XX:MaxDirectMemorySize=$((128 + more / 10))m
    -Dpalisade.block.cache.mib=$((24 + more / 3))"
  if $own_heap; then
    memory="$memory -Xms64m" # The JVM would refuse a maximum heap below our initial one.
  else
    # A restart replays what the memtables held, so they do not grow without end.
    memory="$memory -Xmx$((324 + more / 2))m -Xms$((256 + more / 3))m -Xmn$((64 + more / 12))m
      -Dpalisade.memtable.mib=$((more < 1664 ? 12 + more / 32 : 64))
      -Dpalisade.value.cache.mib=$((more < 16000 ? more / 32 : 500))
      -Dpalisade.version.cache.mib=$((more < 16000 ? 12 + more / 16 : 1012))"
  fi
  [ "$more" -ge 384 ] || return 0
  # Each trim walks through the holes in the cache of the database, and stops its readers.
  memory="$memory -XX:TrimNativeHeapInterval=60000"
  # Huge pages make memory cheaper to reach, above all in a virtual machine, but more is resident.
  if grep -qs '\[madvise\]' /sys/kernel/mm/transparent_hugepage/enabled; then
    memory="$memory -XX:+UseTransparentHugePages"
  fi
}
