import { groupBy } from '../../../api/lists.js'
import { cloneJson } from '../../../api/clone-json.js'
import { timestamp } from '../../../base/clock.js'
import type { CertificateSigningRequest, CertificateSigningRequestCondition } from '../../../api/types/certificates-v1.js'
import type { FieldError } from '../../../api/status.js'
import { requireCertificates } from '../../../pki/pem.js'
import type { UserInfo } from '../../authn/authenticator.js'
import type { Strategy, StrategyContext } from '../strategy.js'
import { validateRequest } from './request-key.js'

type Request = CertificateSigningRequest
const decisions = ['Approved', 'Denied']

/** The server sets a CSR's requester. The approval and the certificate are written through subresources. */
export const certificateSigningRequestStrategy: Strategy<Request> = {
  resource: { group: 'certificates.k8s.io', resource: 'certificatesigningrequests' },
  generation: 'none',
  prepareForCreate(request, { user }) {
    Object.assign(request.spec, requester(user))
    for (const field of ['uid', 'groups', 'extra'] as const) if (requester(user)[field] === undefined) delete request.spec[field]
    request.status = {}
  },
  prepareForUpdate(request, old) {
    request.spec = cloneJson(old.spec)
    request.status = cloneJson(old.status ?? {})
  },
  prepareForStatusUpdate(request, old, context) {
    request.spec = cloneJson(old.spec)
    setConditions(request, withOldDecisions(request, old), old, context)
  },
  validate: (request, old) => (old ? [] : validateRequest(request, { allowsMlDsa: false })),
  validateStatus({ status }, old) {
    const { certificate } = status ?? {}
    if (!certificate || certificate === old.status?.certificate) return []
    return validateCertificate(certificate)
  },
  subresources: {
    approval: {
      prepareForUpdate(request, old, context) {
        request.spec = cloneJson(old.spec)
        const conditions = request.status?.conditions ?? []
        request.status = cloneJson(old.status ?? {})
        setConditions(request, conditions, old, context)
      },
    },
  },
  selectableFields: {
    'spec.signerName': (request) => request.spec?.signerName ?? '',
  },
}

function requester(user: UserInfo): Pick<Request['spec'], 'username' | 'uid' | 'groups' | 'extra'> {
  return {
    username: user.name,
    ...(user.uid ? { uid: user.uid } : {}),
    ...(user.groups.length > 0 ? { groups: [...user.groups] } : {}),
    ...(user.extra ? { extra: Object.fromEntries(Object.entries(user.extra).map(([key, values]) => [key, [...values]])) } : {}),
  }
}

/**
 * Restores the stored Approved and Denied conditions, which can change only through /approval. Validation rejects adding or removing one.
 */
function withOldDecisions(request: Request, old: Request): CertificateSigningRequestCondition[] {
  const conditions = [...(request.status?.conditions ?? [])]
  const before = old.status?.conditions ?? []
  for (const decision of decisions) {
    const indexes = conditions.flatMap(({ type }, index) => (type === decision ? [index] : []))
    const kept = before.filter(({ type }) => type === decision)
    if (kept.length === indexes.length) for (const [i, condition] of kept.entries()) conditions[indexes[i] as number] = cloneJson(condition)
  }
  return conditions
}

function validateCertificate(base64: string): FieldError[] {
  try {
    requireCertificates(atob(base64))
    return []
  } catch (error) {
    return [{ path: 'status.certificate', reason: 'FieldValueInvalid', value: '<certificate data>', detail: (error as Error).message }]
  }
}

/** Sets the conditions and defaults missing timestamps to now. A condition with an unchanged status keeps its lastTransitionTime. */
function setConditions(request: Request, conditions: CertificateSigningRequestCondition[], old: Request, { clock }: StrategyContext): void {
  const now = timestamp(clock.now())
  const status = (request.status ??= {})
  if (conditions.length === 0) {
    delete status.conditions
    return
  }
  const identity = (condition: CertificateSigningRequestCondition) => JSON.stringify([condition.type, condition.status])
  const oldConditions = groupBy(old.status?.conditions, identity)
  status.conditions = conditions.map((condition) => {
    const before = oldConditions.get(identity(condition))?.[0]
    return {
      ...condition,
      lastUpdateTime: condition.lastUpdateTime ?? now,
      lastTransitionTime: condition.lastTransitionTime ?? before?.lastTransitionTime ?? now,
    }
  })
}
