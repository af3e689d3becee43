/** The classes of errors whose words many failures share. They apply only if no other rule does. */
import { sh } from '../../../base/shell-word.js'
import { describePod, inPod, isComponent, namespaceOf, showMounts } from './advice.js'
import type { Rule } from './failure-kind.js'

const object = String.raw`\b(?<kind>[A-Z][A-Za-z]{2,40}|[a-z]{2,40}s)(?:\.[a-z\d.-]{1,100})? "(?<name>[\w.:-]{1,253})"`

const rules: readonly Rule[] = [
  {
    id: 'object-exists',
    patterns: [new RegExp(`${object} already exists`)],
    explain: (_, { kind, name }) => ({
      cause: `cannot create ${kind} ${name}, which is left from an earlier installation or belongs to another one`,
      remedy:
        'If nothing uses that object, save and delete it, and try again. Otherwise, use another name, or "kubectl apply" instead of "create". Helm leaves the objects of hooks behind when it uninstalls a release.',
    }),
  },
  {
    id: 'object-missing',
    patterns: [new RegExp(`${object} not found`)],
    explain: (_, { kind, name }) => ({
      cause: `refers to ${kind} ${name}, which has been deleted, does not exist yet or is in another namespace`,
      remedy:
        'Create that object first, or correct the name and the namespace. If it was deleted on purpose, remove the objects and settings that still refer to it.',
    }),
  },
  {
    id: 'object-invalid',
    patterns: [
      /Invalid value: .{0,300}: (?<rule>a (?:valid|lowercase|DNS-\d+) [\w -]{1,30}?) must/,
      /(?<rule>must be no more than \d+ (?:characters|bytes))/,
    ],
    explain: (_, { rule }) => ({
      cause: `uses a name or label that breaks the API's rule (${rule})`,
      remedy:
        'Use at most 63 lowercase letters, digits and "-" for a name. The value of a label or selector can also have capitals, "_" and ".", but no "/" or space.',
    }),
  },
  {
    id: 'resource-not-served',
    patterns: [
      /(?<!PartialObjectMetadata: )the server could not find the requested resource/,
      /from server \(NotFound\).{0,200}: 404 page not found/,
    ],
    explain: () => ({
      cause: 'requests an API version or a resource that this API server does not serve',
      remedy:
        "Change the manifest's apiVersion to one that the cluster serves, or use a client whose version is within one minor version of the cluster's. For a custom resource, install its CRD first.",
      commands: ['kubectl api-resources'],
    }),
  },
  {
    id: 'no-configuration',
    patterns: [
      /(?:could ?n[o']t|can(?:no|')t|unable to|failed to) (?:open|find|locate) (?:the |a )?config(?:uration)? file|config(?:uration)? file (?:\S+ )?(?:was )?not found|loading \.env file/i,
    ],
    isForPods: true,
    explain: (error) => ({
      cause: 'does not find its configuration file',
      remedy: `Provide it at the path that this version expects. ${inPod(error, "mount its ConfigMap there, with the file's name as the key, or pass the path in args.")}`,
      commands: [showMounts(error)],
    }),
  },
  {
    id: 'unreadable-configuration',
    patterns: [
      /(?:error|failed|unable|cannot|could not|couldn't) (?:to |while )?(?:load|pars|read|unmarshal|decod|validat)\w* (?:the |\w+ )?config|invalid config/i,
    ],
    isForPods: true,
    explain: (error) => ({
      cause: 'rejects its configuration, which has a wrong value or is meant for another version of the program',
      remedy: `Correct the value that the error names, or use the version that the configuration was written for. ${inPod(error, "the file usually comes from a ConfigMap or from a chart's values. Restart the pod after you change that.")}`,
      commands: [sh`kubectl get configmaps -n ${namespaceOf(error)}`],
    }),
  },
  {
    id: 'required-setting',
    patterns: [
      /(?:^|[:"] ?)(?:the |an? )?["'`]?(?<name>[A-Za-z][\w.-]{2,60}(?: [\w.-]{2,30})?)["'`]? (?:is required|must be (?:set|specified|provided)|(?:cannot|must not) be empty)(?:["'.]|$)/,
      /Value cannot be null\.(?: \(Parameter '(?<name>\w{1,60})'\))?|`Err` value: NotPresent|validation errors? for \w*Settings/,
    ],
    isForPods: true,
    explain: (error, { name = 'a setting that it needs' }) => ({
      cause: `gets no value for ${name}`,
      remedy: `If that is a setting, put it in its arguments, variables or configuration. ${inPod(error, "check that the chart's value is at the right level, and that the key in its ConfigMap or Secret is not empty.")}`,
    }),
  },
  {
    id: 'unauthenticated',
    patterns: [
      /\b401:? \(?Unauthorized|(?:status|code|HTTP)\W{0,8}(?:code\W{1,3})?401\b|ACCESS_REFUSED|[Ii]nvalid (?:API[ _]?key|api[ _]?key|token|client secret)|invalid_client/,
    ],
    isForPods: true,
    explain: (error) => ({
      cause: 'has a request whose credentials are missing, wrong or expired',
      remedy: `Pass the client a current token or password for that server. ${inPod(error, 'update its Secret, without a final newline in the value, and restart the pod.')}`,
    }),
  },
  {
    id: 'forbidden-by-server',
    patterns: [/(?:status|code|HTTP)\W{0,8}(?:code\W{1,3})?403\b|\b403 Forbidden/i],
    explain: () => ({
      cause: 'is denied a request (403), because its identity or its address lacks the permission on that server',
      remedy: 'Grant the permission to the account that it uses, or give it the credentials of the right account.',
    }),
  },
  {
    id: 'throttled',
    patterns: [/(?:status|code|HTTP)\W{0,8}(?:code\W{1,3})?429\b|429 Too Many|rate ?limit(?:ed| exceeded)|Throttling(?:Exception)?: /i],
    explain: () => ({
      cause: 'sends more requests than a server allows',
      remedy:
        "Lengthen its interval, run fewer replicas or use credentials with a higher quota. The limit can count all of a cluster's pods as one address.",
    }),
  },
  {
    id: 'connection-reset',
    patterns: [/connection reset by peer|ECONNRESET/i, /(?:Get|Post|Put) "?https?:\/\/\S+ EOF\b|Empty reply from server/],
    explain: (error) => ({
      cause: 'loses a connection that the server or something on the way has closed',
      remedy: `Read the server's log, and check that both sides agree on TLS.${isComponent(error) ? '' : " A Service resets connections if the pod behind it does. If only large or idle connections fail, check the pod network's MTU and the idle timeout of load balancers."}`,
    }),
  },
  {
    id: 'not-json',
    patterns: [/invalid character '<' looking for beginning|Unexpected token '?<'?,? |Unexpected character \('<'/],
    explain: () => ({
      cause: 'gets an HTML page where it expects JSON',
      remedy: "Correct the URL and path of the API, and exempt it from any login page or proxy that responds in the server's place.",
    }),
  },
  {
    id: 'request-timeout',
    patterns: [
      /Read timed out|ReadTimeout|(?:Get|Post|Put) "?https?:\/\/\S+ context deadline exceeded|[Ss]erver ?[Ss]election ?(?:timed out|[Tt]imeout|error)|network-related or instance-specific error|Timed out waiting for connection/,
      /TLS handshake timeout|timeout occurred after waiting|:\d+ - no response|NoRouteToHostException/,
    ],
    isForPods: true,
    explain: () => ({
      cause: 'gets no response from a server in time',
      remedy:
        "If every request fails, correct the server's name and port, and allow the connection in NetworkPolicies and firewalls. Otherwise, give the server more resources, or raise the client's timeout.",
      commands: ['kubectl get networkpolicies -A'],
    }),
  },
  {
    id: 'terminated',
    patterns: [/npm (?:ERR!|error) signal SIGTERM|\bexit(?:ed with)? ?(?:code|status)\W{1,3}143\b/i],
    isForPods: true,
    explain: (error) => ({
      cause: 'was stopped from outside with SIGTERM, so it has not crashed',
      remedy: inPod(
        error,
        'a failed liveness probe, a rollout or an eviction stops it. If its events show a failed probe, correct that, or add a startupProbe.',
      ),
      commands: [describePod(error)],
    }),
  },
  {
    id: 'missing-value-bug',
    patterns: [
      /nil pointer dereference|NullPointerException|NullReferenceException|Cannot read propert(?:y|ies) .{0,60}(?:undefined|null)|'NoneType' object|for nil:NilClass/,
    ],
    isForPods: true,
    explain: () => ({
      cause: 'has a bug: it uses a value that is missing, often an omitted setting or the result of a call that failed',
      remedy:
        'Fix any error just before this one, and set the field that the first frame of the stack trace reads. Otherwise, upgrade the program, or return to the last version that worked.',
    }),
  },
  {
    id: 'segmentation-fault',
    patterns: [/Segmentation fault|\bSIGSEGV\b(?!: segmentation violation)/],
    isForPods: true,
    explain: () => ({
      cause: 'crashes in native code, because of a bug or of a library that does not fit it',
      remedy:
        "Upgrade the program, or return to the last version that worked. Use an image that is built for the node's CPU, without emulation.",
    }),
  },
  {
    id: 'bad-gateway',
    patterns: [/\b502 Bad Gateway|\b503 Service (?:Temporarily )?Unavailable|\b504 Gateway Time-?out/i],
    isForPods: true,
    explain: () => ({
      cause: 'gets an error from a proxy whose backend is not ready or does not respond',
      remedy:
        "Make the backend's pods ready. Its Service needs a selector that matches them, and a targetPort on which they listen at 0.0.0.0, with the protocol that the proxy expects.",
      commands: ['kubectl get endpointslices -A'],
    }),
  },
  {
    id: 'object-rejected',
    patterns: [/" is invalid: \[?(?<field>[\w.[\]/-]{1,200}): (?:Invalid value|Forbidden)/],
    explain: (_, { field = '' }) => ({
      cause: `has a manifest with a value in ${field} that the API does not accept`,
      remedy:
        'Change that field as the end of the error demands. An empty or zero value usually comes from a template whose value is not set.',
    }),
  },
]

/** Working programs log all of these. */
export const generalRules: readonly Rule[] = rules.map((rule) => ({ ...rule, canPass: true, isGeneral: true }))
