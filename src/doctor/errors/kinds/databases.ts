/** The databases that accept a connection, but are not set up as their client expects. */
import type { Rule } from './failure-kind.js'

const rules: readonly Rule[] = [
  {
    id: 'migration-unfinished',
    patterns: [
      /Dirty database version|Could not acquire change log lock|Migration table is already locked|contains a failed migration|Detected failed migration/,
    ],
    explain: () => ({
      cause: 'finds the lock or the mark of a migration that failed or was interrupted',
      remedy:
        'Stop all its replicas, and back the database up. Complete or undo that migration, and clear the mark with the migration tool. A startupProbe or a Job keeps a liveness probe from interrupting the next one.',
    }),
  },
  {
    id: 'schema-of-another-version',
    patterns: [
      /column "?[\w.]{1,100}"? (?:of relation \S+ )?does not exist|Unknown column '|no such column: |Migration checksum mismatch/,
      /Can't locate revision identified by|PendingMigrationError|You need to (?:upgrade|initialize) the database|unapplied migrations after/,
    ],
    explain: () => ({
      cause: 'expects another version of the schema than its database has',
      remedy:
        'Back the database up, and run the migrations of this release, or return to the image that fits the schema. If a Job or a Helm hook should run them, check that it has run.',
    }),
  },
  {
    id: 'missing-table',
    patterns: [
      /(?<!of )relation "(?<table>[\w.]{1,100})" does not exist|no such table: \w/,
      /Table '(?<table>[\w.]{1,100})' doesn't exist/,
    ],
    isForPods: true,
    explain: ({ line }, { table }) => ({
      cause: `needs ${table ? `the table ${table}` : 'a table'}, which its database does not have`,
      remedy: `Run the migrations before it starts, in a Job or an init container, and read their log. Also check that it uses the right database, and that the database has a persistent volume.${line.includes('no such table') ? ' This is SQLite, to which many programs fall back if the setting for their database server is missing.' : ''}`,
    }),
  },
  {
    id: 'missing-database',
    patterns: [/(?<type>database|role) "(?<name>[\w.-]{1,100})" does not exist/, /Unknown (?<type>database) '(?<name>[\w.-]{1,100})'/],
    explain: (_, { type, name }) => ({
      cause: `needs the ${type} ${name}, which the database server does not have`,
      remedy:
        'Create it, or correct the name. The image of a database reads its variables and init scripts only while its volume is empty, so later changes have no effect.',
    }),
  },
  {
    id: 'database-privilege',
    patterns: [
      /permission denied (?:for (?:schema|database)|to create) |must be owner of |command denied to user|Access denied for user \S+ to database/,
    ],
    explain: () => ({
      cause: 'logs in as a database user that lacks a privilege',
      remedy:
        'As an administrator of the database, grant the privilege or make that user the owner. Since PostgreSQL 15, only the owner of a database may create tables in the schema public.',
    }),
  },
  {
    id: 'database-tls',
    patterns: [
      /SSL is not enabled on the server|server does not support SSL|server refused TLS connection/,
      /SSL(?:\/TLS)? connection is required|(?:FATAL|ERROR): +SSL required|insecure transport are prohibited/,
    ],
    explain: ({ line }) =>
      /not enabled|not support|refused/.test(line)
        ? {
            cause: 'demands TLS from a database that does not offer it',
            remedy: 'Turn TLS on at the server. On a trusted network, you can turn it off in the client instead, as with sslmode=disable.',
          }
        : { cause: 'connects without TLS to a server that demands it', remedy: 'Turn TLS on in the client, as with sslmode=require.' },
  },
  {
    id: 'database-driver',
    patterns: [
      /does not support authentication protocol|[Aa]uthentication (?:plugin|method) .{0,60}(?:cannot be loaded|not supported|unknown to the client)/,
      /authentication type 10 is not supported|SCRAM authentication requires libpq|Unsupported OP_QUERY command|reports (?:maximum )?wire version/,
    ],
    explain: () => ({
      cause: 'has a database driver that does not fit the version of the server',
      remedy: "Upgrade the driver or the application's image, or pin the database to a major version that it supports instead of latest.",
    }),
  },
  {
    id: 'database-socket',
    patterns: [/SQLSTATE\[HY000\] \[2002\] No such file/],
    explain: () => ({
      cause: 'looks for a local socket of MySQL, as its driver does if the host is empty or localhost',
      remedy: "Set the host to the name of the database's Service, or to 127.0.0.1 for a container of the same pod.",
    }),
  },
  {
    id: 'database-connection-lost',
    patterns: [
      /server has gone away|Lost connection to (?:MySQL )?server|server closed the connection unexpectedly|SSL SYSCALL error: EOF|Connection terminated unexpectedly/,
    ],
    isGeneral: true,
    explain: () => ({
      cause: 'loses its connection to a database that has restarted, or that was idle for too long',
      remedy:
        "If the database's pod restarts, fix that, often with more memory. Otherwise, let the pool test its connections, and renew them before the idle timeout of the server or of a proxy.",
    }),
  },
  {
    id: 'database-starting',
    patterns: [/FATAL: +the database system is (?:starting up|in recovery mode|not yet accepting)|LOADING Redis is loading/],
    isGeneral: true,
    explain: () => ({
      cause: 'meets a database that is still starting or recovering',
      remedy:
        'Let clients retry. If the database never finishes, its liveness probe probably restarts it, so add a startupProbe that allows more time.',
    }),
  },
  {
    id: 'pool-exhausted',
    patterns: [
      /Connection is not available, request timed out|QueuePool limit of size|Timeout acquiring a connection|could not obtain a connection from the pool/,
    ],
    explain: () => ({
      cause: 'gets no connection from its pool, because all are busy or the database is unreachable',
      remedy:
        'If no query succeeds, correct the address of the database. Otherwise, enlarge the pool, or fix slow queries and leaked connections.',
    }),
  },
  {
    id: 'read-only-replica',
    facts: ['read-only'],
    explain: () => ({
      cause: 'writes to a database server that is read-only, such as a replica',
      remedy:
        'Connect to the Service that selects only the primary, and reconnect after a failover. A database can also turn read-only when its disk is full.',
      commands: ['kubectl get endpointslices -A'],
    }),
  },
]

/** A working database logs the same errors about its clients. */
export const databaseRules: readonly Rule[] = rules.map((rule) => ({ ...rule, canPass: true }))
