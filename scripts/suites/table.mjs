// The test suites. This table drives `make suite`, vitest.config.ts, the scheduled workflow and docs/internals/test-suites.md.
import { leftOut } from './not-on-windows.mjs'

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {string} summary
 * @property {number} minutes A rough duration on two cores, once the downloads and builds are cached.
 * @property {boolean} [inCi] Whether `.ci/run` includes the suite. The scheduled workflow runs the others.
 * @property {('root' | 'Linux' | 'Debian' | 'x86-64')[]} [machine] The requirements for the machine and the user.
 * @property {string[]} [programs] The required programs. requirements.mjs has their Debian packages.
 * @property {string[]} [optionalPrograms] The programs that only some tests use. They are installed if possible.
 * @property {string[]} guards The paths whose changes call for the suite. A folder ends with a slash.
 * @property {Record<string, string>} [options] The environment variables that the suite reads, with a sample value.
 * @property {string[]} [targets] The make targets that prepare the suite. Defaults to `build`.
 * @property {Step[]} steps
 *
 * @typedef {object} Step Runs either a program or Vitest.
 * @property {string} [program] A TypeScript or JavaScript file.
 * @property {import('vitest/node').ProjectConfig} [vitest] The settings of the suite's Vitest project.
 * @property {string[]} [unless] The options that leave out the step.
 */

const containerPrograms = ['containerd', 'runc', 'host-local', 'nft', 'ip', 'busybox', 'conntrack']
const labPrograms = ['kubectl', 'etcd', 'etcdctl', ...containerPrograms]
const imagePrograms = ['dig', 'curl', 'nc.openbsd', 'wget']
const labTools = ['sshd', 'sudo', 'vim', 'netstat', '/usr/share/bash-completion/bash_completion', 'haproxy', 'keepalived', ...imagePrograms]
const criPrograms = ['docker-registry', 'newuidmap', 'slirp4netns']
const enginePrograms = ['kubectl', 'curl', 'runc', 'ip', 'iptables', 'nft', 'dnsmasq']
const containerDriver = ['src/local/engine/', 'src/local/providers/hosts/', 'node-image/', 'test/support/engine/']

/** @type {Pick<Suite, 'machine' | 'programs' | 'optionalPrograms'>} */
const onLab = { machine: ['root', 'Linux'], programs: labPrograms, optionalPrograms: labTools }
const components = ['api', 'apiserver', 'components', 'controllers', 'dns', 'kubelet', 'network', 'proxy', 'scheduler'].map(
  (name) => `src/${name}/`,
)

/** @type {Suite[]} */
const longSuites = [
  {
    ...onLab,
    name: 'lab',
    summary: 'Five-host clusters through failures and an upgrade, IPv6, dual-stack and a rehearsal',
    minutes: 40,
    guards: [
      'src/local/providers/hosts/',
      'src/local/linux/namespaces/',
      'src/adm/phases/upgrade/',
      'src/adm/upgrade/',
      'src/lb/',
      'test/support/hosts/',
      'test/lab/clusters/',
    ],
    steps: [{ vitest: { include: ['test/lab/clusters/*.test.ts'] } }],
  },
  {
    name: 'docker',
    summary: 'Labs in a private Docker engine, as an ordinary user',
    minutes: 35,
    machine: ['root', 'Debian'],
    programs: [...enginePrograms, 'docker', 'dockerd', 'docker-registry', 'busybox'],
    guards: [...containerDriver, 'src/cli/kind/', 'test/lab/docker/'],
    options: { KUBERNETES_DIRS: 'DIRECTORY' },
    steps: [{ vitest: { include: ['test/lab/docker/*.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'cri-dockerd',
    summary: 'Nodes with Docker Engine. Skipped unless cri-dockerd is on the PATH',
    minutes: 10,
    machine: ['root', 'Debian', 'x86-64'],
    programs: ['socat', 'iptables', ...labPrograms],
    optionalPrograms: ['cri-dockerd'],
    guards: ['src/kubelet/runtimes/cri/', 'src/adm/machine/', 'test/lab/cri-dockerd/'],
    steps: [{ vitest: { include: ['test/lab/cri-dockerd/*.test.ts'] } }],
  },
  {
    name: 'podman',
    summary: 'Labs in a private Podman engine, as an ordinary user',
    minutes: 7,
    machine: ['root', 'Debian'],
    programs: [...enginePrograms, 'podman', '/usr/lib/podman/netavark', '/usr/lib/podman/aardvark-dns'],
    guards: [...containerDriver, 'test/lab/podman/'],
    steps: [{ vitest: { include: ['test/lab/podman/*.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'flannel',
    summary: 'Labs with Flannel as their pod network',
    minutes: 10,
    programs: ['go', ...labPrograms],
    guards: ['src/network/cni/', 'src/adm/phases/init/', 'test/lab/flannel/'],
    steps: [{ vitest: { include: ['test/lab/flannel/*.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'faults',
    summary: 'The diagnosis and repair of every host fault',
    minutes: 120,
    guards: ['src/doctor/host/', 'src/doctor/probe/', 'src/drills/hosts/', 'src/e2e/', 'test/lab/faults/'],
    options: { QUORATE_DISTRIBUTION: 'upstream', KUBERNETES_DIRS: 'DIRECTORY' },
    steps: [{ vitest: { include: ['test/lab/faults/*.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'mutants',
    summary: "The doctor's score on generated faults",
    minutes: 30,
    programs: ['go', ...labPrograms, 'haproxy', 'nginx', 'redis-server', 'redis-cli', 'memcached', 'php', 'perl'],
    guards: ['src/doctor/', 'src/drills/random/', 'test/lab/mutants/'],
    options: {
      SEED: '1',
      COUNT: '50',
      APPS: 'portal',
      ONLY: 'portal:12',
      DELIVERY: 'patch',
      PARALLEL: '10',
      REPAIR: '0',
      BACKGROUNDS: '20',
      SOAK: '60',
      SNAPSHOTS: 'DIR',
      OUT: 'FILE',
    },
    steps: [{ program: 'test/lab/mutants/main.ts' }],
  },
  {
    ...onLab,
    name: 'course',
    summary: "The kubeadm course guide on both distributions, and a lab's apt repository",
    minutes: 10,
    machine: ['root', 'Debian'],
    programs: [...labPrograms, 'sshd'],
    guards: ['docs/guides/kubeadm-course.md', 'src/local/providers/hosts/', 'test/lab/course/'],
    options: { KUBERNETES_DIRS: 'DIRECTORY', KEEP: '1' },
    steps: [{ vitest: { include: ['test/lab/course/*.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'interrupted',
    summary: 'Commands that are killed at each step and run again',
    minutes: 60,
    guards: ['src/adm/phases/', 'src/local/providers/', 'src/local/home/', 'test/lab/interrupted/'],
    steps: [{ vitest: { include: ['test/lab/interrupted/*.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'stock',
    summary: 'The deployment guides on stock Debian 12 (needs micromamba) and 13',
    minutes: 20,
    machine: ['root', 'Debian'],
    guards: ['docs/hosts/deploy.md', 'docs/hosts/stacked-etcd.md', 'src/adm/preflight/', 'test/platforms/stock/'],
    options: { DEBIAN: '13', KEEP: '1' },
    targets: ['package'],
    steps: [{ program: 'test/platforms/stock/main.ts' }],
  },
  {
    name: 'vagrant',
    summary: "The generated Vagrantfile with Vagrant's Docker provider",
    minutes: 10,
    machine: ['root', 'Debian'],
    programs: [...enginePrograms, 'docker', 'dockerd', 'ssh', 'busybox'],
    guards: ['src/adm/provider/', 'src/cli/adm/provider.ts', 'test/platforms/vagrant/'],
    options: { DEBIAN: '13', CONTROL_PLANES: '2', WORKERS: '0' },
    steps: [{ vitest: { include: ['test/platforms/vagrant/*.test.ts'] } }],
  },
  {
    name: 'vm',
    summary: "The guides on Debian's own kernel, with cgroup v2",
    minutes: 120,
    machine: ['root', 'Debian', 'x86-64'],
    programs: [...enginePrograms, 'docker', 'dockerd', 'qemu-system-x86_64', 'qemu-img', 'mkfs.ext4', 'ssh', 'busybox'],
    guards: [
      'src/kubelet/cgroups/',
      'src/kubelet/host/',
      'src/local/linux/',
      'src/adm/preflight/',
      'src/local/providers/hosts/drivers/containers/',
      'test/platforms/vm/',
    ],
    options: { STEPS: 'reboot,reset', KEEP: '1' },
    targets: ['package'],
    steps: [{ program: 'test/platforms/vm/main.ts' }],
  },
  {
    name: 'arm',
    summary: 'The package and its images on emulated arm64 (needs Linux 6.7)',
    minutes: 20,
    machine: ['root', 'Debian'],
    programs: ['kubectl'],
    guards: [
      'package-lock.json',
      'bin/',
      'src/kubelet/runtimes/cri/components/',
      'src/local/providers/hosts/software/',
      'test/platforms/arm/',
    ],
    steps: [{ vitest: { include: ['test/platforms/arm/*.test.ts'] } }],
  },
  {
    name: 'wine',
    summary: '`npm start` and `npm test` on the Windows build of Node.js, under Wine',
    minutes: 25,
    machine: ['root', 'Debian', 'x86-64'],
    programs: ['micromamba', 'git', 'ip'],
    guards: ['package.json', 'bin/', 'scripts/', 'src/base/node/', 'src/local/home/', 'src/explore/operator.ts', 'test/platforms/wine/'],
    options: { ONLY: 'smoke,src/base', WINDOWS_NODE: '22' },
    targets: ['setup'],
    steps: [{ program: 'test/platforms/wine/main.ts' }],
  },
  {
    name: 'install',
    summary: 'The documented installs and the GitHub Action with npm 10 to 12',
    minutes: 60,
    guards: ['docs/guides/installing.md', 'action.yml', 'package.json', '.npmrc', 'scripts/build.mjs', 'test/platforms/install/'],
    targets: ['setup'],
    steps: [{ vitest: { include: ['test/platforms/install/npm-versions.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'runtimes',
    summary: 'Containers on containerd 1.6, 1.7 and 2.x, with and without root',
    minutes: 15,
    machine: ['root', 'Debian'],
    programs: ['kubectl', ...containerPrograms, ...criPrograms],
    guards: ['src/kubelet/runtimes/cri/', 'src/local/linux/container-host/', 'src/local/images/', 'test/platforms/runtimes/'],
    steps: [{ program: 'test/platforms/runtimes/main.ts' }],
  },
  {
    ...onLab,
    name: 'distribution',
    summary: "Upstream's binaries in local clusters, envtest, labs and mixed clusters",
    minutes: 90,
    programs: ['go', ...labPrograms],
    optionalPrograms: [...labTools, ...criPrograms, 'chromium'],
    guards: [
      'src/local/upstream/',
      'src/local/providers/hosts/upstream/',
      'src/local/providers/processes/node-process/upstream/',
      'src/local/providers/processes/upstream.ts',
      'test/upstream/distribution/',
    ],
    options: { KUBERNETES_DIRS: 'DIRECTORY', KUBERNETES_MINOR: '1.37', KEEP: '1' },
    steps: [{ vitest: { include: ['test/upstream/distribution/*.test.ts'] } }],
  },
  {
    name: 'rehearse',
    summary: "Rehearsals against real failures on upstream's control plane",
    minutes: 25,
    programs: ['go', 'kubectl'],
    guards: ['src/rehearse/', 'src/copy/', 'src/scheduler/', 'src/controllers/', 'test/upstream/rehearse/'],
    options: { SEED: '1', COUNT: '20', JOBS: '4', QUIET: '25', QUORATE_KUBERNETES_DIR: 'DIRECTORY' },
    steps: [{ program: 'test/upstream/rehearse/main.ts' }],
  },
  {
    name: 'versions',
    summary: 'kubectl and client-go 1.36 to 1.38, and etcd 3.7',
    minutes: 20,
    programs: ['go'],
    guards: ['src/api/version.ts', 'src/api/openapi/', 'src/storage/etcd/', 'test/system/interop/', 'test/upstream/versions/'],
    options: { VERSIONS: 'kubectl-1.38' },
    steps: [{ program: 'test/upstream/versions/main.ts' }],
  },
  {
    ...onLab,
    name: 'upstream-e2e',
    summary: 'The end-to-end tests that Kubernetes runs on kind',
    minutes: 70,
    machine: ['root', 'Debian', 'x86-64'],
    programs: ['go', ...labPrograms, ...imagePrograms, 'dnsmasq', 'socat', 'mkfs.ext4'],
    guards: [...components, 'test/support/kubernetes/', 'test/upstream/conformance/', 'test/upstream/e2e/'],
    options: { SIGS: 'apps,auth', FOCUS: 'REGEX', PROCS: '8', FRESH: '1' },
    steps: [{ program: 'test/upstream/e2e/main.ts' }],
  },
  {
    ...onLab,
    name: 'conformance',
    summary: 'The Kubernetes conformance tests',
    minutes: 60,
    machine: ['root', 'Debian', 'x86-64'],
    programs: ['go', ...labPrograms, ...imagePrograms],
    guards: [...components, 'test/support/kubernetes/', 'test/upstream/conformance/'],
    options: { FOCUS: 'REGEX', PROCS: '4' },
    steps: [{ program: 'test/upstream/conformance/main.ts' }],
  },
  {
    name: 'differential',
    summary: 'The same generated requests to Quorate and kube-apiserver',
    minutes: 15,
    programs: ['go'],
    guards: ['src/api/', 'src/apiserver/', 'test/support/kubernetes/', 'test/upstream/differential/'],
    options: {
      MINUTES: '5',
      SEED: '7',
      KINDS: 'Pod,Service',
      STEPS: '10',
      CHANGES: '2',
      SHRINK: '300',
      REPLAY: 'FILE',
      SEEDS: '10',
      QUORATE: 'FILE',
    },
    steps: [
      { program: 'test/upstream/differential/build.ts' },
      { program: 'test/upstream/differential/random/main.ts', unless: ['FILES', 'TEST'] },
      {
        vitest: {
          include: ['test/upstream/differential/crd-versions/*.test.ts', 'test/upstream/differential/kubebuilder.test.ts'],
          testTimeout: 120_000,
          hookTimeout: 300_000,
        },
        unless: ['KINDS', 'REPLAY'],
      },
    ],
  },
  {
    name: 'soak',
    summary: 'The consistency guarantees under faults',
    minutes: 20,
    programs: ['go'],
    optionalPrograms: ['etcd'],
    guards: ['src/storage/', 'src/apiserver/cacher/', 'src/apiserver/registry/', 'test/stress/history/'],
    options: { MINUTES: '20', SEED: '7', STORE: 'embedded', QUORATE: 'FILE' },
    steps: [{ program: 'test/stress/history/soak.ts' }],
  },
  {
    name: 'fuzz',
    summary: 'Coverage-guided fuzzing of the parsers',
    minutes: 30,
    guards: [
      'src/base/',
      'src/api/',
      'src/pki/',
      'src/storage/',
      'src/dns/',
      'src/scheduler/extenders/',
      'src/kubelet/runtimes/cri/streaming/',
      'src/local/config/kind/',
      'src/local/upstream/',
      'test/stress/fuzz/',
    ],
    options: { FUZZ_TARGET: 'cron', FUZZ_SECONDS: '60' },
    targets: ['setup', 'test/stress/fuzz/fuzzer/node_modules/.installed'],
    steps: [{ program: 'test/stress/fuzz/run.mjs' }],
  },
]

/** These tests in src/ start etcd, create network namespaces, or replay recorded cases for minutes. */
const systemTestsInSource = [
  'src/adm/etcd/{etcd-operations,restore}.test.ts',
  'src/components/kube-scheduler/main.test.ts',
  'src/network/ruleset/render.test.ts',
  'src/proxy/nftables/{history,packets}.test.ts',
  'src/proxy/proxier.test.ts',
  'src/storage/etcd/{etcd,faults}.test.ts',
]
const smokeTests = 'test/smoke/*.test.ts'
const longTests = longSuites.flatMap((suite) => vitestSettings(suite)?.include ?? [])

/** @type {Suite[]} */
export const suites = [
  {
    name: 'unit',
    summary: 'The tests next to the source',
    minutes: 5,
    inCi: true,
    guards: ['src/', 'bin/'],
    options: { COVERAGE: '1' },
    steps: [{ vitest: { include: ['src/**/*.test.ts'], exclude: [...systemTestsInSource, ...leftOut.map(({ files }) => files)] } }],
  },
  {
    name: 'smoke',
    summary: 'A short path through a real cluster',
    minutes: 1,
    inCi: true,
    guards: ['src/', 'bin/', 'test/smoke/'],
    steps: [{ vitest: { include: [smokeTests] } }],
  },
  {
    name: 'system',
    summary: 'Real clients, clusters, hosts, a browser and the examples in the docs',
    minutes: 25,
    inCi: true,
    optionalPrograms: ['go', ...labPrograms, ...labTools, ...criPrograms, 'chromium', 'ruby'],
    guards: ['src/', 'bin/', 'docs/', 'examples/', 'scripts/', 'test/'],
    targets: ['build', 'test/system/examples/jest/node_modules/.installed'],
    steps: [
      {
        vitest: {
          include: ['test/**/*.test.ts', ...systemTestsInSource],
          exclude: [smokeTests, ...longTests],
          globalSetup: ['test/support/hosts/cpu-share.ts'],
        },
      },
    ],
  },
  ...longSuites,
]

/**
 * Returns the settings of a suite's Vitest project, if it has one.
 * @param {Suite} suite
 */
export function vitestSettings(suite) {
  return suite.steps.find((step) => step.vitest)?.vitest
}

/**
 * Returns the suites that guard any of the files.
 * @param {readonly string[]} files
 */
export function suitesGuarding(files) {
  // A unit test is not part of the product, so it cannot affect a long suite.
  const withoutUnitTests = files.filter((file) => !/^src\/.*\.test\.ts$/.test(file))
  return suites.filter(({ inCi, guards }) =>
    (inCi ? files : withoutUnitTests).some((file) => guards.some((path) => (path.endsWith('/') ? file.startsWith(path) : file === path))),
  )
}
