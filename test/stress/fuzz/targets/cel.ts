/** CEL: an expression is rejected with issues, or it has a cost estimate and evaluates to a value or a CEL error. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { issuesText } from '../../../../src/api/cel/issue.js'
import { kubernetesEnvironment } from '../../../../src/api/cel/kubernetes/environment.js'
import { dynamicValue } from '../../../../src/api/cel/kubernetes/json-values.js'
import { dynType } from '../../../../src/api/cel/types.js'
import { CelError } from '../../../../src/api/cel/values.js'
import { joined, oneOf, sequence } from '../arbitraries.js'
import type { Target } from '../target.js'

const environment = kubernetesEnvironment().extend({ variables: { x: dynType } })
const variables = { x: dynamicValue({ a: [1, 2.5, 'é😀', null], b: { c: true }, n: -1, s: 'a,b', big: 2n ** 63n - 1n }) }
const costLimit = 10_000

const literal = oneOf(
  `x x.a x.b x.n x.s x.big x.?z 0 1 -1 2 9223372036854775807 -9223372036854775808 1u 18446744073709551615u 0.5 1e308 0.0/0.0 true null [] {} ` +
    `'' 'a' 'é😀' '%s%d' '%.2f%x' '%e%b%o' '(a+)' r'\\d' b'\\xff' '1.2.3' '10.0.0.0/8' '::1' '1.5Gi' '1e99' 'http://a/b?c=d' 'UTC' '+01:00' '1h' ` +
    `duration('-1.5s') timestamp('2026-01-01T00:00:00Z') quantity('1k') ip('10.0.0.1') cidr('fd00::/8') url('/a') semver('1.0.0-a') ` +
    `optional.none() format.dns1123Label() __proto__ x.constructor`,
)
const unary = oneOf(
  'int uint double string bytes bool type size duration timestamp quantity isQuantity ip isIP cidr isCIDR url isURL semver isSemver ' +
    'optional.of optional.ofNonZeroValue optional.unwrap strings.quote lists.range format.named ip.isCanonical sign ! -',
)
const getter = oneOf(
  'size trim lowerAscii upperAscii reverse join sum min max isSorted sort distinct flatten first last value hasValue getFullYear getHours ' +
    'getDayOfYear getMilliseconds asInteger isInteger asApproximateFloat family isLoopback masked prefixLength ip getQuery getPort major',
)
const method = oneOf(
  'contains startsWith matches find findAll split join indexOf lastIndexOf charAt substring format flatten orValue or getHours getDate ' +
    'add sub compareTo isLessThan containsIP containsCIDR validate',
)
const { expression } = fc.letrec<{ expression: string }>((tie) => {
  // dyn() gets arguments of any type past the type checker.
  const any = sequence('dyn(', tie('expression'), ')')
  return {
    expression: fc.oneof(
      { maxDepth: 2, depthSize: 'large' },
      literal,
      sequence(any, oneOf('+ - * / % == != < >= && ||'), any),
      sequence(any, ' in ', any),
      sequence(any, '?', any, ':', any),
      sequence(any, oneOf('[ [?'), any, ']'),
      sequence('[', joined(any, ',', 3), ']'),
      sequence('{', any, ':', any, '}'),
      sequence(unary, '(', any, ')'),
      sequence(oneOf('sets.contains sets.equivalent sets.intersects semver'), '(', any, ',', any, ')'),
      sequence(any, '.', getter, '()'),
      sequence(any, '.', method, '(', any, ')'),
      sequence(any, '.', oneOf('replace split substring slice indexOf findAll'), '(', any, ',', any, ')'),
      sequence(any, '.', oneOf('all exists exists_one map filter sortBy optMap'), '(x,', any, ')'),
      sequence(any, '.', oneOf('all transformList transformMap transformMapEntry'), '(i,x,', any, ')'),
    ),
  }
})

/** A list that holds the same list twice, forty levels deep. */
const doubled = `dyn([1])${'.map(a, dyn([a, a]))'.repeat(40)}`

export const target: Target = {
  run(bytes) {
    const source = bytes.toString()
    const compiled = environment.compile(source)
    if ('issues' in compiled) return assert.match(issuesText(source, compiled.issues), /^ERROR: <input>:\d+:\d+: /)
    const { min, max } = compiled.program.estimate()
    assert.ok(min <= max, `the estimated cost is from ${min} to ${max}`)
    const { value, cost } = compiled.program.evaluate(variables, costLimit)
    assert.notEqual(value, undefined)
    assert.ok(cost >= 0 && (cost <= costLimit || value instanceof CelError), `the cost is ${cost}`)
  },
  valid: expression,
  findings: {
    'a type that doubles in size forty times': `[1]${'.map(a, {a: a})'.repeat(40)}`,
    'the comparison of a doubled list': `${doubled} == ${doubled}`,
    'the comparison of a list that is joined to itself': `[[1]]${'.map(a, a + a)'.repeat(40)}.all(a, a == a)`,
    'a search in a doubled list': `${doubled}.indexOf(1)`,
    'flattening a doubled list': `${doubled}.flatten(50)`,
    'formatting a doubled list': `'%s'.format(${doubled})`,
    'thousands of errors on one line': `${'y || '.repeat(10_000)}y`,
  },
}
