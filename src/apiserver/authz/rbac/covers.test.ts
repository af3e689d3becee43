import { expect, it } from 'vitest'
import { describeRules, missingPermissions, uncovered } from './covers.js'

const pods = { verbs: ['get'], apiGroups: [''], resources: ['pods'] }
const of = (...resources) => ({ ...pods, resources })
const named = (...resourceNames) => ({ ...pods, resourceNames })
const paths = (...nonResourceURLs) => ({ verbs: ['get'], nonResourceURLs })

it.each([
  [[pods], pods, []],
  [[], pods, [pods]],
  [[pods], { ...pods, verbs: ['get', 'delete'] }, [{ ...pods, verbs: ['delete'] }]],
  [[pods], { ...pods, verbs: ['*'] }, [{ ...pods, verbs: ['*'] }]],
  [[pods], { ...pods, apiGroups: ['', 'apps'] }, [{ ...pods, apiGroups: ['apps'] }]],
  [[pods], of('pods', 'secrets'), [of('secrets')]],
  [[pods], of('pods/exec'), [of('pods/exec')]],
  [[pods], { ...pods, verbs: undefined }, []],
  [[], { verbs: ['get'], resources: ['pods'] }, []],
  [[], { verbs: ['get'], apiGroups: [''] }, []],
  [[{ verbs: ['*'], apiGroups: ['*'], resources: ['*'] }], of('pods/exec'), []],
  [[of('*/scale')], of('deployments/scale', 'pods/exec'), [of('pods/exec')]],
  [[of('*s')], pods, [pods]],
  [[pods], named('a'), []],
  [[named()], named('a'), []],
  [[named('a'), pods], named('b'), []],
  [[named('a'), named('b')], named('a', 'b', 'c'), [named('c')]],
  [[named('a')], pods, [pods]],
  [[named('a')], named(), [pods]],
  [[named('*')], named('a'), [named('a')]],
  [[paths('/a', '/b')], paths('/b', '/bc', '/c'), [paths('/bc'), paths('/c')]],
  [[paths('/logs/*')], paths('/logs/a', '/logs/*', '/logs', '/*'), [paths('/logs'), paths('/*')]],
  [[pods], paths('/a'), [paths('/a')]],
  [[paths('*')], pods, [pods]],
  [[paths('/a')], { ...paths('/a'), verbs: ['post'] }, [{ ...paths('/a'), verbs: ['post'] }]],
])('the owner of %j who grants %j lacks %j', (owned, wanted, missing) => {
  expect(uncovered(owned, [wanted])).toStrictEqual(missing)
})

it('charges for each step, each rule and each value that it compares', () => {
  const charges = []
  const owned = [{ ...pods, verbs: ['get', 'list', 'watch'] }, paths('/a')]
  expect([...missingPermissions(owned, [pods], (comparisons) => charges.push(comparisons))]).toEqual([])
  expect(charges).toEqual([1 + 2 + 4, 1 + 2 + 1, 1 + 1 + 1])
})

it('describes rules as upstream does, with the verbs of a resource on one line', () => {
  const rules = [paths('/b', '/a'), pods, named('a'), { ...paths('/b', '/a'), verbs: ['post'] }, { ...pods, verbs: ['list'] }]
  expect(describeRules(rules).split('\n')).toEqual([
    '{APIGroups:[""], Resources:["pods"], ResourceNames:["a"], Verbs:["get"]}',
    '{APIGroups:[""], Resources:["pods"], Verbs:["get" "list"]}',
    '{NonResourceURLs:["/b" "/a"], Verbs:["get"]}',
    '{NonResourceURLs:["/b" "/a"], Verbs:["post"]}',
  ])
})
