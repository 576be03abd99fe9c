# shellcheck shell=bash
# Selects the JDK and Maven.

# JVM options for short-lived programs. The first two speed up startup. The last two suppress the warnings that the JVM
# prints about Netty and protobuf.
# shellcheck disable=SC2034 # The scripts read the variable.
SHORT_JVM=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED
  --sun-misc-unsafe-memory-access=allow)

# jdk_release PROGRAM: finds the JDK that contains PROGRAM, and prints the path of that JDK's "release" file, which
# states its version. Fails if there is no such file.
jdk_release() {
  local program=$1 link
  while link=$(readlink "$program"); do
    [[ $link == /* ]] || link=${program%/*}/$link
    program=$link
  done
  [[ -e ${program%/*}/../release ]] && echo "${program%/*}/../release"
}

# is_jdk BIN: succeeds if BIN is the bin directory of a complete 64-bit JDK, version 25 or later. Neither protoc, which
# the build runs, nor the gateway's TLS library is available for 32-bit ARM.
is_jdk() {
  local release version pattern='(JAVA_VERSION="|javac )([0-9]+)'
  [[ -x $1/java && -x $1/javac ]] || return 1
  # Read the version from the JDK's release file if there is one, because "javac -version" is slow to start.
  if release=$(jdk_release "$1/javac"); then
    version=$(<"$release")
  else
    version=$("$1/javac" -version 2>&1) || return 1
  fi
  [[ ! $version =~ OS_ARCH=\"(arm|aarch32|x86|i.86)\" && $version =~ $pattern ]] && ((BASH_REMATCH[2] >= 25))
}

# Finds a JDK 25 or later, and sets PATH and JAVA_HOME so that the scripts and Maven use that JDK. Fails if none exists.
find_jdk() {
  local javac home
  if [[ -n ${JAVA_HOME:-} ]] && is_jdk "$JAVA_HOME/bin"; then
    PATH=$JAVA_HOME/bin:$PATH
    return
  fi
  if javac=$(command -v javac) && is_jdk "$(dirname "$javac")"; then
    unset JAVA_HOME
    return
  fi
  for home in /usr/lib/jvm/*; do
    if is_jdk "$home/bin"; then
      export JAVA_HOME=$home PATH=$home/bin:$PATH
      return
    fi
  done
  return 1
}

need_jdk() {
  find_jdk && return
  if may_install; then
    update_package_lists
    ! apt-cache show openjdk-25-jdk-headless >/dev/null 2>&1 || apt_install openjdk-25-jdk-headless
  fi
  find_jdk || die "Rollcall needs a 64-bit JDK 25 or later. Install one, or set JAVA_HOME."
}

need_maven() {
  need_jdk
  command -v mvn >/dev/null || die "Rollcall needs Maven 3.10 or later. Install Maven, and run this script again."
}
