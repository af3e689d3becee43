/** Finds stored objects that no configured key can decrypt, from the API server's own error. */
import { StatusError } from '../../../api/status.js'
import { resources } from '../../../client/resources.js'
import type { Finding } from '../../findings/check.js'
import { isMessage, matchOf } from '../../errors/components/messages.js'
import { apiServiceSubject } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { lastLinesOn } from '../pod-logs.js'
import { type EncryptionFile, encryptionFlag, keysText } from './encryption-file.js'
import { fileText, subjectsOf } from './problem.js'
import { nodesText, type Survey } from './survey.js'

export async function undecryptable(survey: Survey, files: readonly EncryptionFile[]): Promise<Finding[]> {
  const line = (await errorLines(survey, files)).findLast((each) => isMessage(each, 'undecryptable'))
  const { error = '', key, resource = '', message: reason = '' } = matchOf('undecryptable', line ?? '') ?? {}
  // Skip a KMS plugin that does not respond, which causes the same error although no key is missing.
  if (!line || /rpc error|kms/i.test(reason)) return []
  const nodes = nodesText(files.map(({ node }) => node))
  const [first] = files
  const configuration = first?.path
    ? `the encryption configuration ${fileText(first.node, { path: first.path })} on ${nodes}`
    : "the API server's encryption configuration"
  const isFlagMissing = first !== undefined && files.every(({ path }) => !path)
  const problem = isFlagMissing
    ? `kube-apiserver on ${nodes} has no --${encryptionFlag}, but needs it`
    : `${configuration} lacks the key or provider that is needed`
  return [
    {
      cause: `${problem} to read the stored ${resource}, such as ${clipped(key ?? '')}`,
      about: [apiServiceSubject, ...files.flatMap(({ node }) => subjectsOf(node, ['kube-apiserver']))],
      evidence: [clipped(`unable ${error}`), ...(first?.path ? [`configured for ${resource}: ${keysText(first, resource)}`] : [])],
      remedy:
        'Add the removed key or provider again on every control plane node, after the current one, and restart the API servers. Data that was never encrypted needs the identity provider. Rewrite all objects before you remove a key.',
      isClusterWide: true,
    },
  ]
}

/** A list that succeeds shows the present state, so the logs count only when it does not. */
async function errorLines({ all: { api } }: Survey, files: readonly EncryptionFile[]): Promise<readonly string[]> {
  const errors: string[] = []
  try {
    if (api) await api.names(resources.secrets)
  } catch (error) {
    if (!(error instanceof StatusError)) throw error
    errors.push(error.message)
  }
  if (api && errors.length === 0) return []
  const logs = await Promise.all(files.map(({ node }) => lastLinesOn(node.host.view, 'kube-apiserver')))
  return [...logs.flat(), ...errors]
}
