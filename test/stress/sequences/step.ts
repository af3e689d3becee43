/** The grammar of a step, which docs/internals/test-suites.md describes. */
export interface Step {
  /** The step without its mistakes. */
  readonly text: string
  readonly verb: string
  readonly target: string
  readonly isForced: boolean
  /** The error of the command's clock. */
  readonly clockHours: number
  /** The time after which a first run of the command is killed. */
  readonly killAfterSeconds: number | undefined
}

const node = String.raw`\w[\w/-]*`
const clock = String.raw`( --clock=-?\d{1,4}(\.\d+)?)?`
const stepPattern = new RegExp(
  `^(${[
    `(kill|stop|pause|start|resume|partition|drop-in|drop-out|starve|node remove) ${node}`,
    `(damage|retire|copy-disk|return-disk|save-on|unfence) ${node}`,
    `(fill-disk|test-backup)( ${node})?`,
    String.raw`(restore|restore-on ${node})( --no-force| --kill-after=(0\.[1-9]|[1-9]\d?(\.\d)?))?${clock}`,
    `(recover|recover-on ${node})${clock}`,
    'node add( --control-plane)?',
    String.raw`wait \d{1,3}`,
    'down|up|heal|save|slow-writes|nospace|doctor|repair',
  ].join('|')})$`,
)

/** Returns the steps of a script such as "save; kill cp-1; restore". Throws if a step is unknown. */
export function parseScript(script: string): string[] {
  const steps = script.split(';').map((step) => step.trim())
  const unknown = steps.find((step) => !stepPattern.test(step))
  if (unknown !== undefined) throw new Error(`SCRIPT has the unknown step "${unknown}". See docs/internals/test-suites.md for the steps.`)
  return steps
}

export function parseStep(line: string): Step {
  const text = line.replace(/ --(no-force|kill-after|clock).*/, '')
  const [verb = '', target = ''] = text.split(' ')
  const [, killAfter] = /--kill-after=(\S+)/.exec(line) ?? []
  const [, clockHours = '0'] = /--clock=(\S+)/.exec(line) ?? []
  return {
    text,
    verb,
    target,
    isForced: !line.includes('--no-force'),
    clockHours: Number(clockHours),
    killAfterSeconds: killAfter === undefined ? undefined : Number(killAfter),
  }
}
