import type { Descriptions } from '../description.js'
import { optional } from '../shared.js'

const container = {
  name: 'Name of the container. Must be unique within the pod. Immutable.',
  image: 'Container image to run, such as registry.example/app:1.2.',
  command:
    "Command to run instead of the image's ENTRYPOINT. It does not run in a shell. $(NAME) expands to the value of an environment variable, and $$ produces a literal $.",
  args: "Arguments to the command, which replace the image's CMD. $(NAME) expands to the value of an environment variable.",
  workingDir: 'Working directory of the command. Defaults to the directory that the image specifies.',
  ports: 'Ports that the container listens on. A port is reachable even if it is not listed here.',
  envFrom: 'ConfigMaps and Secrets whose keys all become environment variables. Variables in env take precedence.',
  env: 'Environment variables to set in the container.',
  resources: 'Requests and limits of the container for CPU, memory and other resources.',
  resizePolicy: 'Whether an in-place resize of CPU or memory restarts the container.',
  restartPolicy:
    "Restart policy of this container, which overrides the pod's: Always, OnFailure or Never. Always turns an init container into a sidecar.",
  restartPolicyRules:
    "Actions to take for specific exit codes, at most 20. The first matching rule applies. If none matches, the container's restartPolicy applies, so you must set that field too.",
  volumeMounts: 'Volumes of the pod to mount in the container, and their mount paths.',
  volumeDevices: 'Volumes of the pod to expose in the container as raw block devices.',
  livenessProbe:
    'Checks that the container is alive. After failureThreshold consecutive failures, the kubelet kills the container and applies its restart policy.',
  readinessProbe: 'Checks that the container is ready to serve requests. While the probe fails, Services send no traffic to the pod.',
  startupProbe:
    'Checks that the application in the container has started. The liveness and readiness probes do not run until this probe succeeds.',
  lifecycle: 'Hooks that run after the container starts and before it is stopped.',
  terminationMessagePath:
    "Path of the file in which the container can write a termination message. The message appears in the container's status. Defaults to /dev/termination-log.",
  terminationMessagePolicy:
    'Source of the termination message. File (default) reads only terminationMessagePath. FallbackToLogsOnError uses the last lines of the log if the container fails and that file is empty.',
  hostCgroupNamespace: "Whether the container uses the node's cgroup namespace. The feature is off, so the API server drops this field.",
  imagePullPolicy:
    'When the kubelet pulls the image: Always, IfNotPresent or Never. Defaults to Always if the image has the latest tag, or has no tag or digest. Otherwise, defaults to IfNotPresent.',
  securityContext:
    "Security settings of the container, such as its user and capabilities. They take precedence over the pod's securityContext.",
  stdin: "Whether to keep the container's standard input open, for example for `kubectl attach`. Defaults to false.",
  stdinOnce: 'Whether to close standard input when the first attached client disconnects. Defaults to false.',
  tty: 'Whether to allocate a terminal for the container. Requires stdin. Defaults to false.',
}
const notForEphemeral = 'Not allowed in an ephemeral container.'

export const containers = (): Descriptions => ({
  Container: ['A container that runs in a pod.', container],
  EphemeralContainer: [
    'A temporary container that you add to a running pod for troubleshooting. It has no resource guarantees, is never restarted, and cannot be removed.',
    {
      ...container,
      ports: notForEphemeral,
      resources: notForEphemeral,
      resizePolicy: notForEphemeral,
      restartPolicy: notForEphemeral,
      restartPolicyRules: notForEphemeral,
      livenessProbe: notForEphemeral,
      readinessProbe: notForEphemeral,
      startupProbe: notForEphemeral,
      lifecycle: notForEphemeral,
      targetContainerName:
        "Name of the container whose process namespace the ephemeral container joins. If unset, it sees other containers' processes only if the pod shares a process namespace.",
    },
  ],
  ContainerPort: [
    'A network port that a container listens on.',
    {
      name: 'Name that Services and probes can use to refer to the port. Must be unique within the pod.',
      hostPort:
        'Port on the node that forwards to containerPort. Rarely needed. Only one pod on a node can use each combination of hostIP, hostPort and protocol.',
      containerPort: 'Port number in the container, from 1 to 65535.',
      protocol: 'Protocol of the port: TCP (default), UDP or SCTP.',
      hostIP: "Node IP address to bind hostPort to. Defaults to all of the node's addresses.",
    },
  ],
  EnvVar: [
    'An environment variable of a container.',
    {
      name: 'Name of the environment variable.',
      value:
        'Value of the environment variable. $(NAME) expands to the value of a variable that is defined earlier, and $$ produces a literal $.',
      valueFrom: 'Source to read the value from. Cannot be combined with value.',
    },
  ],
  EnvVarSource: [
    "The source of an environment variable's value. Set exactly one field.",
    {
      fieldRef: 'Reads the value from a field of the pod, such as metadata.name or status.podIP.',
      resourceFieldRef: 'Reads the value from a resource request or limit of a container.',
      configMapKeyRef: 'Reads the value from a key in a ConfigMap.',
      secretKeyRef: 'Reads the value from a key in a Secret.',
      fileKeyRef: 'Reads the value from a key in an env file that is stored in a volume.',
    },
  ],
  EnvFromSource: [
    'A ConfigMap or Secret whose keys become environment variables.',
    {
      prefix: 'Prefix to add to the name of each environment variable.',
      configMapRef: 'ConfigMap to read environment variables from.',
      secretRef: 'Secret to read environment variables from.',
    },
  ],
  ConfigMapEnvSource: [
    'A ConfigMap whose keys become environment variables.',
    { name: "Name of the ConfigMap, which must be in the pod's namespace.", optional },
  ],
  SecretEnvSource: [
    'A Secret whose keys become environment variables.',
    { name: "Name of the Secret, which must be in the pod's namespace.", optional },
  ],
  ConfigMapKeySelector: [
    'A reference to one key in a ConfigMap.',
    { name: "Name of the ConfigMap, which must be in the pod's namespace.", key: 'Key to read from the ConfigMap.', optional },
  ],
  SecretKeySelector: [
    'A reference to one key in a Secret.',
    { name: "Name of the Secret, which must be in the pod's namespace.", key: 'Key to read from the Secret.', optional },
  ],
  FileKeySelector: [
    'A reference to one key in an env file, which has one KEY=value pair per line.',
    {
      volumeName: 'Name of the volume that contains the env file.',
      path: 'Path of the env file, relative to the root of the volume.',
      key: 'Key to read from the env file.',
      optional,
    },
  ],
  ObjectFieldSelector: [
    'A reference to a field of the pod.',
    {
      apiVersion: 'API version that fieldPath refers to. Defaults to v1.',
      fieldPath: "Path of the pod field to read, such as metadata.name or metadata.labels['app'].",
    },
  ],
  ResourceFieldSelector: [
    'A reference to a resource request or limit of a container.',
    {
      containerName:
        'Name of the container whose request or limit is read. Required in volumes. In environment variables, defaults to the current container.',
      resource: 'Request or limit to read, such as limits.cpu or requests.memory.',
      divisor: 'Unit in which the value is expressed, such as 1Mi. The result is rounded up to an integer. Defaults to 1.',
    },
  ],
  ResourceRequirements: [
    'The resource requests and limits of a container or pod.',
    {
      limits:
        'Maximum amount of each resource that the container or pod can use. CPU usage above the limit is throttled. A process that exceeds the memory limit can be killed.',
      requests:
        'Amount of each resource to reserve. The scheduler chooses a node that has at least this much unreserved. If a container sets only a limit, its request defaults to that limit.',
      claims: "Entries in the pod's spec.resourceClaims whose devices the container can use. Not allowed in pod-level resources.",
    },
  ],
  ResourceClaim: [
    'A reference to a ResourceClaim that a container uses.',
    {
      name: "Name of an entry in the pod's spec.resourceClaims.",
      request: 'Name of one request in the ResourceClaim. If unset, the container gets the devices of all requests.',
    },
  ],
  ContainerResizePolicy: [
    'How an in-place resize of one resource affects a container.',
    {
      resourceName: 'Resource that the policy applies to: cpu or memory.',
      restartPolicy:
        'Whether resizing the resource restarts the container. NotRequired (default) resizes the running container, and RestartContainer restarts it.',
    },
  ],
  ContainerRestartRule: [
    'An action to take when a container exits with certain exit codes.',
    {
      action:
        'Action to take when the rule matches. Restart restarts this container, and RestartAllContainers restarts every container in the pod.',
      exitCodes: 'Exit codes that trigger the action.',
    },
  ],
  ContainerRestartRuleOnExitCodes: [
    "A requirement on a container's exit code.",
    {
      operator: 'How to match the exit code. In matches the codes in values, and NotIn matches all other codes.',
      values: 'Exit codes to compare with. The list can have at most 255 entries.',
    },
  ],
  Lifecycle: [
    'The lifecycle hooks and stop signal of a container.',
    {
      postStart:
        "Hook that runs as soon as the container starts, concurrently with the container's command. If the hook fails, the kubelet kills the container.",
      preStop:
        'Hook that runs before the kubelet sends the stop signal. Its run time counts toward the termination grace period. It does not run if the container exits on its own.',
      stopSignal:
        "Signal that the container receives when it is stopped. Defaults to the image's stop signal, or to SIGTERM. Requires spec.os.name on the pod.",
    },
  ],
  LifecycleHandler: [
    'The action of a lifecycle hook. Set exactly one field.',
    {
      exec: 'Runs a command in the container.',
      httpGet: 'Sends an HTTP GET request.',
      tcpSocket:
        'Deprecated and not supported in hooks. The field is accepted for backward compatibility, but the hook fails when it runs.',
      sleep: 'Waits for a fixed number of seconds.',
    },
  ],
  SleepAction: ['An action that waits for a fixed time.', { seconds: 'Time to wait, in seconds.' }],
  ExecAction: [
    'An action that runs a command in a container. It succeeds if the command exits with code 0.',
    {
      command:
        'Executable to run, followed by its arguments. The command does not run in a shell. To use shell syntax, call a shell explicitly.',
    },
  ],
  HTTPGetAction: [
    'An action that sends an HTTP GET request. It succeeds if the status code is from 200 to 399.',
    {
      protocol:
        'HTTP version of the request: HTTP1 (default) or HTTP2. HTTP2 is sent without TLS (h2c), and needs the scheme HTTP and an empty host.',

      path: 'URL path to request. Defaults to /.',
      port: 'Number or name of the container port to connect to.',
      host: "Host to connect to. Defaults to the pod's IP address. To change only the Host header, use httpHeaders.",
      scheme: "Scheme of the request: HTTP (default) or HTTPS. With HTTPS, the server's certificate is not verified.",
      httpHeaders: 'Additional headers to send with the request. A header name can appear more than once.',
    },
  ],
  HTTPHeader: ['An HTTP request header.', { name: 'Name of the header.', value: 'Value of the header.' }],
  TCPSocketAction: [
    'An action that opens a TCP connection. It succeeds if the connection is established.',
    { port: 'Number or name of the container port to connect to.', host: "Host to connect to. Defaults to the pod's IP address." },
  ],
  GRPCAction: [
    'An action that calls the gRPC health checking service.',
    {
      mode: "Transport of the probe: Plaintext (default) or TLS. The kubelet does not verify the server's certificate.",

      port: 'Port number of the gRPC server.',
      service: 'Name of the gRPC service to check. If unset, the probe checks the overall health of the server.',
    },
  ],
  Probe: [
    'A health check that the kubelet runs periodically on a container.',
    {
      exec: 'Checks the container by running a command in it.',
      httpGet: 'Checks the container by sending an HTTP GET request.',
      tcpSocket: 'Checks the container by opening a TCP connection.',
      grpc: 'Checks the container by calling its gRPC health checking service.',
      initialDelaySeconds: 'Seconds to wait after the container starts before running the first probe. Defaults to 0.',
      timeoutSeconds: 'Seconds to wait for a result before the probe counts as failed. Defaults to 1.',
      periodSeconds: 'Seconds between probes. Defaults to 10.',
      successThreshold:
        'Number of consecutive successes after which a failing probe counts as passing. Defaults to 1, which is the only value allowed for liveness and startup probes.',
      failureThreshold: 'Number of consecutive failures after which the container counts as unhealthy or not ready. Defaults to 3.',
      terminationGracePeriodSeconds:
        "Seconds that the container has to shut down when this probe fails. Overrides the pod's grace period. Not allowed in readiness probes.",
    },
  ],
  CgroupOptions: ["The settings for a container's cgroup file system.", { mountMode: 'Whether /sys/fs/cgroup is ReadOnly or ReadWrite.' }],
  SecurityContext: [
    "The security settings of a container. They take precedence over the same settings in the pod's securityContext.",
    {
      capabilities: "Linux capabilities to add to or drop from the container runtime's default set.",
      cgroupOptions: "Settings for the container's cgroup file system. The feature is off, so the API server drops this field.",
      privileged: 'Whether to run the container in privileged mode, which is equivalent to root access on the node. Defaults to false.',
      seLinuxOptions: 'SELinux label for the container.',
      windowsOptions: 'Windows-specific security settings for the container.',
      runAsUser:
        "User ID (UID) that the container's processes run as. Defaults to the pod's setting, or to the user that the image specifies.",
      runAsGroup:
        "Primary group ID (GID) of the container's processes. Defaults to the pod's setting, or to the container runtime's default.",
      runAsNonRoot: 'If true, the kubelet does not start the container if it would run as root (UID 0).',
      readOnlyRootFilesystem: "Whether to mount the container's root filesystem read-only. Volumes are not affected. Defaults to false.",
      allowPrivilegeEscalation:
        'Whether processes in the container can acquire privileges that their parent lacks, for example through a setuid binary. Always true for privileged containers.',
      procMount:
        'How /proc is mounted. Default masks sensitive paths. Unmasked exposes them, for example to run nested containers, and requires hostUsers to be false.',
      seccompProfile: "Seccomp profile that restricts the container's system calls.",
      appArmorProfile: 'AppArmor profile for the container.',
    },
  ],
  Capabilities: [
    'Changes to the Linux capabilities of a container.',
    {
      add: 'Capabilities to grant to the container, such as NET_ADMIN.',
      drop: 'Capabilities to remove from the container. ALL removes every capability.',
    },
  ],
  ContainerState: [
    'The state of a container. At most one field is set. If none is set, the container is waiting.',
    {
      waiting: 'Set if the container is waiting to start.',
      running: 'Set if the container is running.',
      terminated: 'Set if the container has terminated.',
    },
  ],
  ContainerStateWaiting: [
    'Details of a container that is waiting to start.',
    {
      reason: 'Machine-readable reason why the container is waiting, such as ImagePullBackOff.',
      message: 'Human-readable explanation of why the container is waiting.',
    },
  ],
  ContainerStateRunning: ['Details of a running container.', { startedAt: 'Time when the container last started.' }],
  ContainerStateTerminated: [
    'Details of a container that has terminated.',
    {
      exitCode: 'Exit code of the container.',
      signal: 'Number of the signal that terminated the container, if any.',
      reason: 'Machine-readable reason for the termination, such as OOMKilled.',
      message: 'Termination message of the container.',
      startedAt: 'Time when the container started.',
      finishedAt: 'Time when the container terminated.',
      containerID: 'ID of the container, in the form RUNTIME://ID.',
    },
  ],
  ContainerStatus: [
    'The status of a container, as reported by the kubelet.',
    {
      name: 'Name of the container.',
      state: 'Current state of the container: waiting, running or terminated.',
      lastState: "Termination state of the container's previous run.",
      ready: 'Whether the container passes its readiness probe. A container without a readiness probe is ready once it has started.',
      restartCount:
        'Number of times that the container has restarted. The count can reset if the node loses its record of earlier containers.',
      image: 'Name of the image that the container runs. It can differ from the name in the pod spec if the image has several names.',
      imageID: 'ID of the image that the container runs.',
      containerID: 'ID of the container, in the form RUNTIME://ID.',
      started:
        'Whether the container has passed its startup probe. A container without a startup probe counts as started once it is running.',
      allocatedResources: 'Resource requests that the node has allocated to the container.',
      resources: 'Requests and limits that are currently in effect for the container.',
      volumeMounts: "Status of the container's volume mounts.",
      user: "User and groups that the container's first process started with.",
      allocatedResourcesStatus: 'Health of the devices that are allocated to the container.',
      stopSignal: 'Signal that the container receives when it is stopped.',
    },
  ],
  ContainerUser: ['The identity that a container runs as.', { linux: 'User and group IDs of a Linux container.' }],
  LinuxContainerUser: [
    'The user and groups that the first process of a Linux container started with.',
    { uid: 'User ID of the process.', gid: 'Primary group ID of the process.', supplementalGroups: 'Additional group IDs of the process.' },
  ],
  ResourceStatus: [
    'The health of the devices that are allocated for one resource.',
    {
      name: 'Name of the resource. For a ResourceClaim, the name has the form claim:NAME/REQUEST.',
      resources: 'Health of each allocated device.',
    },
  ],
  ResourceHealth: [
    'The health of one device.',
    {
      resourceID: 'Unique ID of the device.',
      health: 'Health of the device: Healthy, Unhealthy or Unknown.',
      message: "Human-readable details about the device's health.",
    },
  ],
})
