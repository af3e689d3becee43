/** The requests that a cloud provider rejects. */
import { sh } from '../../../base/shell-word.js'
import { inPod, isComponent, namespaceOf, podFields } from './advice.js'
import type { Rule } from './failure-kind.js'

const awsIdentity = "EKS Pod Identity, or the annotation eks.amazonaws.com/role-arn of the pod's ServiceAccount"

export const cloudRules: readonly Rule[] = [
  {
    id: 'cloud-role-not-assumed',
    patterns: [
      /Not authorized to perform:? sts:AssumeRoleWithWebIdentity|No OpenIDConnect provider found|No matching federated identity record/i,
    ],
    explain: (error) => ({
      cause: "cannot exchange its ServiceAccount's token for a role at the cloud provider",
      remedy:
        "Register the cluster's OIDC issuer with the provider, and make the role trust exactly system:serviceaccount:NAMESPACE:NAME of the pod's ServiceAccount.",
      commands: [podFields(error, 'serviceAccountName')],
    }),
  },
  {
    id: 'cloud-permission',
    patterns: [
      /is not authorized to perform:? (?<action>[\w-]{1,60}:\w{1,100})/,
      /does not have authorization to perform action '(?<action>[\w./]{1,200})'/,
      /(?:[Pp]ermission '|does not have |[Rr]equired ')(?<action>[a-z]{1,40}\.[a-zA-Z]{1,60}\.[a-zA-Z]{1,60})'? (?:denied|access|permission)/,
      /\(AccessDenied\w*\) when calling the (?<action>\w{1,100}) operation/,
      /UnauthorizedOperation|insufficient authentication scopes|AccessDenied: Access Denied|AuthorizationPermissionMismatch/,
    ],
    explain: (error, { action }) => ({
      cause: `uses a cloud identity that lacks the permission ${action ?? 'for its request'}`,
      remedy: `Grant that in the cloud provider's IAM to the identity that it uses.${isComponent(error) ? '' : " If that is the node's identity, bind the pod's ServiceAccount to one of its own (workload identity, or IRSA on EKS), and recreate the pod."}`,
      commands: isComponent(error) ? [] : [sh`kubectl describe serviceaccounts -n ${namespaceOf(error)}`],
    }),
  },
  {
    id: 'cloud-credentials',
    patterns: [
      /NoCredentialProviders|Unable to (?:locate|load(?: AWS)?) credentials|no EC2 IMDS role found|Could not load credentials from any|failed to refresh cached credentials/,
      /could not (?:find|load the|automatically determine) (?:default )?credentials|DefaultAzureCredential(?::| failed)/i,
    ],
    explain: (error) => ({
      cause: 'finds no credentials for its cloud provider',
      remedy: inPod(
        error,
        `bind its ServiceAccount to a cloud identity, set serviceAccountName, and recreate the pod. On AWS, use ${awsIdentity}. To use the node's role instead, the instance needs a metadata hop limit of 2, which gives that role to every pod on the node.`,
      ),
      commands: [sh`kubectl describe serviceaccounts -n ${namespaceOf(error)}`],
    }),
  },
  {
    id: 'cloud-key-rejected',
    patterns: [
      /InvalidAccessKeyId|SignatureDoesNotMatch|InvalidClientTokenId|\bExpiredToken\b|security token included in the request is (?:invalid|expired)/,
      /Access Key Id you provided does not exist|request signature we calculated does not match|AADSTS7000(?:215|222)/i,
    ],
    explain: (error) => ({
      cause: 'has an access key or token that is wrong, has expired or belongs to another provider',
      remedy: `Replace it with a current one, without a final newline. For storage that only imitates S3, also set its endpoint. ${inPod(error, 'restart the pod after you change its Secret.')}`,
    }),
  },
  {
    id: 'cloud-region',
    patterns: [
      /MissingRegion|NoRegionError|Missing [Rr]egion|Unable to (?:load|find a) region|AuthorizationHeaderMalformed|BucketRegionError/,
    ],
    explain: (error) => ({
      cause: 'has no AWS region, or another one than its resource',
      remedy: `Set AWS_REGION and AWS_DEFAULT_REGION, or its own setting, to the region of the resource. ${inPod(error, "add them to the container's env.")}`,
    }),
  },
  {
    id: 'instance-metadata',
    patterns: [/EC2MetadataError|failed to (?:introspect|get) (?:vpcID|VPC ID|region).{0,200}(?:[Mm]etadata|imds)/],
    canPass: true,
    isForPods: true,
    explain: () => ({
      cause: "cannot read the EC2 instance's metadata, which a hop limit of 1 hides from pods",
      remedy: `Pass the region and the VPC in its settings, and give it a role through ${awsIdentity}. Alternatively, raise the instance's metadata hop limit to 2, which gives the node's role to every pod on it.`,
    }),
  },
  {
    id: 'missing-bucket',
    patterns: [/NoSuchBucket\b|specified bucket does not exist|storage: bucket doesn't exist|BucketNotFound/],
    canPass: true,
    explain: () => ({
      cause: 'needs a bucket that its object storage does not have',
      remedy: 'Create the bucket, or correct its name, region and endpoint. Storage such as MinIO usually needs path-style addresses.',
    }),
  },
  {
    id: 'cloud-quota',
    patterns: [
      /Quota '\w+' exceeded|QUOTA_EXCEEDED|QuotaExceeded(?!Error)|exceeding approved .{0,60}quota|\b(?:Vcpu|Volume|Address|Instance|Rules\w*|SecurityGroup)LimitExceeded/,
      /\bTooMany(?:LoadBalancers|TargetGroups|Rules|Listeners|Certificates)|CountLimitReached|volume limit .{0,20}has been reached/,
    ],
    explain: ({ line }) => ({
      cause: 'has reached a quota of the account at its cloud provider',
      remedy: `Request a higher quota for that resource and region, or release those that nothing uses.${/load ?balancer/i.test(line) ? ' Several applications can share one load balancer through an ingress controller.' : ''}`,
    }),
  },
]
