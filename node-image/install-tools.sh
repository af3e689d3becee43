#!/bin/sh
# Turns Debian 13 into a node without Quorate. It runs as one step of the build, so that the files that it removes take no space.
set -eu
umask 022
cd "$(dirname "$0")"
. ./conda.sh

packages='
  busybox-static ca-certificates conntrack containernetworking-plugins curl dnsmasq-base etcd-client etcd-server
  init-system-helpers iproute2 iptables kmod less netbase nfs-common nftables open-iscsi openssl procps socat systemd systemd-sysv zstd
'
runtime_packages='containerd runc'
course_packages='bash-completion dbus iputils-ping net-tools openssh-client openssh-server sudo vim wget'
conda_packages=nodejs=24
# kubectl supports the API servers that are within one minor version of its own.
kubectl_minors='36|37|38'

case $QUORATE_NODE_VARIANT in
  full) packages="$packages $course_packages" conda_packages="$conda_packages $helm_package" ;;
  compact) ;;
  *) echo 'QUORATE_NODE_VARIANT must be full or compact.' >&2; exit 1 ;;
esac
case $(dpkg --print-architecture) in
  amd64 | arm64) ;;
  *) echo 'The base image must be Debian for amd64 or arm64.' >&2; exit 1 ;;
esac
work=$PWD
trusted=$work/trusted.pem

# `quorate up` shows these lines as its progress.
step() { echo "==> $1"; }

# Each file is optional. Debian's image has no CAs, so `quorate up` sends public-ca.crt for an HTTPS mirror.
collect_cas() {
  for file in /etc/ssl/certs/ca-certificates.crt public-ca.crt extra-ca.crt; do
    if [ -e $file ]; then cat $file; echo; fi
  done > "$trusted"
  # apt downloads as an unprivileged user.
  chmod 755 .
}

apt_get() {
  DEBIAN_FRONTEND=noninteractive apt-get -qy -o Acquire::Retries=3 -o Acquire::https::CaInfo="$trusted" -o Dpkg::Use-Pty=0 "$@"
}

install_debian_packages() {
  step 'downloading Debian packages'
  collect_cas
  if [ -n "${QUORATE_APT_MIRROR:-}" ]; then
    # This also turns /debian-security into MIRROR-security.
    find /etc/apt -type f \( -name '*.sources' -o -name '*.list' \) \
      -exec perl -pi -e 's{https?://deb\.debian\.org/debian}{$ENV{QUORATE_APT_MIRROR}}' {} +
  fi
  # This tells the packages not to start their services.
  printf '#!/bin/sh\nexit 101\n' > /usr/sbin/policy-rc.d
  chmod 755 /usr/sbin/policy-rc.d
  apt_get update --error-on=any
  apt_get install --no-install-recommends --download-only $packages
  step 'installing Debian packages'
  apt_get install --no-install-recommends $packages
  # A pod network's installer can replace a hard link, but not a symbolic link whose target its container lacks.
  mkdir -p /opt/cni/bin
  cp -lL /usr/lib/cni/* /opt/cni/bin/
}

# Runs apt with only Debian 14 as its source. apt verifies that source as usual, and the node's own sources stay as they are.
next_apt_get() {
  apt_get -o Dir::Etc::SourceList="$work/next.list" -o Dir::Etc::SourceParts=- -o Dir::State::Lists="$work/next-lists" "$@"
}

# A mirror may lack Debian 14, or have an index that has expired. Downloads from it then fail.
read_next_index() {
  step 'downloading the index of Debian 14'
  mirror=${QUORATE_APT_MIRROR:-http://deb.debian.org/debian}
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg target=Packages] $mirror forky main" > next.list
  mkdir -p next-lists/partial
  next_apt_get update --error-on=any || step 'Warning: apt cannot download or verify the index of Debian 14 from this mirror.'
}

# Takes a directory to create, the function that runs apt, and packages.
download() (
  rm -rf "$1" && mkdir "$1" && chown _apt "$1" && cd "$1" && apt=$2 && shift 2 && $apt download "$@"
)

# Debian 13's containerd 1.7 and runc 1.1 lack stable features of Kubernetes. The newer packages must do with Debian 13's libraries.
install_runtime() {
  step 'downloading containerd from Debian'
  if download runtime next_apt_get $runtime_packages && apt_get install --no-install-recommends ./runtime/*.deb; then return; fi
  apt_get install --no-install-recommends $runtime_packages
  step 'Warning: the nodes get containerd 1.7, which has no user namespaces, strict supplemental groups or recursive read-only mounts.'
}

# Takes the function that runs apt.
unpack_kubectl() {
  download kubectl "$1" kubectl && dpkg-deb --extract kubectl/kubectl_*.deb kubectl && kubectl/usr/bin/kubectl version --client
}

# Debian 13's kubectl is too old. The upstream distribution installs its own /usr/bin/kubectl.
install_kubectl() {
  step 'downloading kubectl from Debian'
  unpack_kubectl next_apt_get || unpack_kubectl apt_get
  install -D kubectl/usr/bin/kubectl /opt/quorate-lab/bin/kubectl
  install -D -m 644 -t /usr/share/doc/kubectl kubectl/usr/share/doc/kubectl/copyright
  kubectl_version=$(dpkg-deb --field kubectl/kubectl_*.deb Version)
  echo "$kubectl_version" | grep -Eq "^1\.($kubectl_minors)\." ||
    step "Warning: the nodes get kubectl ${kubectl_version%%[+-]*}, because the Debian mirror has none within the supported version skew."
}

install_conda_packages() (
  step 'downloading conda-forge packages'
  collect_cas
  # conda writes this path into the libraries, so it must be one that only root can create.
  mkdir /opt/conda-forge
  cd /opt/conda-forge
  SSL_CERT_FILE=$trusted
  conda_install $conda_packages
  if [ "$QUORATE_NODE_VARIANT" = full ]; then copy_helm; fi
  install -D conda/bin/node /opt/quorate-lab/bin/node
  install -D -t /opt/quorate-lab/lib $(ldd conda/bin/node | grep -o "$PWD/[^ ]*")
  cd /
  rm -r /opt/conda-forge
  /opt/quorate-lab/bin/node --version
)

# The image's name depends only on this script, whereas the mirrors' versions change.
record_versions() {
  {
    echo "debian $(cat /etc/debian_version)"
    dpkg-query --show --showformat='${Package} ${Version}\n' $runtime_packages containernetworking-plugins etcd-server systemd
    echo "kubectl $kubectl_version"
    echo "nodejs $(/opt/quorate-lab/bin/node --print process.versions.node)"
  } > /opt/quorate-lab/versions
}

disable_services() {
  find /etc/systemd/system /etc/systemd/user -type l ! -lname /dev/null -delete
  rm -f /etc/rc?.d/S* /usr/sbin/policy-rc.d
  # This generator would make sshd listen on additional sockets.
  mkdir -p /etc/systemd/system-generators
  ln -sf /dev/null /etc/systemd/system-generators/systemd-ssh-generator
}

remove_identity() {
  # If the file were missing instead of empty, systemd would enable every service at the first boot.
  : > /etc/machine-id
  rm -f /var/lib/dbus/machine-id /etc/ssh/ssh_host_*
  # iscsid.service replaces this line with a random name.
  echo GenerateName=yes > /etc/iscsi/initiatorname.iscsi
}

# open-iscsi depends on udev, which never runs on a node.
remove_hardware_database() {
  rm -rf /usr/lib/udev/hwdb.d/* /usr/lib/udev/hwdb.bin
  ln -sf /dev/null /etc/systemd/system/systemd-hwdb-update.service
}

# The engine copies /var into a volume for each node.
shrink_var() {
  apt-get clean
  rm -rf /var/lib/apt/lists/* /var/cache/debconf/*-old /var/lib/dpkg/*-old
  find /var/log -type f -delete
  mkdir -p /usr/lib/sysimage
  mv /var/lib/dpkg /usr/lib/sysimage/
  ln -s /usr/lib/sysimage/dpkg /var/lib/dpkg
}

install_debian_packages
read_next_index
install_runtime
install_kubectl
install_conda_packages
record_versions
disable_services
remove_identity
remove_hardware_database
shrink_var
step 'saving the image'
