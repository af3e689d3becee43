import { testValidation } from '../testdata/table.js'

const matchConstraints = {
  resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
}
const policy = (messageExpression: string) => ({
  spec: {
    matchConstraints,
    variables: [{ name: 'who', expression: 'request.userInfo.username' }],
    validations: [{ expression: "authorizer.path('/a').check('get').allowed()", messageExpression }],
  },
})

testValidation('admissionregistration.k8s.io/validatingadmissionpolicies', [
  ['messageExpression can use variables', policy('variables.who')],
  [
    'messageExpression cannot use the authorizer',
    policy("string(authorizer.path('/a').check('get').allowed())"),
    'Invalid spec.validations[0].messageExpression',
  ],
  [
    'the reason must be supported',
    { spec: { matchConstraints, validations: [{ expression: 'true', reason: 'Unauthorized' }] } },
    'NotSupported spec.validations[0].reason',
  ],
])

testValidation('admissionregistration.k8s.io/validatingadmissionpolicies', [
  [
    'an invalid variable is reported once',
    { spec: { matchConstraints, variables: [{ name: 'a', expression: 'b' }], validations: [{ expression: 'variables.a == 1' }] } },
    'Invalid spec.variables[0].expression',
  ],
])

const mutation = { patchType: 'ApplyConfiguration', applyConfiguration: { expression: 'Object{}' } }
testValidation('admissionregistration.k8s.io/mutatingadmissionpolicies', [
  [
    'only mutations can construct objects',
    { spec: { reinvocationPolicy: 'Never', matchConstraints, variables: [{ name: 'a', expression: 'Object{}' }], mutations: [mutation] } },
    'Invalid spec.variables[0].expression',
  ],
])

testValidation('admissionregistration.k8s.io/mutatingadmissionpolicybindings', [
  [
    'DELETE cannot be mutated',
    { spec: { policyName: 'a', matchResources: { resourceRules: [{ ...matchConstraints.resourceRules[0], operations: ['DELETE'] }] } } },
    'NotSupported spec.matchResources.resourceRules.operations',
  ],
])
