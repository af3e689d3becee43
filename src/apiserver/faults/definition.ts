/** The CustomResourceDefinition of FaultRule. Its schema is the only validation of a rule, so every client gets the same errors. */
import type { CustomResourceDefinition } from '../../api/types/apiextensions-v1.js'
import { faultRules, faultVerbs, verbsOfEffect } from './fault-rule.js'

const string = (description: string, maxLength = 253) => ({ type: 'string', maxLength, description })
const count = (description: string) => ({ type: 'integer', minimum: 1, description })

const verbRules = Object.entries(verbsOfEffect)
  .filter(([, verbs]) => verbs !== faultVerbs)
  .map(([effect, verbs]) => ({
    rule: `self.effect != '${effect}' || !has(self.verbs) || self.verbs.all(verb, verb in ${JSON.stringify(verbs)})`,
    message: `the effect ${effect} applies only to these verbs: ${verbs.join(', ')}`,
  }))

const spec = {
  type: 'object',
  description: 'Selects requests and states what happens to them. A selector that is omitted matches everything.',
  required: ['effect'],
  properties: {
    effect: { ...string('What happens to a request.', 20), enum: Object.keys(verbsOfEffect) },
    user: string("The username. Without user and userAgent, the rule matches every client except Kubernetes' own components.", 512),
    userAgent: string('The start of the User-Agent header.'),
    verbs: {
      type: 'array',
      description: 'The verbs of the requests. Defaults to all verbs that the effect allows.',
      minItems: 1,
      maxItems: faultVerbs.length,
      items: { type: 'string', maxLength: 20, enum: [...faultVerbs] },
    },
    group: string('The API group. The core group is "".'),
    resource: { ...string('The plural name of the resource in lowercase, such as deployments.'), pattern: '^[a-z][a-z0-9-]*$' },
    subresource: string('The subresource, such as status. "" selects only the main resource.'),
    namespace: string('The namespace.'),
    name: string('The name of the object.'),
    nth: count('The first matching request that gets the fault, counted from 1.'),
    times: count('How often the rule fires. Defaults to 1 with nth or LoseLease, and otherwise to no limit.'),
    share: {
      type: 'number',
      minimum: 0,
      exclusiveMinimum: true,
      maximum: 1,
      description: 'The share of the matching requests that get the fault.',
    },
    seed: { type: 'integer', description: 'Seeds the choice of requests for share. Defaults to 1.' },
    duration: { ...string('The delay of Delay or LagWatch, such as 500ms.', 20), pattern: '^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$' },
    patch: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true, description: 'The JSON merge patch of CompetingWrite.' },
  },
  'x-kubernetes-validations': [
    ...verbRules,
    { rule: 'self == oldSelf', message: 'a rule cannot be changed: delete it and create it again' },
    { rule: "self.effect != 'Delay' || has(self.duration)", message: 'the effect Delay needs a duration' },
    { rule: "!has(self.duration) || self.effect in ['Delay', 'LagWatch']", message: 'only the effects Delay and LagWatch take a duration' },
    { rule: "!has(self.patch) || self.effect == 'CompetingWrite'", message: 'only the effect CompetingWrite takes a patch' },
    { rule: '!has(self.seed) || has(self.share)', message: 'a seed has no effect without a share' },
    {
      rule: "self.effect != 'LoseLease' || has(self.name) && (!has(self.resource) || self.resource == 'leases')",
      message: 'the effect LoseLease needs the name of a Lease',
    },
  ],
}

const strings = { type: 'array', items: { type: 'string' } }

const author = {
  type: 'object',
  description: 'The user who wrote the spec. The API server sets it, and CompetingWrite and LoseLease write as this user.',
  properties: {
    username: { type: 'string', description: 'The name of the user.' },
    uid: { type: 'string', description: 'The UID of the user.' },
    groups: { ...strings, description: 'The groups of the user.' },
    extra: { type: 'object', additionalProperties: strings, description: 'Additional attributes from the authenticator.' },
  },
}

const status = {
  type: 'object',
  default: {},
  properties: {
    matched: {
      type: 'integer',
      default: 0,
      description: 'The number of requests that have matched, until the rule fired for the last time.',
    },
    fired: { type: 'integer', default: 0, description: 'The number of requests that got the fault.' },
    writeError: { type: 'string', description: 'Why a write of CompetingWrite or LoseLease last failed.' },
  },
}

const column = (name: string, type: string, jsonPath: string) => ({ name, type, jsonPath })

export const faultRuleDefinition: CustomResourceDefinition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${faultRules.resource}.${faultRules.group}` },
  spec: {
    group: faultRules.group,
    scope: 'Cluster',
    names: { kind: 'FaultRule', plural: faultRules.resource, singular: 'faultrule' },
    versions: [
      {
        name: faultRules.version,
        served: true,
        storage: true,
        subresources: { status: {} },
        additionalPrinterColumns: [
          column('Effect', 'string', '.spec.effect'),
          column('Resource', 'string', '.spec.resource'),
          column('Matched', 'integer', '.status.matched'),
          column('Fired', 'integer', '.status.fired'),
          column('Age', 'date', '.metadata.creationTimestamp'),
          column('Error', 'string', '.status.writeError'),
        ],
        schema: {
          openAPIV3Schema: {
            type: 'object',
            description: 'A FaultRule injects a fault into the API requests that it matches, for as long as it exists.',
            required: ['spec'],
            properties: { spec, author, status },
          },
        },
      },
    ],
  },
}
