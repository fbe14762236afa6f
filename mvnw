#!/usr/bin/env bash
# Runs the Maven version of this project and downloads it once. If tests ran, prints the slowest and the failed ones.
# The goals test and verify print only progress and problems, and keep all output in target/maven.log.
# Needs a JDK; bash, curl and unzip for the first run.
#   MVNW_REPOURL      a Maven repository to fetch from, where Central is not reachable
#   MAVEN_USER_HOME   where Maven is kept, ~/.m2 by default
set -euo pipefail

die() { printf 'mvnw: %s\n' "$*" >&2; exit 1; }

root=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
settings=$root/.mvn/wrapper/maven-wrapper.properties
setting() { sed -n "s/^$1=//p" "$settings" | tr -d '[:space:]'; }

version=$(setting mavenVersion)
expected=$(setting distributionSha512Sum)
[[ $version && $expected ]] || die "mavenVersion or distributionSha512Sum is missing in $settings"

if [[ ${JAVA_HOME:-} ]]; then
  [[ -x $JAVA_HOME/bin/java ]] || die "JAVA_HOME is $JAVA_HOME, which does not contain bin/java"
else
  command -v java >/dev/null || die 'no java found: install a JDK, 17 or newer, or set JAVA_HOME'
fi

# Central answers at "repo." before Maven's group id read backwards.
central() {
  local host='' part
  for part in ${1//./ }; do host=$part${host:+.$host}; done
  echo "https://repo.$host/maven2"
}

sha512() { if command -v sha512sum >/dev/null; then sha512sum "$1"; else shasum -a 512 "$1"; fi | cut -d' ' -f1; }

fetch() {
  local repository=${MVNW_REPOURL:-$(central org.apache.maven)} tool url actual
  for tool in curl unzip; do command -v "$tool" >/dev/null || die "$tool is needed to fetch Maven: install it"; done
  url=${repository%/}/org/apache/maven/apache-maven/$version/apache-maven-$version-bin.zip

  mkdir -p "$dists"
  scratch=$(mktemp -d "$dists/.fetch.XXXXXX")
  trap 'rm -rf "$scratch"' EXIT
  echo "mvnw: fetching Maven $version" >&2
  curl --fail --silent --show-error --location --retry 2 --connect-timeout 20 ${progress:+"$progress"} \
    --output "$scratch/maven.zip" "$url" ||
    die "cannot fetch $url; offline? Set MVNW_REPOURL to a repository within reach"
  actual=$(sha512 "$scratch/maven.zip")
  [[ $actual == "$expected" ]] || die "$url is not the Maven we trust: SHA-512 is $actual, expected $expected"
  unzip -q "$scratch/maven.zip" -d "$scratch" || die "cannot unpack $url"

  # One rename: nobody ever sees half of it. If a run beside this one wins, mv puts ours inside theirs: drop it.
  [[ -d $maven ]] || mv "$scratch/apache-maven-$version" "$maven" || die "cannot write $maven"
  rm -rf "$maven/apache-maven-$version"
  rm -rf "$scratch"
}

dists=${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/dists
maven=$dists/apache-maven-$version-${expected:0:12}
progress=''
[[ ! -t 2 ]] || progress=--progress-bar
[[ -x $maven/bin/mvn ]] || fetch

# The files of tests. In memory where there is room: test servers sync every write, and a disk that is busy with other
# things can hold that up for seconds, which looks like a server that has failed.
memory=/dev/shm
room=$(df -Pk "$memory" 2>/dev/null | awk 'NR == 2 { print $4 }') || true
[[ -w $memory && ${room:-0} -ge 4000000 ]] || memory=${TMPDIR:-/tmp}
scratch=$(mktemp -d "$memory/primacy-tests.XXXXXX")
chmod 755 "$scratch" # Some tests start processes of another user.
trap 'rm -rf "$scratch"' EXIT
started=$scratch/started
touch "$started"

# A run of one test, or of Maven's debug mode, shows everything.
log=''
[[ " $* " != *' test '* && " $* " != *' verify '* ]] || log=$scratch/maven.log
[[ " $* " != *' -Dtest='* && " $* " != *' -X '* ]] || log=''
if [[ $log ]]; then
  shown='Building Primacy|Tests run: [1-9].*[0-9]$|.* (SUCCESS|FAILURE|SKIPPED)( \[.*)?$|Total time'
  mkfifo "$scratch/output"
  tee "$log" <"$scratch/output" | grep --line-buffered -aE "^([^[]|\[[^I]|\[INFO\] ($shown))" &
  exec 3>"$scratch/output"
else
  exec 3>&1
fi
# In the background, so that a signal to this script reaches Maven at once.
"$maven/bin/mvn" -Dtests.directory="$scratch" "$@" <&0 >&3 3>&- &
pid=$!
exec 3>&-
trap 'kill "$pid" 2>/dev/null' INT TERM
status=0
wait "$pid" || status=$?
while kill -0 "$pid" 2>/dev/null; do wait "$pid" || status=$?; done
trap - INT TERM
if [[ $log ]]; then
  wait # For the last lines.
  # Only now, because the goal clean deletes this folder.
  mkdir -p "$root/target" && cp "$log" "$root/target/maven.log"
  echo "Maven's output is in target/maven.log, and that of the tests in MODULE/target/surefire-reports."
fi

mapfile -t reports < <(find "$root" -path '*/target/surefire-reports/*' -name 'TEST-*.xml' -newer "$started")
if ((${#reports[@]})); then
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" "$root/.mvn/wrapper/TestSummary.java" "${reports[@]}" || true
fi
if [[ ${#reports[@]} == 0 && $status == 0 && $* != *skip* ]]; then
  [[ " $* " != *' -Dtest='* ]] || die 'no test matches -Dtest'
  [[ " $* " != *' -Dservice '* ]] || die 'no test ran: -Dservice needs the goal verify, and a module with such tests'
fi
exit "$status"
