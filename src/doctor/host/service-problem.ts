/** The problems of a systemd unit itself, which are the same for the kubelet, the container runtime and etcd. */
import { posix } from 'node:path'
import { sh } from '../../base/shell-word.js'
import type { Finding } from '../findings/check.js'
import { causeOnNode } from './control-plane/same-mistake.js'
import { ifReadable, type VisibleHost } from './per-host.js'
import { replaceText } from '../checks/scripts.js'
import type { Unit } from './systemd.js'

/** A finding that still lacks its links to other findings. */
export type HostProblem = Omit<Finding, 'about'>

export const stateText = ({ name, state, fileState }: Unit): string => `${name}.service: ${state}${fileState ? `, ${fileState}` : ''}`

/** Returns the reason why systemd cannot start the program of a service that is not running. */
export async function unstartable(host: VisibleHost, unit: Unit): Promise<HostProblem | undefined> {
  const { name, loadState, files, environmentFiles } = unit
  const unitProblem = (problem: string, remedy: string, script: string) => serviceProblem(host, unit, problem, remedy, script)
  if (loadState === 'masked')
    return unitProblem('is masked', 'Unmask and start it.', sh`systemctl unmask ${name} && systemctl enable --now ${name}`)
  if (loadState === 'not-found')
    return unitProblem(
      `does not exist: the unit file ${name}.service is missing`,
      `Restore the unit file from another node, or reinstall the package. Then reload systemd, and enable and start ${name}.`,
      sh`systemctl list-unit-files ${`${name}*`}`,
    )
  if (loadState !== 'loaded')
    return unitProblem(
      `has an invalid setting in ${files.join(' or ')}`,
      'Correct the setting. A drop-in must clear ExecStart= before it sets it.',
      sh`systemd-analyze verify ${name}.service`,
    )
  const texts = await Promise.all(files.map(async (file) => (await ifReadable(host.view.file(file))) ?? ''))
  const isOnDisk = (word: string) => texts.some((text) => text.includes(word))
  if (unit.needsReload && ![...unit.execStart, ...unit.environment.values()].every(isOnDisk)) return notReloaded(host, unit)
  for (const { path, isOptional } of environmentFiles)
    if (!isOptional && (await host.view.run(['test', '-e', path])).code === 1)
      return unitProblem(
        `cannot start, because its EnvironmentFile ${path} does not exist`,
        'Restore the file, or correct the path.',
        sh`systemctl cat ${name}`,
      )
  return wrongProgram(host, unit, texts)
}

export function stopped(host: VisibleHost, unit: Unit): HostProblem {
  if (unit.fileState !== 'disabled') return serviceProblem(host, unit, 'is stopped', 'Start it.', sh`systemctl start ${unit.name}`)
  const remedy = 'Start it, and enable it so that it starts at boot.'
  return serviceProblem(host, unit, 'is stopped and disabled', remedy, sh`systemctl enable --now ${unit.name}`)
}

/** Returns the script that restarts a service with the current contents of its unit files. */
export const reloadScript = ({ name }: Unit): string => sh`systemctl daemon-reload && systemctl restart ${name}`

export function notReloaded(host: VisibleHost, unit: Unit): HostProblem {
  const problem = `runs with outdated settings: ${unit.files.at(-1)} or another of its unit files changed without a daemon-reload`
  return serviceProblem(host, unit, problem, 'Reload systemd, and restart the service.', reloadScript(unit))
}

/** Returns the problems of a working service that will show after the next restart. */
export function serviceRisks(host: VisibleHost, unit: Unit): readonly HostProblem[] {
  const { name, fileState, needsReload } = unit
  const atBoot = (script: string) => serviceProblem(host, unit, `is ${fileState}, so it will not start at boot`, 'Enable it.', script)
  return [
    ...(fileState === 'disabled' ? [atBoot(sh`systemctl enable ${name}`)] : []),
    ...(fileState === 'masked' ? [atBoot(sh`systemctl unmask ${name} && systemctl enable ${name}`)] : []),
    ...(needsReload ? [notReloaded(host, unit)] : []),
  ].map((risk) => ({ ...risk, isRisk: true }))
}

function serviceProblem({ node, view }: VisibleHost, unit: Unit, problem: string, remedy: string, script: string): HostProblem {
  const cause = causeOnNode(`the ${unit.name} service`, node, ` ${problem}`)
  return { ...cause, evidence: [stateText(unit)], remedy, commands: [view.command(script)] }
}

/** Checks the paths at the start of ExecStart=, which are the program and, for an interpreter, its script. */
async function wrongProgram(host: VisibleHost, unit: Unit, texts: readonly string[]): Promise<HostProblem | undefined> {
  const { view } = host
  const restart = reloadScript(unit)
  const lookUp = async (program: string) => (await view.run(['sh', '-c', 'command -v -- "$1"', 'sh', program])).stdout.trim()
  for (const [at, path] of unit.execStart.slice(0, 2).entries()) {
    if (!path.startsWith('/')) return undefined
    const file = unit.files.findLast((_, index) => texts[index]?.includes(path)) ?? ''
    const unitProblem = (problem: string, remedy: string, script: string) =>
      serviceProblem(host, unit, `cannot start: ExecStart in ${file} runs ${path}, which ${problem}`, remedy, script)
    if ((await view.run(['test', '-f', path])).code === 0) {
      if (at > 0 || (await view.run(['test', '-x', path])).code === 0) continue
      return unitProblem('is not executable', 'Make it executable.', `${sh`chmod +x ${path}`} && ${restart}`)
    }
    const overridden = texts.flatMap((text) => /^ExecStart=(\/.*)$/m.exec(text)?.[1]?.split(/\s+/)[at] ?? [])
    const found = await Promise.all([...overridden, posix.basename(path), unit.name].map(lookUp))
    const right = found.find((each) => each.startsWith('/') && each !== path)
    return right
      ? unitProblem('does not exist', `Change the path to ${right}.`, `${replaceText(file, path, right)} && ${restart}`)
      : unitProblem('does not exist', 'Install the program, or correct the path.', sh`systemctl cat ${unit.name}`)
  }
  return undefined
}
