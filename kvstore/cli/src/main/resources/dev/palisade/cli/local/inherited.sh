# shellcheck shell=sh
# Options that the environment has for every Java program, such as those of the user's application.
# The launcher reads this file if JAVA_TOOL_OPTIONS, JDK_JAVA_OPTIONS or _JAVA_OPTIONS is set.

# Prints the options in $1, one a line. Quotes stay, and a value stays with its option.
split_options() (
  set -f
  option=
  for word in $1; do
    case $option in
    *[\"\']*) open=$(printf %s "$option" | sed -E "s/\"[^\"]*\"|'[^']*'//g") ;;
    *) open= ;;
    esac
    case $open in
    *[\"\']*) start=quoted ;;
    *) start=$word ;;
    esac
    case $start in
    [@-]*)
      [ -z "$option" ] || printf '%s\n' "$option"
      option=$word
      ;;
    *) option=${option:+$option }$word ;;
    esac
  done
  [ -z "$option" ] || printf '%s\n' "$option"
)

# Whether option $1 can keep a JVM from starting. A trial would run an agent twice, so one that
# exists is trusted.
may_stop_java() {
  case $1 in
  *[\"\']*) return 1 ;;
  -javaagent:* | -agentpath:*)
    file=${1#*:}
    [ ! -f "${file%%=*}" ]
    ;;
  -agentlib:jdwp=*suspend=n* | -Xrunjdwp:*suspend=n*) return 0 ;; # Its port may be in use.
  -agentlib:* | -Xrun*) return 1 ;;
  -Djava.security.manager* | -Djava.system.class.loader=* | -Dcom.sun.management.*) return 0 ;;
  -D*) return 1 ;;
  esac
}

# Sets $fitting to the options of variable $1 that a JVM can start with. The other arguments are
# that JVM. $tried_NAME keeps the options of each variable that have passed a trial.
fit_variable() {
  name=$1
  shift
  eval "given=\${$name:-}"
  fitting=
  while IFS= read -r option; do
    case $option in
    '') continue ;;
    # Palisade's JVMs, and those that they start, choose their own collectors.
    -XX:+UseSerialGC | -XX:+UseParallelGC | -XX:+UseG1GC | -XX:+UseZGC | -XX:+UseShenandoahGC)
      case "$given ${PALISADE_JVM:-}" in *-XX:-Use*GC*) ;; *) continue ;; esac
      ;;
    esac
    if may_stop_java "$option"; then
      eval "before=\$tried_$name"
      # shellcheck disable=SC2154 # set by eval
      eval "tried_$name=\"\$before \$option\""
      if [ "$one_by_one" = true ] && ! starts "$@"; then
        eval "tried_$name=\$before"
        printf "palisade: ignoring '%s' of %s, because Palisade's JVM does not start with it\n" "$option" "$name" >&2
        continue
      fi
    fi
    fitting=${fitting:+$fitting }$option
  done <<END
$(split_options "$given")
END
}

starts() {
  JAVA_TOOL_OPTIONS=$tried_JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS=$tried_JDK_JAVA_OPTIONS \
    _JAVA_OPTIONS=$tried__JAVA_OPTIONS "$@" -XX:ErrorFile=/dev/null -version </dev/null >/dev/null 2>&1
}

# Removes from the three variables what keeps this JVM from starting; "$@" is its command without
# the class. Options that depend on each other pass together, so single trials come second.
fit_inherited_options() {
  for one_by_one in false true; do
    tried_JAVA_TOOL_OPTIONS='' tried_JDK_JAVA_OPTIONS='' tried__JAVA_OPTIONS=''
    for variable in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do
      fit_variable "$variable" "$@"
      if [ -n "$fitting" ]; then export "$variable=$fitting"; else unset "$variable"; fi
    done
    doubtful=$tried_JAVA_TOOL_OPTIONS$tried_JDK_JAVA_OPTIONS$tried__JAVA_OPTIONS
    if [ -z "$doubtful" ] || [ "$one_by_one" = true ] || starts "$@"; then return 0; fi
    # If it does not start without them either, its own error says why.
    tried_JAVA_TOOL_OPTIONS='' tried_JDK_JAVA_OPTIONS='' tried__JAVA_OPTIONS=''
    starts "$@" || return 0
  done
}
