#!/bin/sh
# This file is a shell script and a jar: run it, or use java -jar. Launcher.java reads what it sets.

# Save the environment for the program of `run`. This shell has already dropped variables with names
# such as spring.profiles.active. It is saved in parts, because Linux limits the size of a variable.
n=0
for part in $(
  exec 2>/dev/null
  PATH=$PATH:/usr/bin:/bin
  { { cat /proc/$$/environ || env -0; } && printf '\0'; } | base64 | tr -d '\n' | fold -w 65536
); do
  export "HOLDFAST_ENVIRONMENT_$((n += 1))=$part"
done
if [ $n -gt 0 ]; then
  # These options are meant for another JVM, such as that of the service in this container.
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  # Without a locale, as under cron, a JVM can neither read nor pass on anything but ASCII.
  # The program of `run` gets the saved environment, and so keeps its own locale.
  export LC_ALL=C.UTF-8
fi

# Mark all descendants with a unique limit for file locks. Linux does not enforce that limit, and a
# process keeps it when it loses its parent, clears its environment or changes its user.
if [ -r /proc/self/limits ] && now=$(command -p date +%s); then
  export HOLDFAST_MARK="$now$$"
  { ulimit -S -x "$HOLDFAST_MARK" || ulimit -S -w "$HOLDFAST_MARK"; } 2>/dev/null
fi

java=${JAVA_HOME:+$JAVA_HOME/bin/}java
options="-XX:+IgnoreUnrecognizedVMOptions -Xlog:disable -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
classes=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast.jsa

# A JVM that cannot start exits with 1, which here means that the lock is held. So try it first.
starts() {
  "$java" $options -XX:ErrorFile=/dev/null -XX:-CreateCoredumpOnCrash $HOLDFAST_JAVA_OPTIONS "$@" \
    --dry-run -jar "$0" </dev/null
}

# It also exits with 1 if it cannot write the archive.
has_room() {
  mkdir -p "$1" && [ -w "$1" ] && [ "$(df -Pk "$1" | awk 'NR == 2 { print $4 }')" -gt 102400 ]
}

# The JVM starts faster with an archive of the classes that it loads. At a terminal the
# first command writes one; elsewhere, as in a container, it is only used if it is intact.
set -- -jar "$0" "$@"
if [ "$classes" -nt "$0" ] &&
  starts -Xshare:on -XX:+VerifySharedSpaces -XX:SharedArchiveFile="$classes" >/dev/null 2>&1; then
  set -- -XX:SharedArchiveFile="$classes" "$@"
elif [ -t 1 ] && { has_room "${classes%/*}" && starts -Xshare:on; } >/dev/null 2>&1; then
  set -- -XX:ArchiveClassesAtExit="$classes" "$@"
elif ! starts >&2; then
  echo "holdfast: Cannot start $java. It needs Java 25 or newer; check JAVA_HOME and HOLDFAST_JAVA_OPTIONS." >&2
  exit 70
fi

# The second line turns SIGQUIT from a thread dump into an event: see Signals.java.
exec "$java" $options \
  -XX:+UnlockDiagnosticVMOptions -XX:-DisplayVMOutput -XX:+PrintClassHistogram -XX:+DisableAttachMechanism \
  $HOLDFAST_JAVA_OPTIONS "$@"
