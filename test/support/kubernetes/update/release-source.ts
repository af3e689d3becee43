/** Reads the interfaces of one Kubernetes release from its source. Building the components of every release would take hours. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { goVariables } from '../binaries.js'
import { type Declaration, GoSource } from './go-source.js'

export interface ServedKind {
  readonly apiVersion: string
  readonly kind: string
  readonly namespaced: boolean
}

export interface Settings {
  /** The names of each component's flags. They can include flags that its code mentions and does not register. */
  readonly flags: ReadonlyMap<string, ReadonlySet<string>>
  /** The value to which each feature gate is locked, or undefined for a gate that can be set. */
  readonly gates: ReadonlyMap<string, boolean | undefined>
  readonly admissionPlugins: ReadonlySet<string>
}

interface Operation {
  readonly 'x-kubernetes-group-version-kind'?: { readonly group: string; readonly version: string; readonly kind: string }
}

export const components = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kube-proxy']
/** The modules in which the components define flags and gates. */
const modules = [
  'kubernetes',
  'apiserver',
  'apiextensions-apiserver',
  'client-go',
  'cloud-provider',
  'component-base',
  'controller-manager',
]

const flagCall =
  /\.(?:\w*VarP?\((?:[^,()]|\((?:[^()]|\([^()]*\))*\))+,|(?:Bool|Duration|Int|Int32|String|StringSlice)P?\()\s*(?:"([a-z][\w-]+)"|(\w+)),/g
const gateName = /\b(\w+)(?: +(?:\w+\.)?Feature)? += (?:featuregate\.Feature\()?"(\w+)"/g
/** Matches a gate's single specification, or the list of its specifications in each version. */
const gateSpecs = /^\s*(?:\w+\.)?(\w+): +(\{Default:.*|\{\n(?:\s*(?:\{Version:|\/\/).*\n|\n)+)/gm

/** Downloads a module of a minor version's first release, and returns its directory. */
export function moduleDirectory(name: string, minor: number): string {
  const version = `v${name === 'kubernetes' ? 1 : 0}.${minor}.0`
  const env = { ...process.env, ...goVariables }
  const listed = execFileSync('go', ['mod', 'download', '-json', `k8s.io/${name}@${version}`], { cwd: tmpdir(), env, encoding: 'utf8' })
  return (JSON.parse(listed) as { Dir: string }).Dir
}

/** Returns the kinds that clients can create if all APIs are enabled. */
export function servedKinds(minor: number): ServedKind[] {
  const file = join(moduleDirectory('kubernetes', minor), 'api/openapi-spec/swagger.json')
  const { paths } = JSON.parse(readFileSync(file, 'utf8')) as { paths: Record<string, { post?: Operation }> }
  return Object.entries(paths).flatMap(([path, { post }]) => {
    const type = post?.['x-kubernetes-group-version-kind']
    if (!type || path.includes('{name}')) return []
    return { apiVersion: [type.group, type.version].filter(Boolean).join('/'), kind: type.kind, namespaced: path.includes('{namespace}') }
  })
}

export function settingsOf(minor: number): Settings {
  const program = new GoSource(new Map(modules.map((name) => [`k8s.io/${name}`, moduleDirectory(name, minor)])))
  const used = new Map(components.map((component) => [component, program.reachableFrom(`k8s.io/kubernetes/cmd/${component}`)]))
  const files = program.files()
  return {
    flags: new Map([...used].map(([component, declarations]) => [component, new Set(declarations.flatMap(flagsIn))])),
    gates: gatesIn(files.filter((text) => /\bFeatureSpec\b|\bVersionedSpecs\b|featuregate\.Feature = /.test(text)).join('\n')),
    admissionPlugins: new Set(
      files.flatMap((text) => (text.includes('admission.Plugins') ? (/\bPluginName += "(\w+)"/.exec(text)?.[1] ?? []) : [])),
    ),
  }
}

function flagsIn({ text, file }: Declaration): string[] {
  if (!/flag"|cobra"/.test(file.text)) return []
  return [...text.matchAll(flagCall)].flatMap(
    ([, name, constant]) => name ?? new RegExp(`\\b${constant} += "([\\w-]+)"`).exec(file.text)?.[1] ?? [],
  )
}

function gatesIn(text: string): Settings['gates'] {
  const names = new Map([...text.matchAll(gateName)].map(([, constant, name]) => [constant, name]))
  return new Map(
    [...text.matchAll(gateSpecs)].map(([, constant = '', specs = '']) => {
      const lines = specs.split('\n').map((line) => line.replace(/\/\/.*/, ''))
      const latest = lines.findLast((line) => line.includes('Default:')) ?? ''
      return [names.get(constant) ?? constant, latest.includes('LockToDefault: true') ? /\bDefault: true/.test(latest) : undefined]
    }),
  )
}
