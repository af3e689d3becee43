/** The check for encryption at rest. A key that is lost takes its data with it, so no advised command removes or overwrites a key. */
import { posix } from 'node:path'
import { type Advice, type Check, type Finding, withReason } from '../../findings/check.js'
import { clipped } from '../../objects/text.js'
import { mostSupported } from '../control-plane/instances.js'
import type { Hosts } from '../host.js'
import { allFindings, ifReadable } from '../per-host.js'
import { type EncryptionFile, encryptionFlag, keysFor, keysText, plainText, readEncryptionFile } from './encryption-file.js'
import { fileText, subjectsOf } from './problem.js'
import { copyFiles } from './repairs.js'
import { restartCommands } from './restart.js'
import { acrossHosts, nodesText, type Survey } from './survey.js'
import { undecryptable } from './undecryptable.js'

export const encryption: Check<Hosts> = {
  id: 'host-encryption',
  area: 'control-plane',
  title: 'encryption configurations that are invalid, differ between API servers, or cannot decrypt the stored data',
  explanation: {
    reads: 'The encryption configuration of each API server, with fingerprints in place of keys.',
    manually: 'Check that every API server has the same keys, and that all Secrets can be read.',
    commands: ['grep encryption-provider-config /etc/kubernetes/manifests/kube-apiserver.yaml', 'kubectl get secrets -A'],
  },
  run: acrossHosts(async (survey) => {
    const reads = survey.nodes.map(readEncryptionFile)
    const files = (await Promise.all(reads.map(ifReadable))).flatMap((each) => each ?? [])
    return allFindings([...reads.map((read) => read.then(() => [])), inspect(survey, files)])
  }),
}

async function inspect(survey: Survey, files: readonly EncryptionFile[]): Promise<Finding[]> {
  const valid = files.filter(({ error }) => !error)
  const found = [...files.flatMap(invalid), ...differences(survey, valid)]
  return found.some(({ isRisk }) => !isRisk) ? found : [...found, ...(await undecryptable(survey, valid))]
}

function invalid({ node, path = '', error }: EncryptionFile): Finding[] {
  if (!error) return []
  return [
    {
      ...withReason(`the encryption configuration ${fileText(node, { path })} on ${node.host.node} is invalid`, clipped(error)),
      about: subjectsOf(node, ['kube-apiserver']),
      evidence: [`kube-apiserver reads the file through --${encryptionFlag}, and does not start while it is invalid`],
      remedy:
        'Correct the file, and keep every key that has encrypted data. A key is 32 random bytes in base64. Then restart kube-apiserver.',
      isClusterWide: true,
    },
  ]
}

function differences(survey: Survey, files: readonly EncryptionFile[]): Finding[] {
  const resources = [...new Set(files.flatMap(({ rules }) => rules.flatMap((rule) => rule.resources)))]
  const signatureOf = (file: EncryptionFile) => JSON.stringify(resources.map((resource) => keysFor(file, resource)))
  const alike = (file: EncryptionFile) => files.filter((each) => signatureOf(each) === signatureOf(file))
  // Encrypted data may exist already, so the servers without the flag are the ones to change even if they are the majority.
  const usual = mostSupported(files, (file) => (file.path ? alike(file).length : 0))
  const odd = files.filter((file) => usual && !alike(usual).includes(file))
  if (!usual || !odd[0]) return []
  const [first] = odd
  const gap = gapBetween(usual, first, resources) ?? gapBetween(first, usual, resources)
  const [here, there] = [nodesText(alike(first).map(({ node }) => node)), nodesText(alike(usual).map(({ node }) => node))]
  const difference = first.path
    ? `the encryption configuration ${fileText(first.node, { path: first.path })} on ${here} differs from the one on ${there}`
    : `kube-apiserver has --${encryptionFlag} on ${there}, but not on ${here}`
  const isFailing = odd.some((file) => gapBetween(usual, file, resources) ?? gapBetween(file, usual, resources))
  const [resource = ''] = resources.filter((each) => JSON.stringify(keysFor(usual, each)) !== JSON.stringify(keysFor(first, each)))
  return [
    {
      cause: `${difference}: ${gap ?? 'the keys or their order differ, as during a key rotation'}`,
      about: isFailing ? files.flatMap(({ node }) => subjectsOf(node, ['kube-apiserver'])) : [],
      evidence: files.map((file) => `${file.node.host.node} uses for ${resource}: ${keysText(file, resource)}`),
      ...adviceFor(survey, usual, odd, resources),
      ...(isFailing ? { isClusterWide: true } : { isRisk: true }),
    },
  ]
}

/** Describes the data that one API server writes and another cannot read. */
function gapBetween(writer: EncryptionFile, reader: EncryptionFile, resources: readonly string[]): string | undefined {
  for (const resource of resources) {
    const [[used = plainText], known] = [keysFor(writer, resource), keysFor(reader, resource)]
    if (known.some(({ id }) => id === used.id)) continue
    const how = used === plainText ? 'without encryption' : `with ${used.label}`
    const why = known.some(({ label }) => label === used.label) ? ', because the secret of that key differs' : ''
    return `${reader.node.host.node} cannot read the ${resource} that ${writer.node.host.node} writes ${how}${why}`
  }
  return undefined
}

function adviceFor({ all }: Survey, usual: EncryptionFile, odd: readonly EncryptionFile[], resources: readonly string[]): Advice {
  const { node, path = '' } = usual
  if (odd.some((file) => !file.path))
    return {
      remedy: `Copy ${fileText(node, { path })} from ${node.host.node} to the other control plane nodes. Add the same flag and volume to their kube-apiserver manifests.`,
    }
  const losesNoKey = (file: EncryptionFile) =>
    resources.every((resource) => keysFor(file, resource).every(({ id }) => keysFor(usual, resource).some((key) => key.id === id)))
  if (!odd.every((file) => file.path === path && losesNoKey(file)))
    return {
      remedy: 'Use one file on all control plane nodes, with every key that any of them has written with. Then restart the API servers.',
    }
  return {
    remedy: `Copy the file from ${node.host.node}, which has all the keys, and restart the API server.`,
    commands: odd.flatMap((file) => [
      copyFiles(node, file.node, [posix.basename(path)], posix.dirname(path)),
      ...restartCommands(all, file.node, ['kube-apiserver']),
    ]),
  }
}
