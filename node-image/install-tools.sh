#!/bin/sh
# Turns Debian 13 into a node without Quorate. It runs as one step of the build, so that the files that it removes take no space.
set -eu
umask 022
cd "$(dirname "$0")"
. ./conda.sh

packages='
  busybox-static ca-certificates conntrack containerd containernetworking-plugins curl dnsmasq-base etcd-client etcd-server
  init-system-helpers iproute2 iptables kmod less netbase nfs-common nftables open-iscsi openssl procps runc socat systemd systemd-sysv
'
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
trusted=$PWD/trusted.pem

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

# Unpacks the kubectl package in a new directory. The other arguments are options for apt.
unpack_kubectl() (
  mkdir "$1" && chown _apt "$1" && cd "$1" && shift && apt_get "$@" download kubectl && dpkg-deb --extract kubectl_*.deb .
)

# Debian 13's kubectl is too old, so this takes the next release's. apt verifies it, and the node's own sources stay as they are.
unpack_next_kubectl() {
  mirror=${QUORATE_APT_MIRROR:-http://deb.debian.org/debian}
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg target=Packages] $mirror forky main" > next.list
  mkdir -p next-lists/partial
  set -- -o Dir::Etc::SourceList="$PWD/next.list" -o Dir::Etc::SourceParts=- -o Dir::State::Lists="$PWD/next-lists"
  apt_get "$@" update --error-on=any && unpack_kubectl kubectl "$@" && kubectl/usr/bin/kubectl version --client
}

# The upstream distribution installs its own /usr/bin/kubectl.
install_kubectl() {
  step 'downloading kubectl from Debian'
  # A mirror may have only the base image's release.
  if ! unpack_next_kubectl; then
    rm -rf kubectl
    unpack_kubectl kubectl
  fi
  install -D kubectl/usr/bin/kubectl /opt/quorate-lab/bin/kubectl
  install -D -m 644 -t /usr/share/doc/kubectl kubectl/usr/share/doc/kubectl/copyright
  version=$(dpkg-deb --field kubectl/kubectl_*.deb Version)
  echo "$version" | grep -Eq "^1\.($kubectl_minors)\." ||
    step "Warning: the nodes get kubectl ${version%%[+-]*}, because the Debian mirror has none within the supported version skew."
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
install_kubectl
install_conda_packages
disable_services
remove_identity
remove_hardware_database
shrink_var
step 'saving the image'
