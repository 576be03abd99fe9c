# shellcheck shell=bash
# Functions that the scripts share, including those in lib/. Sourcing this file changes the working directory to the root
# of the repository. CALLER_DIR keeps the caller's, so that relative paths on the command line can be resolved.
#
# All scripts must work in bash 3.2 with BSD tools, as on macOS. In bash 3.2, expanding an empty array under "set -u" is
# an error, so an array that may be empty is written ${array[@]+"${array[@]}"}.

CALLER_DIR=$PWD
# Switch from the C locale to UTF-8. In the C locale, a JVM cannot open a file whose path has non-ASCII characters, so
# the JVM could not even load its jars from such a checkout.
if [[ $(locale charmap 2>/dev/null) == ANSI_X3.4-1968 && $(locale -a 2>/dev/null) == *[Cc].[Uu][Tt][Ff]* ]]; then
  export LC_ALL=C.UTF-8
fi
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$ROOT" || exit 1
export CALLER_DIR ROOT

say() { printf '%s\n' "==> $*"; }

die() {
  printf '%s\n' "${0##*/}: $*" >&2
  exit 1
}

# skip CHECK REASON: reports that a check cannot run, in the form that scripts/test collects.
skip() {
  echo "Skipped $1: $2"
  has_skipped=yes
}

# Exits with an error if a check was skipped although the variable CI is set.
refuse_skips_in_ci() {
  [[ ! ${CI:-} || ! ${has_skipped:-} ]] || die "CI must not skip checks, so this run fails."
}

# shellcheck source=scripts/lib/install.sh
source "$ROOT/scripts/lib/install.sh"
# shellcheck source=scripts/lib/jdk.sh
source "$ROOT/scripts/lib/jdk.sh"
# shellcheck source=scripts/lib/build.sh
source "$ROOT/scripts/lib/build.sh"
# shellcheck source=scripts/lib/python.sh
source "$ROOT/scripts/lib/python.sh"
