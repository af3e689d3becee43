# Functions that install programs from conda-forge. They work in the current directory.
# micromamba has a pinned checksum, and verifies each package against the checksum in the channel's index.

helm_package=kubernetes-helm==4.2.0

# Installs packages in ./conda. The arguments are those of `micromamba create`.
conda_install() {
  micromamba=micromamba-2.9.0-0.tar.bz2
  case $(uname -m) in
    x86_64) platform=linux-64 micromamba_sha256=8761c382127e6363bd9e0a2451aa3ef90d071a79133f736e2f759a3bf13040dd ;;
    aarch64) platform=linux-aarch64 micromamba_sha256=e705ffeed90ce0659eb546e4b1e1028c9eaf0bc9cc854867b19ac5ce0ba5852f ;;
    *) echo 'Programs can be downloaded from conda-forge only for amd64 and arm64.' >&2; exit 1 ;;
  esac
  channel=${QUORATE_CONDA_MIRROR:-https://conda.anaconda.org/conda-forge}

  curl --fail --silent --show-error --location --retry 3 --connect-timeout 30 --speed-time 60 ${SSL_CERT_FILE:+--cacert "$SSL_CERT_FILE"} \
    --output $micromamba "$channel/$platform/$micromamba"
  echo "$micromamba_sha256  $micromamba" | sha256sum --check
  busybox tar -xjf $micromamba bin/micromamba
  HOME=$PWD bin/micromamba create --yes --no-rc --root-prefix "$PWD/mamba" --prefix "$PWD/conda" \
    ${SSL_CERT_FILE:+--ssl-verify "$SSL_CERT_FILE"} --override-channels --channel "$channel" "$@"

  mkdir -p /usr/share/doc/conda-forge
  find mamba -type d -path '*/info/licenses' | while read -r licenses; do
    cp -rT "$licenses" "/usr/share/doc/conda-forge/$(basename "${licenses%/info/licenses}")"
  done
}

# Copies Helm from ./conda. On the target's file system, the last step is atomic.
copy_helm() {
  install conda/bin/helm helm
  HOME=$PWD ./helm version
  mv helm /usr/local/bin/
}
