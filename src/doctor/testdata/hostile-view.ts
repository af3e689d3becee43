/** Replays a scenario with hostile text in its names, labels, messages and logs, and runs the suggested commands in a real shell. */
import { expect } from 'vitest'
import { hasShell, pastedEach } from '../../base/testdata/pasted.js'
import type { Check } from '../findings/check.js'
import type { ClusterView } from '../reads/cluster-view.js'
import { commandText } from '../objects/kubectl.js'
import { takeSnapshot } from '../snapshot/snapshot.js'

/** Calls `injected` whether it is pasted without quotes, in single quotes or in double quotes. */
const injection = `~hostile$(injected)'$(injected)'"$(injected)";injected;`
const option = '--hostile='
const commandInText = /: (?:kubectl|quorate|crictl|journalctl|systemctl) /

/** Fields that hold a name. The API validates many of them, but the doctor reads clusters whose validation it does not know. */
const nameField = /^(name|namespace|group|key|value|\w+Name|provisioner|driver)$/
const labelsField = /^(labels|matchLabels|selector|nodeSelector)$/
/** Checks look for these names, so changing them would hide the scenario. */
const wellKnown = /^(kube-|etcd|default-scheduler$|node\.kubernetes\.io|kubernetes\.io)/

type Mark = (name: string) => string

function marked<T>(value: T, mark: Mark, field = ''): T {
  if (typeof value === 'string') {
    if (field === 'message') return value.replace(/"([\w.-]+)"/g, (_, name: string) => `"${mark(name).replaceAll('"', '')}"`) as T
    return (nameField.test(field) && value !== '' && !wellKnown.test(value) ? mark(value) : value) as T
  }
  if (Array.isArray(value)) return value.map((item) => marked(item, mark, field)) as T
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).map(([key, item]) => [key, marked(item, mark, labelsField.test(field) && typeof item === 'string' ? 'value' : key)])
  return Object.fromEntries(entries) as T
}

function hostileView(view: ClusterView, prefix: string, suffix: string): ClusterView {
  const mark: Mark = (name) => prefix + name + suffix
  const plain = (text: string) => text.replaceAll(prefix, '').replaceAll(suffix, '')
  const plainCopy = <T>(value: T): T => JSON.parse(JSON.stringify(value), (_, item) => (typeof item === 'string' ? plain(item) : item))
  const markKey = (key: string) => key.split('/').map((name) => marked(name, mark, 'name')).join('/')
  // Most checks read the same lists.
  const lists = new WeakMap<object, object>()
  function markList<T extends object>(list: T): T {
    if (!lists.has(list)) lists.set(list, marked(list, mark))
    return lists.get(list) as T
  }
  return {
    nowMs: view.nowMs,
    namespace: view.namespace && mark(view.namespace),
    list: async (of) => markList(await view.list(of)),
    page: async (of, options) => marked(await view.page(of, plainCopy(options)), mark),
    skipped: [],
    secretKeys: async (namespace, name) => (await view.secretKeys(plain(namespace), plain(name))).map(mark),
    names: async (of) => new Set([...(await view.names(of))].map(markKey)),
    metadata: async (of) => marked(await view.metadata(of), mark),
    readLog: async (pod, container, window) => (await view.readLog(plainCopy(pod), plain(container), window)).map(({ ms, text }) => ({ ms, text: text + suffix })),
    forwarded: (path) => view.forwarded(plain(decodeURIComponent(path))),
    text: (path) => view.text(plain(path.replaceAll(encodeURIComponent(suffix), '').replaceAll(encodeURIComponent(prefix), ''))),
  }
}

async function commandsOf(checks: readonly Check[], view: ClusterView): Promise<string[]> {
  const snapshot = await takeSnapshot(view)
  const findings = (await Promise.all(checks.map(async (check) => check.run(snapshot)))).flat()
  for (const { remedy } of findings) expect(remedy, 'a command belongs in `commands`').not.toMatch(commandInText)
  return [...new Set(findings.flatMap(({ commands = [], retry = [], rollback = [] }) => [...commands.map(commandText), ...retry, ...rollback]))]
}

export async function expectSafeRemedies(checks: readonly Check[], view: ClusterView): Promise<void> {
  if (!hasShell('sh')) return
  const withInjection = await commandsOf(checks, hostileView(view, '', injection))
  const withOption = await commandsOf(checks, hostileView(view, option, ''))
  const commands = [...withInjection, ...withOption]
  const allCalls = pastedEach(commands)
  const pasted = (command: string) => allCalls[commands.indexOf(command)] as string[][]
  for (const command of withInjection) {
    const calls = pasted(command)
    expect(calls.map(([program]) => program), command).not.toContain('injected')
    // A name that was split or expanded would have lost its end.
    for (const word of calls.flat().filter((each) => each.includes('~hostile'))) expect(word, command).toContain(';injected;')
  }
  for (const command of withOption)
    expect(pasted(command).flat().filter((word) => word.startsWith(option)), command).toEqual([])
}
