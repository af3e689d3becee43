/** Diagnoses the logs of upstream's binaries, which scripts/record-logs/components/ has recorded. */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { vocabulary } from '../../credentials/vocabulary.js'
import { redactWords } from '../../allowlist/words.js'
import { explainLog } from './explain-log.js'
import { diagnoseText } from './testdata/diagnose-text.js'

const read = (file) => readFileSync(new URL(`testdata/recorded/${file}`, import.meta.url), 'utf8')
const { recordings } = JSON.parse(read('index.json'))
/** This recording ends before the kubelet repeats its error, so it looks like any start. */
const isQuiet = ({ file, state }) => state === 'healthy' || file === '1.24.3/kubelet-cni-not-initialized.log'
const broken = recordings.filter((each) => !isQuiet(each))

/** The headline that each fault must get. */
const headlines = {
  'address-not-on-host': /cannot listen on 192.168.20.11, which none of its interfaces has/,
  'already-bootstrapped': /lost its data/,
  'already-initialized': /files of an earlier "kubeadm init"/,
  'apiserver-down': /cannot reach the API server: nothing listens/,
  'bad-audit-policy': /Unsupported value.*audit-policy.yaml/,
  'bad-encryption-config': /aescbc.*not of the expected length/,
  'bad-static-pod': /cannot load the static pod manifest/,
  'bad-toml': /rejects its configuration \/etc\/containerd/,
  'bad-yaml': /cannot load its configuration: yaml: line/,
  'bootstrap-token-rejected': /no valid credentials/,
  'certificate-expired': /has expired|rejects the credentials/,
  'client-certificate-expired': /clients whose certificates have expired/,
  'cluster-cidr-exhausted': /--cluster-cidr/,
  'cluster-cidr-missing': /invalid CIDR/,
  'cluster-cidr-too-small': /--cluster-cidr/,
  'cluster-id-mismatch': /different clusters/,
  'cni-not-initialized': /no pod network/,
  'conntrack-denied': /conntrack table/,
  'cri-disabled': /CRI plugin is disabled/,
  'damaged-db': /data is damaged/,
  'damaged-db-header': /data is damaged/,
  'damaged-wal': /data is damaged/,
  'disk-full': /disk is full/,
  'etcd-certificate-expired': /2379, because a certificate has expired/,
  'etcd-client-certificate-expired': /certificate has expired|rejects the certificate/,
  'etcd-down': /cannot connect to etcd/,
  'etcd-lost': /cannot connect to etcd/,
  'etcd-other-ca': /does not trust the CA .*2379/,
  forbidden: /forbids .* system:node:cp-1/,
  'invalid-config-value': /imageGCHighThresholdPercent/,
  'invalid-cri-config': /has not loaded its CRI plugin/,
  'ip-forward-off': /IP forwarding is off/,
  'join-unknown-token': /bootstrap token/,
  'join-unreachable': /cannot reach the API server at 192.168.10.99/,
  'join-wrong-ca-hash': /ca-cert-hash/,
  'join-wrong-token-secret': /bootstrap token/,
  'key-mismatch': /private key/,
  'kubelet-down': /the kubelet does not start/,
  'leader-election-lost': /cannot reach the API server/,
  'missing-audit-policy': /audit-policy.yaml, which does not exist/,
  'missing-ca': /ca.crt(?:, which)? does not exist/,
  'missing-certificate': /\.crt, which does not exist/,
  'missing-config': /config\.\w+(?:, which)? does not exist/,
  'missing-db': /data is damaged/,
  'missing-kubeconfig': /\.conf(?:(?:, which)? does not exist|: no such file)|no valid kubelet.conf/,
  'no-quorum': /no quorum|cannot reach its peer/,
  'old-config-version': /v1beta1, which this release does not support/,
  'other-ca': /does not trust the CA .*6443/,
  'port-in-use': /already uses port \d|port \d+, which another process already uses/,
  'quota-exceeded': /space quota/,
  'read-only-data': /read-only file system/,
  'runtime-down': /container runtime is down/,
  'swap-on': /swap is on/,
  'too-few-cpus': /too few CPUs/,
  unauthorized: /rejects the credentials/,
  'unknown-admission-plugin': /unknown admission plugin NodeRestrictions/,
  'unknown-feature-gate': /feature gate PodPriority/,
  'unknown-flag': /(?:unknown|does not know the) flag --?\w/,
  'wrong-config-type': /cannot unmarshal string/,
  'wrong-node-name': /node name cp-2, but its certificate is for cp-1/,
}

test.each(broken)('$file names its fault, and nothing else', async ({ file, fault }) => {
  const { verdict, causes } = await diagnoseText(read(file))

  expect({ verdict, causes }).toMatchObject({ verdict: 'unhealthy', causes: [{ cause: expect.stringMatching(headlines[fault]) }] })
})

test.each(recordings.filter(isQuiet))('$file has no cause, but is not called healthy', async ({ file }) => {
  expect(await diagnoseText(read(file))).toMatchObject({ verdict: 'inconclusive', causes: [] })
})

/** A bundle has the logs of these components, and must lead to the same message. */
test.each(broken.filter(({ component }) => component !== 'kubeadm'))('$file has the same message in a bundle', ({ file, component }) => {
  const policy = { isKnown: (word) => vocabulary.has(word), isName: (word) => /^cp-\d$/.test(word), keepsNumbers: true, hide: () => 'x' }
  const idOf = (text) =>
    explainLog(
      text.split('\n').map((line) => ({ ms: 0, text: line })),
      { writer: component },
    )?.match?.id

  expect(idOf(redactWords(read(file), policy))).toBe(idOf(read(file)))
})
