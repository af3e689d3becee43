/** Keeps the last copy of the etcd data and the keys through a reset, in private directories that no later command reads or deletes. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { fileTimestamp } from '../../../base/clock.js'
import { renameSync } from '../../../base/node/busy-files.js'
import { makeDirectory, syncDirectory, writeFileAtomically } from '../../../base/node/files.js'
import { sh } from '../../../base/shell-word.js'
import { clusterDataIn, resetPrefix } from '../../etcd/data-directory.js'
import type { NodeFiles } from '../../machine/node-files.js'
import { type Fate, isLastCopy, type ResetHost } from './fate.js'

/** The keys stay out of the data directory, which the next etcd container mounts, and whose disk may be full. */
const keysParent = '/etc/kubernetes'
const partialKeys = `${keysParent}/.quorate-setting-aside`
const encryptionName = 'encryption-config.yaml'

/** Copies the keys, which the data is useless without, and then moves the data. The member must be stopped. */
export function setAside(host: ResetHost, fate: Fate, dataDir: string | undefined, encryptionFile: string | undefined): void {
  const name = resetPrefix + fileTimestamp(host.clock.now())
  host.files.remove(partialKeys)
  if (isLastCopy(fate.keys) || isLastCopy(fate.data)) copyKeys(host, encryptionFile, posix.join(keysParent, name))
  if (isLastCopy(fate.data) && dataDir !== undefined) moveData(host.files, dataDir, posix.join(dataDir, name))
}

/** The target appears only once it is complete. */
function copyKeys({ files, reset }: ResetHost, encryptionFile: string | undefined, target: string): void {
  copy(files.locate(reset.certificatesDir), files.locate(`${partialKeys}/pki`))
  if (encryptionFile !== undefined) copy(files.locate(encryptionFile), files.locate(`${partialKeys}/${encryptionName}`))
  if (!files.exists(partialKeys)) return
  renameSync(files.locate(partialKeys), files.locate(target))
  syncDirectory(files.locate(keysParent))
}

/** Unlike `cpSync`, it syncs each file and makes it private. It follows links, whose targets the reset may delete. */
function copy(from: string, to: string): void {
  if (!existsSync(from)) return
  const stat = statSync(from)
  if (stat.isDirectory()) for (const name of readdirSync(from)) copy(join(from, name), join(to, name))
  else if (stat.isFile()) writeFileAtomically(to, readFileSync(from), { durable: true })
}

/** The data stays inside the data directory, which may be a file system of its own. */
function moveData(files: NodeFiles, dataDir: string, target: string): void {
  const paths = clusterDataIn(files, dataDir)
  makeDirectory(files.locate(target))
  for (const path of paths) renameSync(files.locate(path), join(files.locate(target), posix.basename(path)))
  for (const directory of [files.locate(target), dirname(files.locate(target))]) syncDirectory(directory)
}

/** Describes everything that this or an earlier reset has set aside, because an interrupted run has printed nothing. */
export function setAsideAdvice({ files, reset }: ResetHost, dataDir: string | undefined): string[] {
  const setAsideIn = (parent: string): string[] =>
    files
      .list(parent)
      .filter((name) => name.startsWith(resetPrefix))
      .toSorted()
      .map((name) => posix.join(parent, name))
  const keys = setAsideIn(keysParent)
  const data = dataDir === undefined ? [] : setAsideIn(dataDir)
  const all = [...keys, ...data]
  if (all.length === 0) return []
  const database = data.map((path) => `${path}/member/snap/db`).findLast((path) => files.exists(path))
  // The keys must be the ones that were set aside with that data.
  const ownKeys = database ? keys.find((path) => database.includes(`/${posix.basename(path)}/`)) : keys.at(-1)
  const steps = [
    ownKeys && files.exists(`${ownKeys}/pki`) && sh`Copy the PKI back: cp -aT ${`${ownKeys}/pki`} ${reset.certificatesDir}`,
    ownKeys && files.exists(`${ownKeys}/${encryptionName}`) && `Copy ${ownKeys}/${encryptionName} back, if its original is missing`,
    'Run "quorate init" with the original flags, or "quorate etcd install" on a dedicated etcd host',
    database && sh`Restore the data: quorate etcd snapshot restore ${database} --skip-hash-check --force`,
  ].filter(Boolean)
  return [
    `These directories may hold the last copy of a cluster's keys and etcd data: ${all.join(', ')}`,
    'To bring the latest cluster back:',
    ...steps.map((step, index) => `  ${index + 1}. ${step}`),
    sh`To delete them for good: rm -r ${all.map((path) => files.locate(path))}`,
  ]
}
