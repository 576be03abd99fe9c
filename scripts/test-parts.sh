# shellcheck shell=bash
# Defines which phases make up the default run of scripts/test, and each of its parts.

# Three tables assign the Java tests to the parts of --all. Each part must take at most 30 minutes on two cores. A class
# belongs to the first row that matches it. The last row matches every class, so a new test cannot be left out.
#
# The randomized tests in the first two rows each take many minutes, so they would make the part unit too long.
UNIT_PARTS='
simulations   BootstrapSimulationTest,MemberSimulationTest
models        ClusterSimulationTest,HealthPropertiesTest
unit          *Test'
# This table is for the system tests that can share the machine and need no browser. Keep the classes that form MongoDB
# clusters in separate parts, because the checks of joining members time out when they compete for the cores.
SYSTEM_PARTS='
mongodb       MongoRecipeIT
recipes       *RecipeIT
addresses     RecipeAddressIT
cluster-tls   ClusterTlsIT,SystemdServiceIT
versions      ServerUpgradeIT,ServerGuidesIT
disasters     *DisasterGuideIT
recovery      GaleraRecoveryIT,MemberReplacementIT
health        HealthSituationsIT
supervisor    **/supervisor/*IT
kubernetes    **/helm/*IT
arm           ArmIT
distribution  **/distribution/**/*IT,**/docs/*IT
frameworks    **/frameworks/*IT
clients       **/interop/*IT
cluster       **/cluster/*IT,**/enrollment/*IT
gateway       *IT'
# This table is for the tests that are tagged "alone".
LOAD_PARTS='
fleet-load    LargeFleetIT
cluster-load  **/cluster/*IT,**/enrollment/*IT
client-load   **/frameworks/*IT,**/interop/*IT
gateway-load  *IT,*Test'
# The Python modules that have a part of their own. The part python runs all others.
PYTHON_NETWORK=(test_addresses test_gossip_sites)
PYTHON_TRAINING=(test_agent_crashes test_gossip_learning test_relaunch test_rendezvous test_torchrun)
# Each push upgrades from .ci/last-release. The part upgrade-first does so from this release, whose clients must work too.
FIRST_RELEASE=3d02498fc
# These parts use none of the files that scripts/package builds, which takes three minutes.
# shellcheck disable=SC2034 # scripts/test reads this variable.
UNPACKAGED_PARTS='lint|e2e|upgrade|upgrade-first|unit|simulations|models|slurm'
UNPACKAGED_PARTS+='|mongodb|recipes|addresses|disasters|recovery|health|supervisor|frameworks'

# Prints the parts of --all. The part e2e is not among them, because the others include its tests.
list_parts() {
  printf '%s\n' lint unit simulations models python python-network python-training slurm browser etcd \
    upgrade upgrade-first
  awk 'NF { print $1 }' <<<"$SYSTEM_PARTS$LOAD_PARTS"
}

# classes_of PART TABLE: prints Surefire's patterns for the classes of PART. Fails if PART is not in TABLE.
classes_of() {
  local name patterns earlier=
  while read -r name patterns; do
    [[ $name == "$1" ]] && echo "$patterns$earlier" && return
    earlier+=${name:+,!${patterns//,/,!}}
  done <<<"$2"
  return 1
}

other_python_modules() {
  local file module
  for file in gateway-client/python/tests/test_*.py; do
    module=$(basename "$file" .py)
    [[ " ${PYTHON_NETWORK[*]} ${PYTHON_TRAINING[*]} " == *" $module "* ]] || printf '%s ' "$module"
  done
}

# The three suites run together, so that each can use the cores while the others wait for a server.
run_default_tests() {
  side_by_side \
    "phase unit java_tests '*Test' '!(lincheck | fuzz)' -T 2" \
    "phase system java_tests '*IT' ''" \
    "phase python python_tests default"
}

# run_parts PART...: runs the parts one after another. If the parts are just lint and e2e, they run at the same time,
# because the e2e tests mostly wait.
run_parts() {
  local part
  if [[ $* == "lint e2e" || $* == "e2e lint" ]]; then
    side_by_side "run_part lint" "run_part e2e"
  else
    for part in "$@"; do
      run_part "$part"
    done
  fi
}

run_unit_tests() {
  phase "$1" java_tests "$(classes_of "$1" "$UNIT_PARTS")" '!(lint | lincheck | fuzz | alone)' -T 2 -Dtest.jvms=2
}

# upgrade_from PART RELEASE
upgrade_from() {
  phase "$1-build" scripts/build-earlier-release "$2"
  phase "$1" java_tests '*IT' upgrade -Dtest.jvms=2 "-Drollcall.release=$2"
}

run_part() {
  local classes
  case $1 in
    lint)
      phase lint scripts/lint
      phase lint-tests java_tests '*Test,*IT' lint
      ;;
    e2e)
      side_by_side \
        "phase e2e-unit java_tests '*Test' 'e2e & !long'; phase e2e-python python_tests e2e" \
        "phase e2e-system java_tests '*IT' 'e2e & !(long | upgrade)' -Dtest.jvms=2"
      ;;
    unit)
      run_unit_tests unit
      # Lincheck and Jazzer instrument every class that is loaded, so each needs a separate JVM.
      phase concurrency java_tests '*LincheckTest' ''
      phase fuzz java_tests '*FuzzTest' ''
      ;;
    simulations | models) run_unit_tests "$1" ;;
    python)
      side_by_side "phase python python_tests all $(other_python_modules)" "phase python-newest python_tests newest"
      ;;
    python-network) phase "$1" python_tests all "${PYTHON_NETWORK[@]}" ;;
    python-training) phase "$1" python_tests all "${PYTHON_TRAINING[@]}" ;;
    slurm) phase slurm python_tests slurm ;;
    browser) phase browser java_tests '*IT' browser -Dtest.jvms=2 ;;
    etcd) phase etcd java_tests '*IT' etcd -Drollcall.store=etcd ;;
    upgrade) upgrade_from "$1" "$(<.ci/last-release)" ;;
    upgrade-first) upgrade_from "$1" "$FIRST_RELEASE" ;;
    *)
      if classes=$(classes_of "$1" "$SYSTEM_PARTS"); then
        phase "$1" java_tests "$classes" '!(lint | browser | alone | upgrade)' -Dtest.jvms=3 # They mostly wait.
      else
        phase "$1" java_tests "$(classes_of "$1" "$LOAD_PARTS")" alone
      fi
      ;;
  esac
}
