/** The logins that databases and other servers reject. */
import { describePod, inPod } from './advice.js'
import type { Rule } from './failure-kind.js'

export const loginRules: readonly Rule[] = [
  {
    id: 'clock-skew',
    patterns: [/RequestTimeTooSkewed|Signature (?:expired|not yet current)|token used before issued|clock skew too great/i],
    explain: () => ({
      cause: 'has a request or token that is rejected, because two clocks differ',
      remedy: 'Synchronize the clock of the node with NTP. Pods use the clock of their node.',
      commands: ['timedatectl'],
    }),
  },
  {
    id: 'ssh-login',
    patterns: [
      /Permission denied \(publickey|Host key verification failed|knownhosts: key (?:is unknown|mismatch)/,
      /ssh: unable to authenticate.{0,60}publickey/,
    ],
    explain: (error) => ({
      cause: error.line.includes('publickey') ? 'has no SSH key that the server accepts' : 'does not know the SSH host key of the server',
      remedy: `Provide a private key that the server accepts, and a known_hosts file with the server's current key. ${inPod(error, 'mount both from a Secret that its user can read.')}`,
    }),
  },
  {
    id: 'git-login',
    patterns: [/could not read Username for '|[Rr]epository not found\W*$/],
    explain: () => ({
      cause: 'cannot read a Git repository that is private or does not exist',
      remedy:
        'Correct its URL, and give the client a token or deploy key that can read it. A stored credential must be for exactly that URL.',
    }),
  },
  {
    id: 'client-not-allowed',
    patterns: [/no pg_hba\.conf entry for host|Host '[^']{1,253}' is not allowed to connect/],
    explain: () => ({
      cause: "is rejected by its database, which does not allow the client's address, user or TLS mode",
      remedy:
        'Allow the whole range of the pods or nodes at the database, because their addresses change. If the database requires TLS, turn it on in the client.',
    }),
  },
  {
    id: 'login-rejected',
    facts: ['login-rejected'],
    patterns: [
      /password|access denied for user|NOAUTH|WRONGPASS|(?:authentication|login) ?fail|credentials|authentication required|(?:not|to) authenticate(?! the request)/i,
    ],
    // A working server logs the same about its clients.
    canPass: true,
    isForPods: true,
    explain(error) {
      const isUnsent = /using password: NO|NOAUTH|no password supplied/.test(error.line)
      const step = isUnsent
        ? 'pass the password from its Secret in env, under the name that the application reads.'
        : 'compare the user and password in its Secret with the server\'s, and check that the value has no final newline from "echo | base64". A database keeps the password of its first start on its volume, and ignores later changes of the Secret.'
      return {
        cause: isUnsent ? 'logs in without a password' : 'has a login that the server rejects',
        remedy: inPod(error, step),
        commands: [describePod(error)],
      }
    },
  },
]
