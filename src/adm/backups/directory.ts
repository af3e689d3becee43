/**
 * The directory of a node's backups. Each backup is a numbered subdirectory, so a wrong clock cannot change their order. Only a
 * subdirectory with a known description counts as a backup, and only the files that a backup consists of are ever deleted.
 */
import { readdirSync, renameSync, rmdirSync, statSync } from 'node:fs'
import * as v from 'valibot'
import { makeDirectory, syncDirectory } from '../../base/node/files.js'
import { processStart } from '../../base/node/process-start.js'
import type { NodeFiles } from '../machine/node-files.js'

/** Administrators have backups of their own in /var/backups/quorate. */
export const backupsDirectory = '/var/backups/quorate-auto'
export const backupParts = { snapshot: 'etcd.db', files: 'files.tgz', configuration: 'kubeadm.yaml', description: 'backup.json' } as const

const descriptionSchema = v.object({
  version: v.literal(1),
  takenAt: v.string(),
  node: v.string(),
  quorateVersion: v.string(),
  /** The names of the snapshot's etcd members. */
  members: v.array(v.string()),
  /** The ID of the etcd cluster and the UID of the kube-system namespace. */
  cluster: v.string(),
  revision: v.number(),
  /** Backups with the same number continue each other. A restore or a new cluster starts the next one. */
  history: v.number(),
  /** The version of the etcd that started the snapshot in its test. It is absent if only the file was verified. */
  testedWith: v.optional(v.string()),
})
export type BackupDescription = v.InferOutput<typeof descriptionSchema>

export interface Backup extends BackupDescription {
  readonly path: string
  readonly sizeBytes: number
  /** False until the copy command has succeeded. */
  readonly isFinished: boolean
}

const backupName = /^(\d{6,})-\d{8}T\d{6}Z-[a-z0-9.-]+$/
const stagingName = /^\.new-(\d+)-(.+)$/
const unfinishedMark = (path: string): string => `${path}_unfinished`

/** Returns the backups, oldest first. */
export function listBackups(files: NodeFiles): Backup[] {
  return numberedNames(files).flatMap((name) => {
    const path = `${backupsDirectory}/${name}`
    const description = files.kind(path) === 'directory' ? readDescription(files, path) : undefined
    if (!description) return []
    const sizes = Object.values(backupParts).map((part) => statSync(files.locate(`${path}/${part}`), { throwIfNoEntry: false })?.size ?? 0)
    return { ...description, path, sizeBytes: sizes.reduce((sum, size) => sum + size), isFinished: !files.exists(unfinishedMark(path)) }
  })
}

/** Creates the private directory in which this process assembles a backup, and removes those of killed processes. */
export function createStaging(files: NodeFiles): string {
  removeAbandonedStaging(files)
  const path = `${backupsDirectory}/.new-${process.pid}-${processStart(process.pid)}`
  makeDirectory(files.locate(path))
  return path
}

export function removeAbandonedStaging(files: NodeFiles): void {
  for (const name of files.list(backupsDirectory)) {
    const [, pid, start] = stagingName.exec(name) ?? []
    if (pid !== undefined && processStart(Number(pid)) !== start) files.remove(`${backupsDirectory}/${name}`)
  }
}

/** Turns the staging directory into the newest backup, which is unfinished, and returns its path. */
export function addBackup(files: NodeFiles, staging: string, facts: Omit<BackupDescription, 'version' | 'history'>): string {
  const last = listBackups(files).at(-1)
  const continues = last?.cluster === facts.cluster && last.revision <= facts.revision
  const description: BackupDescription = { version: 1, ...facts, history: continues ? last.history : (last?.history ?? 0) + 1 }
  files.write(`${staging}/${backupParts.description}`, `${JSON.stringify(description, undefined, 2)}\n`)
  const number = Number.parseInt(numberedNames(files).at(-1) ?? '0', 10) + 1
  const path = `${backupsDirectory}/${String(number).padStart(6, '0')}-${facts.takenAt.replaceAll(/[-:]/g, '')}-${facts.node}`
  files.write(unfinishedMark(path), '')
  renameSync(files.locate(staging), files.locate(path))
  syncDirectory(files.locate(backupsDirectory))
  return path
}

export function finishBackup(files: NodeFiles, path: string): void {
  files.remove(unfinishedMark(path))
}

/** The description goes last, so that the next run completes an interrupted deletion. */
export function deleteBackup(files: NodeFiles, path: string): void {
  for (const part of Object.values(backupParts)) files.remove(`${path}/${part}`)
  files.remove(unfinishedMark(path))
  if (readdirSync(files.locate(path)).length === 0) rmdirSync(files.locate(path))
}

function numberedNames(files: NodeFiles): string[] {
  const names = files.list(backupsDirectory).filter((name) => backupName.test(name))
  return names.toSorted((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10))
}

function readDescription(files: NodeFiles, path: string): BackupDescription | undefined {
  try {
    return v.parse(descriptionSchema, JSON.parse(files.read(`${path}/${backupParts.description}`) ?? ''))
  } catch {
    // It may be a backup of a later release, or the administrator's own directory.
    return undefined
  }
}
