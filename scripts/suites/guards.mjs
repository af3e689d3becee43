// Assigns each path the long tests that are most likely to notice a mistake in it. They add to CI, and the release check covers the rest.

/**
 * @typedef {object} Guard A whole suite, or a part of one.
 * @property {string} suite
 * @property {string} [file] The name of a test file, without its folder and ".test.ts".
 * @property {Record<string, string>} [options]
 * @property {number} [minutes] The estimated duration with those options.
 */

/** @type {(suite: string) => Guard} */
const whole = (suite) => ({ suite })
/** @type {(suite: string) => (file: string) => Guard} */
const fileOf = (suite) => (file) => ({ suite, file })
/** @type {(focus: string, minutes: number) => Guard} */
const conformance = (focus, minutes) => ({ suite: 'conformance', options: { FOCUS: focus, PROCS: '8' }, minutes })

const recovery = fileOf('recovery')
const lab = fileOf('lab')
const docker = fileOf('docker')
const faults = fileOf('faults')
const interrupted = fileOf('interrupted')
const distribution = fileOf('distribution')

const differential = { suite: 'differential', options: { MINUTES: '1', SEEDS: '2' }, minutes: 4 }
const wine = { suite: 'wine', options: { ONLY: 'smoke,src/base' }, minutes: 7 }
const mutants = { suite: 'mutants', options: { COUNT: '10' }, minutes: 10 }
const rehearsals = { suite: 'rehearse', options: { COUNT: '4' }, minutes: 10 }
const fuzz = { suite: 'fuzz', options: { FUZZ_SECONDS: '5' }, minutes: 4 }

// These are also stages of the release check.
export const soak = { suite: 'soak', options: { MINUTES: '2' }, minutes: 3 }
export const sequences = { suite: 'sequences', options: { CLUSTER: 'stacked,external,compact', SEED: '1', COUNT: '2' }, minutes: 7 }
export const install = { suite: 'install', options: { TEST: 'npm 11' }, minutes: 5 }
export const containerd = { suite: 'runtimes', options: { CONTAINERD: '2' }, minutes: 2 }
export const faultSample = { suite: 'faults', options: { TEST: 'the sample of' }, minutes: 15 }

/** No long suite checks these paths more closely than CI does. */
const onlyCi = []

/**
 * A folder ends with a slash, and the longest path that matches a file applies. Every folder in src/ must be listed.
 * A long test file also guards itself.
 * @type {Record<string, Guard[]>}
 */
export const guards = {
  'src/base/': [fuzz],
  'src/base/node/': [wine, recovery('killed-commands')],
  'src/api/': [differential],
  'src/api/codec/': [differential, fuzz],
  'src/api/cel/': [conformance('AdmissionPolicy', 3), fuzz],
  'src/api/version.ts': [whole('versions'), whole('differential'), whole('conformance')],
  'src/pki/': [recovery('init'), fuzz],
  'src/manifests/': [recovery('init'), lab('upgrade')],
  'src/storage/': [soak],
  'src/storage/embedded/': [soak, recovery('killed-processes')],
  'src/storage/etcd/': [soak, recovery('etcd-recovery')],
  'src/storage/etcd/fence/': [faults('fenced-api-server'), faults('fencing'), sequences],
  'src/client/': [recovery('init')],
  'src/client/informers/': [lab('five-hosts'), recovery('etcd-recovery')],
  'src/client/leader-election/': [lab('five-hosts'), recovery('endpoint')],
  'src/apiserver/': [differential, conformance('FieldValidation|Discovery|Aggregat|API priority|sig-cli', 4)],
  'src/apiserver/admission/': [conformance('AdmissionWebhook|AdmissionPolicy|ResourceQuota|LimitRange|RuntimeClass', 5)],
  'src/apiserver/webhooks/': [conformance('Webhook', 4)],
  'src/apiserver/authn/': [conformance('sig-auth', 4)],
  'src/apiserver/authz/': [conformance('sig-auth', 4)],
  'src/apiserver/cacher/': [soak, conformance('Watchers|chunking', 8)],
  'src/apiserver/crd/': [differential, conformance('CustomResource', 4)],
  'src/apiserver/kubelet-connector/': [recovery('real-node')],
  'src/apiserver/lifecycle/': [lab('five-hosts')],
  'src/apiserver/registry/': [differential, soak],
  'src/controllers/': [conformance('sig-apps|Garbage collector|ResourceQuota|sig-network. Endpoint', 12)],
  'src/controllers/host-path-provisioner/': [recovery('node-volumes'), lab('user-data')],
  'src/controllers/node-lifecycle/': [recovery('worker'), rehearsals],
  'src/controllers/taint-eviction/': [conformance('NoExecuteTaintManager', 6)],
  'src/scheduler/': [conformance('sig-scheduling', 6), rehearsals],
  'src/kubelet/': [recovery('real-node'), conformance('sig-node', 9)],
  'src/kubelet/cgroups/': [recovery('systemd-node'), { suite: 'vm', options: { STEPS: 'limits' }, minutes: 60 }],
  'src/kubelet/eviction/': [recovery('worker'), recovery('node-volumes')],
  'src/kubelet/fleet/': [rehearsals],
  'src/kubelet/runtimes/cri/': [recovery('cri-runtime'), recovery('real-node'), containerd],
  'src/kubelet/runtimes/cri/known-runtimes.ts': [whole('cri-dockerd'), whole('runtimes')],
  'src/kubelet/runtimes/sim/': onlyCi,
  'src/kubelet/shutdown/': [recovery('systemd-node')],
  'src/kubelet/volumes/': [recovery('node-volumes'), conformance('sig-storage', 8)],
  'src/proxy/': [recovery('kube-proxy'), recovery('three-hosts'), conformance('sig-network. Services', 4)],
  'src/dns/': [recovery('cluster-dns'), conformance('sig-network. DNS', 3), fuzz],
  'src/network/': [recovery('network-agent'), recovery('pod-network'), recovery('iptables-chains'), lab('ip-families')],
  'src/network/cni/': [recovery('pod-network'), whole('flannel')],
  'src/lb/': [recovery('endpoint'), lab('five-hosts'), sequences],
  'src/metrics-server/': [lab('ip-families')],
  'src/component-base/': [recovery('three-hosts')],
  'src/components/': [recovery('three-hosts'), recovery('init')],
  'src/dependencies/': [mutants],
  'src/test-pods/': [faults('e2e')],
  'src/availability/': onlyCi,
  'src/copy/': [rehearsals],
  'src/adm/': [recovery('init')],
  'src/adm/backups/': [faults('backups')],
  'src/adm/compact/': [docker('compact')],
  'src/adm/etcd/': [
    recovery('etcd-recovery'),
    recovery('external-etcd'),
    interrupted('hosts'),
    faults('etcd-recover'),
    faults('etcd-survivors'),
    sequences,
  ],
  'src/adm/machine/': [recovery('init'), interrupted('unavailable')],
  'src/adm/phases/': [recovery('init'), interrupted('hosts'), interrupted('unavailable')],
  'src/adm/phases/reset/': [recovery('lifecycle'), interrupted('hosts')],
  'src/adm/phases/upgrade/': [lab('upgrade'), interrupted('hosts')],
  'src/adm/timers/': [faults('backups')],
  'src/adm/upgrade/': [lab('upgrade')],
  'src/adm/preflight/': [recovery('preflight'), { suite: 'stock', options: { DEBIAN: '13' }, minutes: 10 }],
  'src/adm/provider/': [recovery('endpoint'), whole('vagrant')],
  'src/adm/service/': [recovery('lifecycle')],
  'src/crictl/': [recovery('host-software'), lab('course-commands')],
  'src/local/': [lab('contract')],
  'src/local/config/kind/': [docker('kind')],
  'src/local/engine/': [docker('contract'), docker('mishaps'), whole('podman')],
  'src/local/home/': [recovery('killed-commands'), recovery('up-recovery'), wine],
  'src/local/images/': [recovery('up-containers'), containerd],
  'src/local/linux/boot-mounts.ts': [recovery('up-containers'), lab('contract')],
  'src/local/linux/container-host/': [recovery('up-containers'), containerd],
  'src/local/providers/hosts/': [lab('contract'), docker('contract')],
  'src/local/providers/hosts/control-plane-services/': [faults('services')],
  'src/local/providers/hosts/drivers/containers/': [docker('contract'), docker('mishaps'), docker('user-data'), docker('save')],
  'src/local/providers/hosts/fenced.ts': [faults('fencing')],
  'src/local/providers/hosts/recover.ts': [faults('etcd-recover'), sequences],
  'src/local/providers/hosts/saved/': [docker('save')],
  'src/local/providers/hosts/software/': [recovery('host-software'), docker('contract')],
  'src/local/providers/hosts/tools/': [lab('course-commands')],
  'src/local/providers/hosts/upstream/': [distribution('mixed'), docker('upstream')],
  'src/local/providers/hosts/upstream/packages/': [whole('course')],
  'src/local/providers/hosts/user-mounts.ts': [lab('user-data'), docker('user-data')],
  'src/local/providers/processes/': [recovery('up-recovery'), recovery('killed-commands')],
  'src/local/providers/processes/node-process/upstream/': [distribution('local')],
  'src/local/providers/processes/store/': [recovery('up-recovery'), recovery('killed-commands'), sequences],
  'src/local/providers/processes/upstream.ts': [distribution('local')],
  'src/local/saved/': [docker('save'), docker('contract')],
  'src/local/status/': [lab('contract'), sequences],
  'src/local/upstream/': [distribution('local')],
  'src/local/upstream/envtest/': [distribution('envtest')],
  'src/doctor/': [mutants],
  'src/doctor/bundle/': onlyCi,
  'src/doctor/host/': [faultSample],
  'src/doctor/host/control-plane/': [faults('control-plane')],
  'src/doctor/host/control-plane/etcd/': [faults('control-plane'), sequences],
  'src/doctor/host/differences/': [faults('peers')],
  'src/doctor/host/network/': [faults('network')],
  'src/doctor/host/pki/': [faults('pki')],
  'src/doctor/host/worker/': [faults('worker')],
  'src/doctor/probe/': [faults('e2e')],
  'src/e2e/': [faults('e2e')],
  'src/drills/': [recovery('drill'), faults('api-drills')],
  'src/drills/cluster/etcd/': [faults('etcd-drills')],
  'src/drills/hosts/': [faults('worker')],
  'src/drills/hosts/control-plane/': [faults('control-plane')],
  'src/drills/hosts/network/': [faults('network')],
  'src/drills/hosts/pki/': [faults('pki')],
  'src/drills/hosts/pressure/': [faults('pressure')],
  'src/drills/hosts/services/': [faults('services')],
  'src/drills/hosts/tasks/': [faults('tasks'), faults('installing')],
  'src/drills/random/': [mutants],
  'src/design/': [whole('designs')],
  'src/dashboard/': [recovery('failover')],
  'src/sdk/': onlyCi,
  'src/explore/': [recovery('explore')],
  'src/rehearse/': [rehearsals],
  'src/cli/': onlyCi,
  'src/cli/adm/': [recovery('init'), recovery('etcd-recovery')],
  'src/cli/drill/': [recovery('drill')],
  'src/cli/explore/': [recovery('explore')],
  'src/cli/kind/': [docker('kind')],
  'src/cli/local/': [recovery('up-recovery')],
  'src/cli/standalone/': [recovery('three-hosts')],

  'bin/': [install, wine],
  'node-image/': [docker('contract'), docker('compact'), whole('podman')],
  'action.yml': [install],
  '.npmrc': [install],
  'package.json': [install, wine],
  'package-lock.json': [install, whole('arm')],
  'scripts/': [wine],
  'scripts/build.mjs': [install, wine],
  'scripts/replace-files.mjs': [install, wine],
  'scripts/release/': onlyCi,
  'scripts/suites/': onlyCi,
  'docs/guides/installing.md': [install],
  'docs/guides/kubeadm-course.md': [whole('course')],
  'docs/hosts/deploy.md': [whole('stock')],
  'docs/hosts/diagnosing-nodes.md': [faults('diagnosing-nodes')],
  'docs/hosts/stacked-etcd.md': [whole('stock')],

  'test/support/engine/': [docker('contract'), whole('podman')],
  'test/support/hosts/': [recovery('three-hosts')],
  'test/support/kubernetes/': [differential, conformance('sig-cli', 3)],
  'test/system/dashboard/': [recovery('failover')],
  'test/system/explore/': [recovery('explore')],
  'test/lab/clusters/': [whole('lab')],
  'test/lab/course/': [whole('course')],
  'test/lab/cri-dockerd/': [whole('cri-dockerd')],
  'test/lab/docker/': [whole('docker')],
  'test/lab/faults/': [whole('faults')],
  'test/lab/flannel/': [whole('flannel')],
  'test/lab/interrupted/': [whole('interrupted')],
  'test/lab/mutants/': [mutants],
  'test/lab/podman/': [whole('podman')],
  'test/platforms/arm/': [whole('arm')],
  'test/platforms/designs/': [whole('designs')],
  'test/platforms/install/': [install],
  'test/platforms/runtimes/': [containerd],
  'test/platforms/stock/': [whole('stock')],
  'test/platforms/vagrant/': [whole('vagrant')],
  'test/platforms/vm/': [whole('vm')],
  'test/platforms/wine/': [wine],
  'test/stress/fuzz/': [fuzz],
  'test/stress/mutation/': [{ suite: 'mutation', options: { MUTATE: 'src/lb/virtual-ip/rules.ts' }, minutes: 2 }],
  'test/stress/history/': [soak],
  'test/stress/sequences/': [sequences],
  'test/upstream/conformance/': [whole('conformance')],
  'test/upstream/differential/': [differential],
  'test/upstream/distribution/': [whole('distribution')],
  'test/upstream/e2e/': [whole('upstream-e2e')],
  'test/upstream/rehearse/': [rehearsals],
  'test/upstream/versions/': [whole('versions')],
}
