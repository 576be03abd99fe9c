# shellcheck shell=bash
# Finds and installs the programs that the scripts and the tests need.

# Debian packages of servers such as etcd are unpacked here, because installing them would start system services.
TOOLS=$ROOT/target/tools

is_installed() {
  [[ $(dpkg-query -W -f '${Status}' "$1" 2>/dev/null) == *" installed" ]]
}

# has_packages CHECK PACKAGE...: succeeds if each Debian package, or a program of that name, is installed. Otherwise it
# reports that CHECK is skipped.
has_packages() {
  local package
  for package in "${@:2}"; do
    command -v "$package" >/dev/null || is_installed "$package" || {
      skip "$1" "$package is missing (on Debian or Ubuntu: apt-get install ${*:2})"
      return 1
    }
  done
}

may_install() {
  [[ -e /etc/debian_version && $(id -u) == 0 ]] && command -v apt-get >/dev/null
}

update_package_lists() {
  [[ ${are_lists_fresh:-} ]] || apt-get -qq update || say "apt-get update failed; using the existing package lists"
  are_lists_fresh=yes
}

# apt_install PACKAGE...: installs the Debian packages, or exits with apt's output if that fails.
apt_install() {
  local output
  say "installing $*"
  update_package_lists
  output=$(DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "$@" 2>&1) ||
    die "apt-get could not install $*:"$'\n'"$output"
}

# apt_unpack PACKAGE...: downloads the Debian packages and unpacks them into $TOOLS, without installing them.
apt_unpack() {
  local package
  say "unpacking $* into $TOOLS"
  update_package_lists
  mkdir -p "$TOOLS"
  for package in "$@"; do
    (cd "$TOOLS" && apt-get -qq -o APT::Sandbox::User=root download "$package" && dpkg-deb -x "$package"_*.deb . &&
      rm "$package"_*.deb) || die "apt-get could not download $package (see above)."
  done
}

# Sets DEBIAN_MIRROR to the address from which this machine installs Debian's packages. Fails without root on Debian.
find_debian_mirror() {
  may_install || return 1
  update_package_lists
  # shellcheck disable=SC2016 # apt replaces the field's name.
  DEBIAN_MIRROR=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
  [[ $DEBIAN_MIRROR ]]
}

# apt_in DIR SUITE ARGUMENT...: runs apt-get on one suite of DEBIAN_MIRROR, with its lists and downloads in DIR. It
# changes no system file.
apt_in() {
  mkdir -p "$1/lists/partial" "$1/archives/partial"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $DEBIAN_MIRROR $2 main" >"$1/sources.list"
  apt-get -qq -o "Dir::Etc::SourceList=$1/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::Cache=$1" \
    -o "Dir::State::Lists=$1/lists" -o Dir::State::status=/dev/null -o APT::Sandbox::User=root "${@:3}"
}

# conda_install NAME PACKAGE...: installs the packages from conda-forge into $TOOLS/NAME, unless the directory already
# holds them or micromamba is missing.
conda_install() {
  local prefix=$TOOLS/$1 output
  shift
  [[ $(cat "$prefix/installed" 2>/dev/null) != "$*" ]] && command -v micromamba >/dev/null || return 0
  say "installing $* into $prefix"
  rm -rf "$prefix"
  output=$(micromamba create -y -p "$prefix" -c conda-forge --override-channels "$@" 2>&1) ||
    die "micromamba could not install $*:"$'\n'"$output"
  echo "$*" >"$prefix/installed"
}

# npm_install NAME DIR: installs the packages of DIR/package-lock.json into DIR, unless it already holds them.
npm_install() {
  ! cmp -s "$2/package-lock.json" "$2/node_modules/.installed" || return 0
  say "installing $1 into $2"
  (cd "$2" && npm ci --loglevel=error --no-audit --no-fund && cp package-lock.json node_modules/.installed) ||
    die "npm could not install $1."
}

install_torch() {
  # Use torch 2.13, because conda-forge has no grpcio that can be installed together with torch 2.14.
  conda_install torch python=3.11 pytorch-cpu=2.13.0 numpy=2.4.6 cryptography=50.0.2 grpcio=1.83.1 protobuf=7.35.1
}

# find_tool PROGRAM: prints the path of an installed or unpacked program, or fails.
find_tool() {
  PATH=$PATH:/usr/sbin:$TOOLS/usr/bin:$TOOLS/usr/sbin command -v "$1"
}
