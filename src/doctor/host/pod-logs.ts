/** Reads the logs of control plane components from a host's files or journal, which works while the API and the kubelet are down. */
import { asCriLogLine } from '../../base/docker-log.js'
import { componentUnit } from './component-unit.js'
import { redact } from '../credentials/redact.js'
import { journalOf } from './systemd.js'
import type { HostView } from './view.js'
import { asKlogText } from '../logs/json-log.js'

const podLogs = '/var/log/pods'
const linesRead = 50
/** The prefix of a line in the CRI's log format: the time, the stream, and whether the line is complete. */
const logHead = /^\S+ (stdout|stderr) [FP] /

/** Returns the last lines of the latest run of a control plane component, or none if it never ran. */
export async function lastLinesOn(view: HostView, component: string): Promise<readonly string[]> {
  const unit = await componentUnit(view, component)
  if (unit) return (await journalOf(view, unit)).slice(-linesRead)
  const pods = (await view.list(podLogs)).filter(({ name }) => name.startsWith(`kube-system_${component}-`))
  const runs = await Promise.all(
    pods.map(async (pod) => {
      const directory = `${podLogs}/${pod.name}/${component}`
      // Each run has one file: 0.log, 1.log and so on. A rotated file has a longer name.
      const logs = (await view.list(directory)).filter(({ name }) => /^\d+\.log$/.test(name))
      const [last] = logs.sort((a, b) => Number.parseInt(b.name, 10) - Number.parseInt(a.name, 10))
      return last ? [{ path: `${directory}/${last.name}`, modifiedMs: last.modifiedMs }] : []
    }),
  )
  // Take the newest, because the logs of a pod that an upgrade replaced can still exist.
  const [newest] = runs.flat().sort((a, b) => b.modifiedMs - a.modifiedMs)
  const text = newest ? await view.file(newest.path) : undefined
  return asCriLog(text ?? '')
    .split('\n')
    .map((line) => asKlogText(line.replace(logHead, '')))
    .filter((line) => line.trim() !== '')
    .slice(-linesRead)
}

/** Returns a log file in the CRI's format. It is redacted again, because the escapes of Docker's format can hide a secret's form. */
export function asCriLog(text: string): string {
  const converted = text.split('\n').map(asCriLogLine).join('\n')
  return converted === text ? text : redact(converted)
}

/** Returns the latest time at which a component can have started: each run adds a file to its log directory, and so does a rotation. */
export async function startedMsOn(view: HostView, component: string): Promise<number | undefined> {
  if (await componentUnit(view, component)) {
    const script = 'at=$(systemctl show --value --property=ExecMainStartTimestamp "$1") && [ -n "$at" ] && date -d "$at" +%s'
    const { code, stdout } = await view.run(['sh', '-c', script, 'sh', component])
    return code === 0 ? Number(stdout) * 1_000 : undefined
  }
  const pods = (await view.list(podLogs)).filter(({ name }) => name.startsWith(`kube-system_${component}-`))
  const entries = await Promise.all(pods.map(({ name }) => view.list(`${podLogs}/${name}`)))
  const times = entries.flat().flatMap(({ name, modifiedMs }) => (name === component ? [modifiedMs] : []))
  return times.length > 0 ? Math.max(...times) : undefined
}
