import { parseApiVersion } from '../../../api/object.js'
import { sameJson } from '../../../api/same-json.js'
import { invalid } from '../../../api/status.js'
import type { ParamKind, ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding } from '../../../api/types/admissionregistration-v1.js'
import type { UserInfo } from '../../authn/authenticator.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, nameOf, on } from '../plugin.js'
import { resourceOfKind } from './params.js'

const group = 'admissionregistration.k8s.io'

/**
 * Requires that the author of a policy or binding can read its parameters, because a policy can reveal them (KEP-3488). This plugin cannot
 * be disabled.
 */
export function parameterAccess({ access, authorizer, resources }: AdmissionDeps): AdmissionPlugin {
  const policies = Object.fromEntries(
    ['validatingadmissionpolicies', 'mutatingadmissionpolicies'].map((resource) => [
      resource,
      access.lister<ValidatingAdmissionPolicy>({ group, version: 'v1', resource }),
    ]),
  )
  const isAllowed = async (user: UserInfo, verb: string, kind: ParamKind | undefined, namespace: string, name: string) => {
    const gv = kind ? parseApiVersion(kind.apiVersion ?? '') : { group: '*', version: '*' }
    const resource = kind && resourceOfKind(resources, kind)?.info.resource
    const about = { ...gv, resource: resource ?? '*', subresource: '', namespace, name }
    return (await authorizer.authorize({ user, verb, resource: about })).outcome === 'allow'
  }
  return {
    name: 'ParameterAccess',
    handles: on(['CREATE', 'UPDATE'], ...Object.keys(policies).flatMap((name) => [`${name}.${group}`, `${bindingsOf(name)}.${group}`])),
    async validate(request) {
      const { user, resource } = request
      if (user.groups.includes('system:masters')) return
      if (resource.resource in policies) {
        const [now, before] = [request.object, request.oldObject].map(
          (one) => (one as ValidatingAdmissionPolicy | undefined)?.spec?.paramKind,
        )
        if (!now || sameJson(now, before) || (await isAllowed(user, 'get', now, '*', '*'))) return
        const kind = `(kind=${now.kind}, apiVersion=${now.apiVersion})`
        throw denial(
          request,
          'spec.paramKind',
          `user ${userText(user)} must have "get" permission on all objects of the referenced paramKind ${kind}`,
        )
      }
      const [now, before] = [request.object, request.oldObject].map((one) => (one as ValidatingAdmissionPolicyBinding | undefined)?.spec)
      const { paramRef, policyName = '' } = now ?? {}
      if (!paramRef || (sameJson(paramRef, before?.paramRef) && policyName === before?.policyName)) return
      const policy = Object.entries(policies)
        .find(([name]) => bindingsOf(name) === resource.resource)?.[1]
        .get(policyName)
      const verb = paramRef.name ? 'get' : 'list'
      if (await isAllowed(user, verb, policy?.spec?.paramKind, paramRef.namespace ?? '', paramRef.name ?? '')) return
      throw denial(
        request,
        'spec.paramRef',
        policy
          ? `user ${userText(user)} does not have "${verb}" permission on the object referenced by paramRef`
          : `unable to get policy ${policyName} to determine minimum required permissions and user ${userText(user)} does not have "${verb}" permission for all groups, versions and resources`,
      )
    },
  }
}

const bindingsOf = (policies: string) => policies.replace('policies', 'policybindings')

function denial(request: AdmissionRequest, path: string, detail: string) {
  return invalid(request.kind, nameOf(request), [{ reason: 'FieldValueForbidden', path, detail }])
}

/** Formats a user as Go's %v does. */
function userText({ name, uid = '', groups, extra = {} }: UserInfo): string {
  const notes = Object.keys(extra)
    .sort()
    .map((key) => `${key}:[${(extra[key] ?? []).join(' ')}]`)
  return `&{${name} ${uid} [${groups.join(' ')}] map[${notes.join(' ')}]}`
}
