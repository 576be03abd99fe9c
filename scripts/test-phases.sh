# shellcheck shell=bash disable=SC2154 # scripts/test sets maven_options, repeat_options and coverage.
# Runs the phases of scripts/test, and summarizes their logs. A phase is a command that reports failure through its exit
# status. It prints a line "Skipped TEST: REASON" for what it could not run, and "Failed test: TEST" for each failure.
# Into the file $reports/repeat, it writes the command that repeats those of its tests that are added as arguments.

LOGS=$ROOT/target/test-logs

begin_phases() {
  rm -rf "$LOGS"
  mkdir -p "$LOGS"
  say "testing Rollcall (logs: $LOGS)"
  show_progress 15 running_phases &
  progress=$!
  trap 'kill "$progress" 2>/dev/null' EXIT
  trap 'echo && exit 130' INT # Make Ctrl-C stop the whole run instead of only the current phase.
  set +e                      # After a failed phase, the remaining ones should still run.
}

# phase NAME COMMAND...: runs the command, which may write files into the directory $reports. Prints the number of tests
# and the time taken, followed by any errors. Returns the command's exit status.
phase() {
  local name=$1 reports=$LOGS/$1 status=0 TIMEFORMAT='%R %U %S'
  shift
  mkdir -p "$reports"
  touch "$reports/failed" # The phase counts as failed until it has succeeded, because this shell may be killed.
  { time (ROLLCALL_TEST_LOGS=$reports "$@" >"$reports/output.log" 2>&1); } 2>"$reports/time" || status=$?
  tr , . <"$reports/time" | awk -v name="$name" -v tests="$(count_tests "$reports/output.log")" \
    '{ printf "%-19s %11s %5.0f s wall %5.0f s CPU\n", name, tests ? tests " tests" : "", $1, $2 + $3 }'
  if ((status)); then
    errors_in "$reports/output.log" | awk 'NR <= 40 { print "    " substr($0, 1, 300) }'
  else
    rm "$reports/failed"
  fi
  return "$status"
}

# Prints one line that names each running phase, with the number of tests that it has finished or its build's state.
running_phases() {
  local directory tests state line=
  for directory in "$LOGS"/*; do
    [[ -e $directory/output.log && ! -s $directory/time ]] || continue
    # Surefire prints a line for each class, and unittest one for each test.
    tests=$(awk '/Tests run: .* -- in / { count += $4 }
      /(^| \.\.\. )(ok|FAIL|ERROR)$/ { count++ }
      END { print count + 0 }' "$directory/output.log")
    if ((tests)); then
      state="$tests test"
      ((tests == 1)) || state+=s
    elif [[ ! -e $directory/repeat ]] && grep -q 'Scanning for projects' "$directory/output.log"; then
      state=$(build_progress "$directory/output.log")
    else
      state=running
    fi
    line+="${line:+, }${directory##*/} ($state)"
  done
  echo "${line:-between two phases}"
}

# side_by_side COMMAND...: runs the commands at the same time, and fails if any of them fails. Background jobs would
# ignore Ctrl-C, so the commands run as a pipeline instead, although no data passes between them.
side_by_side() {
  (($#)) || return 0
  { { trap 'exit 130' INT && eval "$1"; } </dev/null >&3 3>&- | side_by_side "${@:2}"; } 3>&1
}

# count_tests LOG...: prints how many tests ran, from the totals that Surefire and unittest print.
count_tests() {
  awk '/^\[[A-Z]+\] Tests run: .*Skipped: [0-9]+$/ { count += $4 - $NF }
    /^Ran [0-9]+ tests? in / { count += $2 }
    /^(OK|FAILED) .*skipped=/ { sub(/.*skipped=/, ""); count -= $0 }
    END { print count + 0 }' "$@"
}

# errors_in LOG: prints the summary of the failed tests, or else Maven's errors, or else the end of the log.
errors_in() {
  sed -En '/^\[ERROR\] (Failures|Errors): *$/,/^\[ERROR\] Tests run/p; /^(FAIL|ERROR): /,/^$/p' "$1" | grep . ||
    grep -E '^\[ERROR\]|^\[WARNING\].*/main/.*\.java:' "$1" || tail -n 20 "$1"
}

# failed_tests DIRECTORY: prints the tests that have failed in the phase whose logs are in DIRECTORY. If there are too
# many to read, it prints their classes instead.
failed_tests() {
  local tests
  tests=$(grep -a '^Failed test: ' "$1/output.log" | sed 's/^Failed test: //' | sort -u)
  (($(wc -l <<<"$tests") <= 20)) || tests=$(sed -E 's/(#|\.test_)[^.]*$//' <<<"$tests" | sort -u)
  grep . <<<"$tests"
}

# Names the failed tests, and prints the commands that repeat only those. Phases with the same command share a line.
print_failed_tests() {
  local directory
  for directory in "$LOGS"/*; do
    [[ ! -e $directory/failed || ! -e $directory/repeat ]] ||
      failed_tests "$directory" | COMMAND=$(<"$directory/repeat") awk '{ print $0 "\t" ENVIRON["COMMAND"] }'
  done | awk -F '\t' '
    seen[$0]++ { next }
    NR == 1 { print "Failed tests:" }
    !($2 in tests) { commands[++count] = $2 }
    { print "  " $1; tests[$2] = tests[$2] " \047" $1 "\047" }
    END {
      if (count) print "To repeat only these tests, run:"
      for (i = 1; i <= count; i++) print "  " commands[i] tests[commands[i]]
    }'
}

# Lists the skipped tests, the failed phases and the failed tests, and exits.
finish() {
  local status=0 directory
  if grep -ah '^Skipped ' "$LOGS"/*/output.log | sort -u | grep . && [[ ${CI:-} ]]; then
    echo "CI must not skip tests, so this run fails."
    status=1
  fi
  for directory in "$LOGS"/*; do
    [[ -e $directory/failed ]] || continue
    echo "FAILED: the phase ${directory##*/}. Its logs are in $directory"
    status=1
  done
  print_failed_tests
  ((status)) || echo "$(count_tests "$LOGS"/*/output.log) passed, 0 failed"
  exit "$status"
}

# maven_goals ARGUMENT...: runs Maven goals on all modules except the BOM, without compiling them again. The goals
# jar:jar and jar:test-jar rebuild nothing here. They run only so that Maven can resolve dependencies between modules.
maven_goals() {
  mvn -B -pl '!gateway-client/bom' "${maven_options[@]}" jar:jar jar:test-jar "$@"
}

# Prints the failed tests in Surefire's reports, as CLASS#METHOD. Surefire 3.6.0 invents a method for a failure in
# @BeforeAll or @AfterAll, which is printed as CLASS. A JVM that has crashed leaves no report, so only the log names it.
print_java_failures() {
  find "$reports" -name 'TEST-*.xml' -exec awk -F '"' '
    /^ *<testcase name="/ {
      method = $2; sub(/[^A-Za-z0-9_].*|^(initialization|execution)Error$/, "", method)
      class = $4; sub(/.*\./, "", class)
    }
    /^ *<(failure|error)[ >]/ { print "Failed test: " class (method ? "#" method : "") }' {} +
  sed -En '/^\[ERROR\] Crashed tests:/{n;s/^\[ERROR\] ([a-z]+\.)+([A-Za-z0-9]+)$/Failed test: \2/p;}' \
    "$reports/output.log"
}

# python_tests TIER [MODULE]...: runs the Python tests of a tier of scripts/test-python.
python_tests() {
  echo "scripts/test-python $1" >"$reports/repeat"
  scripts/test-python "$@"
}

# java_tests CLASSES TAGS [MAVEN_OPTION]...: runs the tests of this run's tier that match both Surefire's patterns
# CLASSES and JUnit's tag expression TAGS, which may be empty.
java_tests() {
  local pattern patterns option
  {
    printf 'scripts/test'
    for option in ${repeat_options[@]+"${repeat_options[@]}"} "${@:3}"; do
      [[ $option != --* && $option != -D* || $option == -Dtest.jvms=* ]] || printf ' %q' "$option"
    done
  } >"$reports/repeat"
  # Without --fail-never, a failed test would skip the modules that depend on its own. With that option, Maven's exit
  # status no longer shows failures, so the result is read from the log below.
  maven_goals --fail-never ${coverage:+-Pcoverage jacoco:prepare-agent@agent} surefire:test "-Dtest=$1" \
    "-Dgroups=$TIER_TAGS${2:+ & ($2)}" -DexcludedGroups= -Dsurefire.failIfNoSpecifiedTests=false \
    "-Dtest.reports=$reports" "-DtempDir=surefire-${reports##*/}" "${@:3}" || return
  # Surefire gives the reason for a skipped test only in its XML report.
  grep -rH --include 'TEST-*.xml' '<skipped' "$reports" |
    sed -E 's/^.*\.([^.]+)\.xml: *<skipped(.*(Exception|Assumption failed): | message=")?([^"]*).*/Skipped \1: \4/'
  print_java_failures
  grep -q 'BUILD SUCCESS' "$reports/output.log" || return
  # Fail if a pattern has matched no test, as after a typing mistake. Surefire's own check for that is turned off,
  # because it would fail in every module that has no matching test.
  IFS=, read -ra patterns <<<"${1%%,!*}"
  for pattern in "${patterns[@]}"; do
    pattern=${pattern%%#*}
    [[ ! $(find "$reports" -name "TEST-*.${pattern##*/}[.$]*") ]] || continue
    echo "[ERROR] No test matches $pattern. The tag \"long\" needs --all, and the tag \"release\" needs --release."
    return 1
  done
}
