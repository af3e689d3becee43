// The test suites. This table drives `make suite`, vitest.config.ts, the scheduled workflow and docs/internals/test-suites.md.
import { readdirSync } from 'node:fs'
import { join, posix } from 'node:path'
import { guards } from './guards.mjs'
import { leftOut } from './not-on-windows.mjs'

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {string} summary
 * @property {number} minutes An estimate for two cores with warm caches, which is used until a run is recorded.
 * @property {boolean} [inCi] Whether `.ci/run` includes the suite. The scheduled workflow runs the others.
 * @property {('root' | 'Linux' | 'Debian' | 'x86-64')[]} [machine] The requirements for the machine and the user.
 * @property {string[]} [programs] The required programs. requirements.mjs has their Debian packages.
 * @property {string[]} [optionalPrograms] The programs that only some tests use. They are installed if possible.
 * @property {Record<string, string>} [options] The environment variables that the suite reads, with a sample value.
 * @property {string[]} [targets] The make targets that prepare the suite. Defaults to `build`.
 * @property {Step[]} steps
 *
 * @typedef {object} Step Runs either a program or Vitest.
 * @property {string} [program] A TypeScript or JavaScript file.
 * @property {import('vitest/node').ProjectConfig} [vitest] The settings of the suite's Vitest project.
 * @property {string[]} [unless] The options that leave out the step.
 */

const containerPrograms = ['containerd', 'runc', 'host-local', 'nft', 'ip', 'busybox', 'conntrack', 'slirp4netns']
const labPrograms = ['kubectl', 'etcd', 'etcdctl', ...containerPrograms]
const imagePrograms = ['dig', 'curl', 'nc.openbsd', 'wget']
const labTools = ['sshd', 'sudo', 'vim', 'netstat', '/usr/share/bash-completion/bash_completion', 'haproxy', 'keepalived', ...imagePrograms]
const criPrograms = ['docker-registry', 'newuidmap']
const enginePrograms = ['kubectl', 'curl', 'runc', 'ip', 'iptables', 'nft', 'dnsmasq']
/** They build the stand-ins for the node image's downloads. */
const standInPrograms = ['go', 'micromamba', 'gcc', 'pkg-config', 'xz', '/usr/include/seccomp.h']

/** @type {Pick<Suite, 'machine' | 'programs' | 'optionalPrograms'>} */
const onLab = { machine: ['root', 'Linux'], programs: labPrograms, optionalPrograms: labTools }

/** @type {import('vitest/node').ProjectConfig} */
export const sharedWorkers = {
  fileParallelism: true,
  // Test files share a process (they hold no global state), which makes a suite several times faster.
  isolate: false,
  // Tests run much code for a short time, and no core is free. V8 therefore collects less often, in one thread, and optimizes less.
  execArgv: ['--min-semi-space-size=32', '--max-semi-space-size=32', '--single-threaded-gc', '--no-turbo-inlining'],
  // The limits only end a test that hangs, so they leave room for a busy machine.
  testTimeout: 60_000,
  hookTimeout: 60_000,
}

/** One lab uses the CPU while the other waits. More labs would starve each other on two cores. */
const twoLabs = { ...sharedWorkers, maxWorkers: 2, globalSetup: ['test/support/hosts/cpu-share.ts'] }

/** These tests are among the system tests, but take too long for CI. */
const recoveryTests = [
  'test/stress/history/history.test.ts',
  'test/system/cluster-dns.test.ts',
  'test/system/cri-runtime.test.ts',
  'test/system/dashboard/failover.test.ts',
  'test/system/dashboard/predictions.test.ts',
  'test/system/drill.test.ts',
  'test/system/endpoint.test.ts',
  'test/system/etcd-programs.test.ts',
  'test/system/etcd-recovery.test.ts',
  'test/system/explore/explore.test.ts',
  'test/system/external-etcd.test.ts',
  'test/system/host-software.test.ts',
  'test/system/init.test.ts',
  'test/system/iptables-chains.test.ts',
  'test/system/killed-commands.test.ts',
  'test/system/killed-processes.test.ts',
  'test/system/kube-proxy.test.ts',
  'test/system/lifecycle.test.ts',
  'test/system/network-agent.test.ts',
  'test/system/node-volumes.test.ts',
  'test/system/pod-network.test.ts',
  'test/system/preflight.test.ts',
  'test/system/real-node.test.ts',
  'test/system/systemd-node.test.ts',
  'test/system/three-hosts.test.ts',
  'test/system/up-containers.test.ts',
  'test/system/up-recovery.test.ts',
  'test/system/worker.test.ts',
]

/** @type {Suite[]} */
const longSuites = [
  {
    ...onLab,
    name: 'recovery',
    summary: 'Real nodes and their networks, and recovery from the loss of hosts, etcd members and commands',
    minutes: 17,
    programs: ['go', ...labPrograms, ...labTools, ...criPrograms, 'iptables'],
    optionalPrograms: ['chromium'],
    targets: ['dist/types'],
    steps: [{ vitest: { ...twoLabs, include: recoveryTests } }],
  },
  {
    ...onLab,
    name: 'lab',
    summary: 'Five-host clusters through failures and an upgrade, IPv6, dual-stack and a rehearsal',
    minutes: 45,
    steps: [{ vitest: { include: ['test/lab/clusters/*.test.ts'] } }],
  },
  {
    name: 'docker',
    summary: 'Labs in a private Docker engine, as an ordinary user',
    minutes: 45,
    machine: ['root', 'Debian'],
    programs: [...enginePrograms, ...standInPrograms, 'docker', 'dockerd', 'docker-registry', 'busybox'],
    // The release check keeps only the options whose example is DIRECTORY, and its record is about the installed engine.
    options: { KUBERNETES_DIRS: 'DIRECTORY', DOCKER_DIR: 'DIR' },
    steps: [{ vitest: { include: ['test/lab/docker/*.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'cri-dockerd',
    summary: 'Nodes with Docker Engine. Needs cri-dockerd, which `test/lab/cri-dockerd/build.sh DIRECTORY` builds',
    minutes: 10,
    machine: ['root', 'Debian', 'x86-64'],
    programs: ['socat', 'iptables', ...labPrograms],
    optionalPrograms: ['cri-dockerd'],
    steps: [{ vitest: { include: ['test/lab/cri-dockerd/*.test.ts'] } }],
  },
  {
    name: 'podman',
    summary: 'Labs in a private Podman engine, as an ordinary user',
    minutes: 7,
    machine: ['root', 'Debian'],
    programs: [...enginePrograms, ...standInPrograms, 'podman', '/usr/lib/podman/netavark', '/usr/lib/podman/aardvark-dns'],
    steps: [{ vitest: { include: ['test/lab/podman/*.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'flannel',
    summary: 'Labs with Flannel as their pod network',
    minutes: 10,
    programs: ['go', ...labPrograms],
    steps: [{ vitest: { include: ['test/lab/flannel/*.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'faults',
    summary: 'The diagnosis and repair of every host fault',
    minutes: 95,
    options: { QUORATE_DISTRIBUTION: 'upstream', KUBERNETES_DIRS: 'DIRECTORY' },
    steps: [{ vitest: { ...twoLabs, include: ['test/lab/faults/*.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'mutants',
    summary: "The doctor's score on generated faults",
    minutes: 90,
    programs: ['go', ...labPrograms, 'haproxy', 'nginx', 'redis-server', 'redis-cli', 'memcached', 'php', 'perl'],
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
    options: { KUBERNETES_DIRS: 'DIRECTORY', KEEP: '1' },
    steps: [{ vitest: { include: ['test/lab/course/*.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'interrupted',
    summary: 'Commands that are killed at each step, or get a 503 at each request',
    minutes: 60,
    steps: [{ vitest: { include: ['test/lab/interrupted/*.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'stock',
    summary: 'The deployment guides on stock Debian 12 (needs micromamba) and 13',
    minutes: 20,
    machine: ['root', 'Debian'],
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
    options: { DEBIAN: '13', CONTROL_PLANES: '2', WORKERS: '0' },
    steps: [{ vitest: { include: ['test/platforms/vagrant/*.test.ts'] } }],
  },
  {
    name: 'vm',
    summary: "The guides on Debian's own kernel, with cgroup v2",
    minutes: 120,
    machine: ['root', 'Debian', 'x86-64'],
    programs: [...enginePrograms, ...standInPrograms, 'docker', 'dockerd', 'qemu-system-x86_64', 'qemu-img', 'mkfs.ext4', 'ssh', 'busybox'],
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
    steps: [{ vitest: { include: ['test/platforms/arm/*.test.ts'] } }],
  },
  {
    name: 'designs',
    summary: "The files of `design --platform`, checked by the platforms' own tools",
    minutes: 30,
    machine: ['root', 'Linux', 'x86-64'],
    programs: ['micromamba', 'go', 'haproxy', 'keepalived', ...labPrograms],
    optionalPrograms: labTools,
    options: { DESIGN_TOOLS: 'DIRECTORY', OPENSHIFT_INSTALL_CONFIG_CRD: 'FILE' },
    steps: [{ vitest: { include: ['test/platforms/designs/*.test.ts'], testTimeout: 300_000, hookTimeout: 900_000 } }],
  },
  {
    name: 'wine',
    summary: '`npm start` and `npm test` on the Windows build of Node.js, under Wine',
    minutes: 25,
    machine: ['root', 'Debian', 'x86-64'],
    programs: ['micromamba', 'git', 'ip'],
    options: { ONLY: 'smoke,src/base', WINDOWS_NODE: '22' },
    targets: ['setup'],
    steps: [{ program: 'test/platforms/wine/main.ts' }],
  },
  {
    name: 'install',
    summary: 'The documented installs and the GitHub Action with npm 10 to 12',
    minutes: 15,
    targets: ['setup'],
    steps: [{ vitest: { include: ['test/platforms/install/action.test.ts', 'test/platforms/install/npm-versions.test.ts'] } }],
  },
  {
    ...onLab,
    name: 'runtimes',
    summary: 'Containers on containerd 1.6, 1.7 and 2.x, with and without root',
    minutes: 15,
    machine: ['root', 'Debian'],
    programs: ['kubectl', ...containerPrograms, ...criPrograms],
    options: { CONTAINERD: '2' },
    steps: [{ program: 'test/platforms/runtimes/main.ts' }],
  },
  {
    ...onLab,
    name: 'distribution',
    summary: "Upstream's binaries in local clusters, envtest, labs and mixed clusters",
    minutes: 90,
    programs: ['go', ...labPrograms],
    optionalPrograms: [...labTools, ...criPrograms, 'chromium'],
    options: { KUBERNETES_DIRS: 'DIRECTORY', KUBERNETES_MINOR: '1.34', KEEP: '1' },
    steps: [{ vitest: { include: ['test/upstream/distribution/*.test.ts'] } }],
  },
  {
    name: 'rehearse',
    summary: "Rehearsals against real failures on upstream's control plane",
    minutes: 40,
    programs: ['go', 'kubectl'],
    options: { SEED: '1', COUNT: '20', JOBS: '7', QUIET: '25', QUORATE_KUBERNETES_DIR: 'DIRECTORY' },
    steps: [{ program: 'test/upstream/rehearse/main.ts' }],
  },
  {
    name: 'versions',
    summary: 'kubectl and client-go 1.37 and 1.38, and etcd 3.7',
    minutes: 20,
    programs: ['go'],
    options: { VERSIONS: 'kubectl-1.38' },
    steps: [{ program: 'test/upstream/versions/main.ts' }],
  },
  {
    ...onLab,
    name: 'upstream-e2e',
    summary: 'The end-to-end tests that Kubernetes runs on kind, except for conformance tests',
    minutes: 70,
    machine: ['root', 'Debian', 'x86-64'],
    programs: ['go', ...labPrograms, ...imagePrograms, 'dnsmasq', 'socat', 'mkfs.ext4'],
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
    options: { FOCUS: 'REGEX', PROCS: '4', CONTROL_PLANE: 'compact' },
    steps: [{ program: 'test/upstream/conformance/main.ts' }],
  },
  {
    name: 'differential',
    summary: 'The same generated requests to Quorate and kube-apiserver',
    minutes: 15,
    programs: ['go'],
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
    options: { MINUTES: '20', SEED: '7', STORE: 'embedded', QUORATE: 'FILE' },
    steps: [{ program: 'test/stress/history/soak.ts' }],
  },
  {
    ...onLab,
    name: 'sequences',
    summary: 'Random life-cycle commands and faults on local clusters and labs',
    minutes: 40,
    programs: [...labPrograms, 'curl'],
    optionalPrograms: ['docker', 'dockerd', 'iptables', 'dnsmasq'],
    options: {
      CLUSTER: 'stacked,lab',
      SEED: '7',
      COUNT: '5',
      STEPS: '4',
      JOBS: '2',
      SCRIPT: 'nospace',
      CONTROL_PLANES: '1',
      QUORATE: 'FILE',
    },
    steps: [{ program: 'test/stress/sequences/main.ts' }],
  },
  {
    name: 'fuzz',
    summary: 'Coverage-guided fuzzing of the parsers',
    minutes: 30,
    options: { FUZZ_TARGET: 'cron', FUZZ_SECONDS: '60' },
    targets: ['setup', 'test/stress/fuzz/fuzzer/node_modules/.installed'],
    steps: [{ program: 'test/stress/fuzz/run.mjs' }],
  },
  {
    name: 'mutation',
    summary: 'The share of planted one-line bugs that the unit tests catch',
    minutes: 120,
    options: { MUTATE: 'src/pki', BASE: 'main', JOBS: '2' },
    targets: ['setup', 'test/stress/mutation/stryker/node_modules/.installed'],
    steps: [{ program: 'test/stress/mutation/run.mjs' }],
  },
]

const systemTestsInSource = [
  // These play many scenarios on whole clusters, which takes too long for `make test`.
  'src/components/restore.test.ts',
  'src/controllers/faults.test.ts',
  'src/doctor/{bundle/redaction,checks/application/logged-failures,context/context,context/error-origin,probe/probe}.test.ts',
  'src/drills/{drills,exam/exam,random/random-drill}.test.ts',
  'src/e2e/e2e.test.ts',
  'src/lb/virtual-ip/virtual-ip.test.ts',
  'src/rehearse/{confirmation,drain,invariance,loss,play/player,rehearse}.test.ts',
  'src/rehearse/{admission/admission,services/outcomes,upgrade/upgrade}.test.ts',
  'src/rehearse/{forecast/agreement,forecast/forecast,services/excluded-nodes,unknowns/verdict}.test.ts',
  'src/sdk/{control-planes,runtime/contents}.test.ts',
  // These start etcd, create network namespaces, or replay recorded cases for minutes.
  'src/adm/etcd/{etcd-operations,histories,restore-on-etcd}.test.ts',
  'src/components/etcd/deferred-on-etcd.test.ts',
  'src/components/kube-scheduler/main.test.ts',
  'src/network/ruleset/render.test.ts',
  'src/proxy/nftables/{history,packets}.test.ts',
  'src/proxy/proxier.test.ts',
  'src/components/kube-proxy/loopback-load-balancers.test.ts',
  'src/storage/etcd/{etcd,faults}.test.ts',
]
const smokeTests = 'test/smoke/*.test.ts'
const longTests = longSuites.flatMap((suite) => vitestSettings(suite)?.include ?? [])

/** @type {Suite[]} */
export const suites = [
  {
    name: 'lint',
    summary: 'The static checks',
    minutes: 1,
    inCi: true,
    targets: ['setup'],
    steps: [{ program: 'scripts/lint.mjs' }],
  },
  {
    name: 'unit',
    summary: 'The tests next to the source, except the slow ones that `system` runs',
    minutes: 5,
    inCi: true,
    options: { COVERAGE: '1' },
    steps: [{ vitest: { include: ['src/**/*.test.ts'], exclude: [...systemTestsInSource, ...leftOut.map(({ files }) => files)] } }],
  },
  {
    name: 'smoke',
    summary: 'A short path through a real cluster',
    minutes: 1,
    inCi: true,
    steps: [{ vitest: { include: [smokeTests] } }],
  },
  {
    name: 'system',
    summary: 'Real clients, clusters, hosts, a browser and the examples in the docs',
    minutes: 18,
    inCi: true,
    optionalPrograms: ['go', ...labPrograms, ...labTools, ...criPrograms, 'chromium', 'ruby', 'shellcheck'],
    targets: ['dist/types', 'test/system/examples/jest/node_modules/.installed'],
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
 * Returns the options with which a run is not the suite's standard one. The others only say where to find programs.
 * @param {Suite} suite
 * @returns {string[]}
 */
export function selectingOptions({ options = {} }) {
  return ['FILES', 'FAULTS', 'TEST', 'DOCTOR_CASES', ...Object.keys(options).filter((name) => options[name] !== 'DIRECTORY')]
}

/**
 * Returns the minutes after which an unattended run is stopped. The first hour is for cold Go builds.
 * @type {(suiteOrStage: { minutes: number }) => number}
 */
export const timeoutMinutes = ({ minutes }) => 60 + 2 * minutes

/**
 * Returns the test files of a long suite, which includes only single files and `FOLDER/*.test.ts`.
 * @param {Suite} suite
 * @returns {string[]}
 */
export function testFilesOf(suite) {
  return (vitestSettings(suite)?.include ?? []).flatMap((pattern) => {
    if (!pattern.includes('*')) return [pattern]
    const folder = posix.dirname(pattern)
    const names = readdirSync(join(import.meta.dirname, '../..', folder))
    return names.filter((name) => name.endsWith('.test.ts')).map((name) => `${folder}/${name}`)
  })
}

/**
 * Returns the long tests that a change to a file calls for.
 * @param {string} file
 * @returns {import('./guards.mjs').Guard[]}
 */
function guardsOf(file) {
  // Nothing imports a test file, so it can affect no other test.
  if (file.endsWith('.test.ts')) {
    const owner = longSuites.find((suite) => testFilesOf(suite).includes(file))
    return owner ? [{ suite: owner.name, file: posix.basename(file, '.test.ts') }] : []
  }
  const paths = Object.keys(guards).filter((path) => (path.endsWith('/') ? file.startsWith(path) : file === path))
  const [longest] = paths.sort((a, b) => b.length - a.length)
  return guards[longest] ?? []
}

/**
 * Returns the long suites that guard any of the files, each with the guards that select it.
 * @param {readonly string[]} files
 * @returns {(Suite & { guards: import('./guards.mjs').Guard[] })[]}
 */
export function suitesGuarding(files) {
  const selected = files.flatMap(guardsOf)
  return longSuites
    .map((suite) => ({ ...suite, guards: selected.filter((guard) => guard.suite === suite.name) }))
    .filter((suite) => suite.guards.length > 0)
}
