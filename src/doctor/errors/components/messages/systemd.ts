/** The messages of systemd about a component's unit, in a journal or in the output of `systemctl status`. */
import type { Message } from '../message.js'

export const systemdMessages = {
  unitProgram: {
    is: 'cause',
    patterns: [
      /Failed (?:at step EXEC spawning|to locate executable|to execute) (?<file>\/[\w./-]{1,200}): (?<message>.*)/,
      /status=203\/EXEC/,
    ],
    cause: 'systemd cannot run the program {file|in ExecStart} of {who}',
    remedy: 'Install the program, or correct its path or mode. Then run "systemctl daemon-reload".',
    confirm: 'ls -lZ {file}',
  },
  unitDirectory: {
    is: 'cause',
    patterns: [/status=200\/CHDIR|Failed at step CHDIR/],
    cause: 'systemd cannot start {who}, because the WorkingDirectory of its unit does not exist or is not accessible',
    remedy: 'Create the directory, or correct the path.',
  },
  unitAccount: {
    is: 'cause',
    patterns: [/status=21(?:6\/GROUP|7\/USER)|Failed at step (?:USER|GROUP) /],
    cause: 'systemd cannot start {who}, because the User or Group of its unit does not exist',
    remedy: 'Create the account, or correct the name in the unit.',
  },
  unitLimits: {
    is: 'cause',
    patterns: [/Failed to adjust resource limit (?<message>.*)/, /status=205\/LIMITS|Failed at step LIMITS/],
    cause: 'systemd cannot start {who}, because a limit in its unit is higher than {node} allows',
    remedy: 'Lower LimitNOFILE of the unit, or raise the sysctl fs.nr_open to it. In a container, the limits of the host apply.',
    confirm: 'sysctl fs.nr_open',
  },
  unitEnvironment: {
    is: 'cause',
    patterns: [/[Ff]ailed to load environment files/],
    cause: 'systemd cannot start {who}, because an EnvironmentFile of its unit does not exist',
    remedy: 'Restore the file, or correct the path.',
  },
  unitMissing: {
    is: 'cause',
    patterns: [
      /Loaded: (?<message>masked|not-found|bad-setting)/,
      /Unit (?:kube|etcd|containerd|crio|docker)[\w-]*\.service (?<message>not found|is masked|could not be found)/,
    ],
    cause: 'systemd cannot load the unit of {who}',
    remedy: 'Restore, unmask or correct the unit, and run "systemctl daemon-reload".',
  },
  unitStopped: {
    is: 'cause',
    patterns: [/Active: inactive \(dead\)(?! \(Result)/],
    cause: 'the service of {who} is stopped',
    remedy: 'Start it, and enable it so that it starts at boot.',
    lasts: true,
  },
} as const satisfies Record<string, Message>

export const systemdEffects = {
  unitExited: {
    is: 'effect',
    patterns: [
      /code=(?:exited|dumped|killed),? (?:status|signal)=(?<status>(?!0|15\/|TERM)[\w/]+)/,
      /Active: (?:failed|activating \(auto-restart\))/,
    ],
    cause: '{who} exits with status {status|other than 0}, and this text does not show why',
    remedy: 'Pass its whole journal to the doctor. {usualExits|}',
    isSummary: true,
  },
} as const satisfies Record<string, Message>
