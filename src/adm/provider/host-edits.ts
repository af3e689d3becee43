/** The `engines` field of package.json. */
export const oldestNode = '20.19'

/** The shell functions with which provision.sh changes a host's configuration files. None of them loses an administrator's settings. */
export const hostEdits = `# back_up FILE copies the file to an unused, hidden name.
back_up() {
  [ -e "$1" ] || return 0
  local prefix="\${1%/*}/.\${1##*/}.before-quorate" number=1
  while [ -e "$prefix.$number" ]; do number=$((number + 1)); done
  cp -p "$1" "$prefix.$number"
  echo "[provision] Saved $1 as $prefix.$number"
}

# add_line FILE LINE appends the line unless the file has it.
add_line() {
  if grep -qsxF "$2" "$1"; then return; fi
  if [ -s "$1" ] && [ -n "$(tail -c 1 "$1")" ]; then echo >> "$1"; fi
  echo "$2" >> "$1"
}

# check_node DIRECTORY fails if the directory has a Node.js with which Quorate cannot be installed.
check_node() {
  [ -e "$1/node" ] || return 0
  local found
  found=$("$1/node" --version || true)
  case $found in
    v*) if printf '%s\\n' v${oldestNode} "$found" | sort -CV && PATH=$1:$PATH command -v npm > /dev/null; then return; fi ;;
  esac
  echo "cannot install Quorate with $1/node ($found): it needs Node.js ${oldestNode} or later, and npm. Upgrade or remove that Node.js." >&2
  return 1
}

# disable_swap FILE turns the swap entries into comments.
disable_swap() {
  sed -i --follow-symlinks -E '/^[^#].*\\sswap\\s/ s/^/#/' "$1"
}

# set_node_ip FILE ADDRESS keeps the kubelet's other flags.
set_node_ip() {
  if grep -qsE "^[^#]*--node-ip=$2\\b" "$1"; then return; fi
  back_up "$1"
  if grep -qsE '^[^#]*--node-ip[= ]' "$1"; then
    sed -i --follow-symlinks -E "s/^([^#]*--node-ip)[= ][^ \\"']*/\\1=$2/" "$1"
  elif grep -qs '^KUBELET_EXTRA_ARGS=' "$1"; then
    sed -i --follow-symlinks -E "s/^KUBELET_EXTRA_ARGS=[\\"']?/&--node-ip=$2 /" "$1"
  else
    add_line "$1" "KUBELET_EXTRA_ARGS=--node-ip=$2"
  fi
}`
