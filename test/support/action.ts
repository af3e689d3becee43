/** Runs the steps of action.yml as a GitHub runner does. It knows only the expressions that the file uses. */
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'

export type Values = Readonly<Record<string, string>>

interface Step {
  readonly id?: string
  readonly if?: string
  readonly env?: Values
  readonly 'working-directory'?: string
  readonly run?: string
  readonly uses?: string
  readonly with?: Values
}

interface Action {
  readonly inputs: Readonly<Record<string, { readonly default: string }>>
  readonly outputs: Readonly<Record<string, { readonly value: string }>>
  readonly runs: { readonly steps: readonly Step[] }
}

export interface Runner {
  /** The default working directory. It also receives the files of the steps' outputs. */
  readonly directory: string
  bash(script: string, options: { cwd: string; env: Values }): Promise<unknown>
  /** Stands in for another action. */
  use(action: string, inputs: Values): void
}

/** Returns the action's outputs. */
export async function runSteps(checkout: string, given: Values, runner: Runner): Promise<Values> {
  const action = parse(readFileSync(join(checkout, 'action.yml'), 'utf8')) as Action
  const inputs = mapValues(action.inputs, (input, name) => given[name] ?? input.default)
  const context = new Map([
    ['github.action_path', checkout],
    ['toJSON(inputs)', JSON.stringify(inputs)],
    ...Object.entries(inputs).map(([name, value]) => [`inputs.${name}`, value] as const),
  ])
  const expand = (text: string): string => text.replace(/\$\{\{ (.*?) \}\}/g, (_, expression: string) => evaluate(expression, context))

  for (const [at, step] of action.runs.steps.entries()) {
    if (step.if && !isMet(step.if, context)) continue
    if (step.uses) runner.use(step.uses, mapValues(step.with ?? {}, expand))
    if (!step.run) continue
    const output = join(runner.directory, `.output-${at}`)
    // The runner's user may be another one.
    writeFileSync(output, '')
    chmodSync(output, 0o666)
    const env = { ...mapValues(step.env ?? {}, expand), GITHUB_OUTPUT: output }
    await runner.bash(expand(step.run), { cwd: expand(step['working-directory'] ?? runner.directory), env })
    for (const [, name, value = ''] of readFileSync(output, 'utf8').matchAll(/^(\w+)=(.*)$/gm))
      context.set(`steps.${step.id}.outputs.${name}`, value)
  }
  return mapValues(action.outputs, ({ value }) => expand(value))
}

function mapValues<T>(values: Readonly<Record<string, T>>, change: (value: T, name: string) => string): Values {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, change(value, name)]))
}

/** Evaluates the condition of a step, whose alternatives are joined by `||`. */
export function isMet(condition: string, context: ReadonlyMap<string, string>): boolean {
  return condition.split(' || ').some((expression) => !['', 'false'].includes(evaluate(expression, context)))
}

/** Evaluates `NAME` or `NAME == 'TEXT'`. An output that no step has set is empty. */
function evaluate(expression: string, context: ReadonlyMap<string, string>): string {
  const [, name = '', text] = /^(\S+)(?: == '([^']*)')?$/.exec(expression) ?? []
  const value = context.get(name) ?? (name.startsWith('steps.') ? '' : undefined)
  if (value === undefined) throw new Error(`cannot evaluate "${expression}" in action.yml: its name or form is unknown`)
  return text === undefined ? value : String(value === text)
}
