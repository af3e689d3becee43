/**
 * BackupConfiguration: the settings of a node's scheduled backups. It is a file on the host and no ConfigMap, because it names a command
 * that runs as root.
 */
import { mustBe, type Shape, shaped } from '../../api/codec/config-shape.js'
import { QuorateError } from '../../base/errors.js'
import { fieldErrorText } from './documents.js'
import { parseStoredConfig } from './stored.js'

export const backupSettingsPath = '/etc/kubernetes/backups.yaml'
/** Stands for the directory of the new backup in `copyCommand`. */
export const directoryVariable = '$(BACKUP_DIR)'

export interface BackupConfiguration {
  readonly disabled?: boolean
  /** A program and its arguments, which copy a new backup off the host. */
  readonly copyCommand?: readonly string[]
}

const header = { apiVersion: 'quorate.dev/v1alpha1', kind: 'BackupConfiguration' }

const shape: Shape = {
  fields: {
    apiVersion: 'string',
    kind: 'string',
    disabled: 'boolean',
    copyCommand: mustBe(`a list of strings: a program, and arguments that contain ${directoryVariable}`, isCopyCommand),
  },
}

/** Takes the text of the file, or undefined if there is none. Throws QuorateError if it is invalid. */
export function parseBackupSettings(text: string | undefined): BackupConfiguration {
  if (text === undefined) return {}
  const document = parseStoredConfig(text, backupSettingsPath, header.kind)
  const { value, errors, unknown } = shaped(shape, document)
  // The value is left out, because a command can contain a password.
  const problems = [...errors, ...unknown].map((error) => fieldErrorText({ ...error, value: undefined }))
  if (document.apiVersion !== header.apiVersion || document.kind !== header.kind)
    problems.push(`the document must have apiVersion ${header.apiVersion} and kind ${header.kind}`)
  if (problems.length > 0)
    throw new QuorateError('BadConfig', `${backupSettingsPath} is not valid: ${problems.join('; ')}`, {
      remedy: 'For an example, see docs/hosts/backups.md.',
    })
  return value as BackupConfiguration
}

function isCopyCommand(value: unknown): boolean {
  if (!Array.isArray(value) || !value.every((word) => typeof word === 'string')) return false
  return value.slice(1).some((word) => word.includes(directoryVariable))
}
