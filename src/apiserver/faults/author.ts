/**
 * Records the author of each FaultRule, with whose permissions the rule writes. The record is a field of its own, because the status
 * subresource cannot change such a field, and because the schema of earlier releases pruned it, so no stored rule has a forged one.
 */
import { cloneJson } from '../../api/clone-json.js'
import { sameJson } from '../../api/same-json.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission/admission.js'
import { on, admissionForbidden, resourceText } from '../admission/plugin.js'
import type { UserInfo } from '../authn/authenticator.js'
import { wireUser } from '../authn/wire-user.js'
import type { Authorizer } from '../authz/authorizer.js'
import { type FaultRule, faultRules } from './fault-rule.js'

const ruleResource = resourceText(faultRules)
const everything = { group: '*', version: '*', resource: '*', subresource: '', namespace: '', name: '' }

/** These plugins must come after the webhooks and policies, which could otherwise replace the author. */
export function faultRuleAuthorPlugins(authorizer: Authorizer): AdmissionPlugin[] {
  return [
    { name: 'FaultRuleAuthor', handles: on(['CREATE', 'UPDATE'], ruleResource), mutate: recordAuthor },
    {
      name: 'FaultRuleDefinition',
      handles: on(['CREATE', 'UPDATE'], 'customresourcedefinitions.apiextensions.k8s.io'),
      validate: (request) => protectDefinition(request, authorizer),
    },
  ]
}

/** Returns undefined for a rule that an earlier release stored. */
export function authorOf({ author }: FaultRule): UserInfo | undefined {
  if (!author?.username) return undefined
  return { name: author.username, uid: author.uid, groups: author.groups ?? [], extra: author.extra }
}

function recordAuthor({ object, oldObject, user }: AdmissionRequest): void {
  if (!object) return
  if (!oldObject || !sameJson(object.spec, oldObject.spec)) object.author = wireUser(user)
  else if (oldObject.author) object.author = cloneJson(oldObject.author)
  else delete object.author
}

/** A default or a conversion webhook in the CRD could change the author or the patch of a stored rule. */
async function protectDefinition(request: AdmissionRequest, authorizer: Authorizer): Promise<void> {
  const { name, object, oldObject, user } = request
  if (name !== ruleResource || sameJson(object?.spec, oldObject?.spec)) return
  const { outcome } = await authorizer.authorize({ user, verb: '*', resource: everything })
  if (outcome !== 'allow')
    throw admissionForbidden(request, 'only a cluster administrator can define FaultRules, because they write as their authors')
}
