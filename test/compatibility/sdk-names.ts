/** The names that a program using the SDK can depend on. */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { API, type Checker, SignatureKind, type Symbol as Declared, SymbolFlags, type Type } from 'typescript/unstable/sync'

/** The Kubernetes API types follow upstream, and Node's and the language's types are not Quorate's. */
const foreign = /\/src\/api\/types\/|\/node_modules\/|^bundled:/
/** Deep enough for `Client.resource().delete(2).preconditions.uid`. */
const maxDepth = 6

/**
 * Returns every export with its members, as the compiler sees them. "f(0).x" is the option x of f's first argument, "f().x" is a member
 * of its result, and `x = "a"` is a value that x accepts.
 */
export function declaredNames(root: string): string[] {
  const api = new API({ cwd: root })
  try {
    const [project] = api.updateSnapshot({ openProjects: [join(root, 'tsconfig.build.json')] }).getProjects()
    const entry = project?.program.getSourceFile(join(root, 'src/sdk/index.ts'))
    const module = entry && project?.checker.getSymbolAtLocation(entry)
    if (!project || !module) throw new Error(`cannot load the SDK's entry point in ${root}`)
    const { checker } = project
    return checker.getExportsOfModule(module).flatMap((exported) => {
      const { name } = exported
      const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
      const asValue = symbol.flags & SymbolFlags.Value ? checker.getTypeOfSymbol(symbol) : undefined
      const asType = symbol.flags & SymbolFlags.Type ? checker.getDeclaredTypeOfSymbol(symbol) : undefined
      return [name, ...namesIn(checker, name, asValue, []), ...namesIn(checker, name, asType, [])]
    })
  } finally {
    api.close()
  }
}

const isOwn = ({ name, declarations }: Declared) => !/^(#|__|prototype$)/.test(name) && !declarations.some(({ path }) => foreign.test(path))

function namesIn(checker: Checker, path: string, type: Type | undefined, enclosing: readonly Type[]): string[] {
  if (!type || enclosing.length > maxDepth || enclosing.includes(type)) return []
  const within = (suffix: string, inner: Type | undefined) => namesIn(checker, path + suffix, inner, [...enclosing, type])
  if (type.isUnionType()) return type.getTypes().flatMap((each) => namesIn(checker, path, each, enclosing))
  if (type.isStringLiteralType()) return [`${path} = ${JSON.stringify(type.value)}`]
  if (!type.isObjectType() && !type.isIntersectionType()) return []
  // Promises, arrays and iterables only wrap the type of interest.
  if (type.isTypeReference() && /^(Promise|(Readonly)?Array|AsyncIterable)$/.test(type.getSymbol()?.name ?? ''))
    return checker.getTypeArguments(type).flatMap((each) => namesIn(checker, path, each, enclosing))
  const members = checker
    .getPropertiesOfType(type)
    .filter(isOwn)
    .flatMap((member) => [`${path}.${member.name}`, ...within(`.${member.name}`, checker.getTypeOfSymbol(member))])
  const calls = checker.getSignaturesOfType(type, SignatureKind.Call)
  const parameters = [...calls, ...checker.getSignaturesOfType(type, SignatureKind.Construct)].flatMap((signature) =>
    signature.getParameters().flatMap((parameter, at) => [`${path}(${at})`, ...within(`(${at})`, checker.getTypeOfSymbol(parameter))]),
  )
  return [...members, ...parameters, ...calls.flatMap((signature) => within('()', checker.getReturnTypeOfSignature(signature)))]
}

/** Returns the members that the built package and the objects of a running cluster really have. */
export async function runtimeNames(root: string): Promise<string[]> {
  const sdk = (await import(pathToFileURL(join(root, 'dist/index.js')).href)) as typeof import('../../src/sdk/index.js')
  const cluster = await sdk.startCluster({ serve: true })
  try {
    const objects = {
      quorate: sdk,
      resources: sdk.resources,
      virtualClock: new sdk.VirtualClock(),
      cluster,
      'cluster.clock': cluster.clock,
      'cluster.served': cluster.served ?? {},
      'cluster.client': cluster.client,
      'cluster.client.resource()': cluster.client.resource(sdk.resources.pods),
    }
    return Object.entries(objects).flatMap(([path, object]) => membersOf(object).map((member) => `${path}.${member}`))
  } finally {
    await cluster.stop()
  }
}

function membersOf(object: object | null): string[] {
  if (object === null || object === Object.prototype) return []
  const own = Object.getOwnPropertyNames(object).filter((name) => name !== 'constructor')
  return [...own, ...membersOf(Object.getPrototypeOf(object))]
}
