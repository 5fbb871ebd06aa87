/**
 * Validates a connector configuration: conflicting settings first, and then the database's version, `wal_level` and
 * user privileges.
 */
import { ConfigError, type Problem } from '@skarab/connector';
import { columnRules } from '../core/column-rules.ts';
import { reselectRules } from '../core/reselect-rules.ts';
import { snapshotPolicy } from '../core/start-plan.ts';
import { inSession, type SourceContext } from './connections.ts';

/**
 * Reads `wal_level`, the server version, and whether the user may replicate. The REPLICATION attribute is not
 * inherited, but Amazon RDS grants it through role membership.
 */
const CHECKS = `select current_setting('wal_level'), current_setting('server_version_num'), rolsuper or rolreplication or exists(
    select from pg_roles r where r.rolname in ('rds_replication', 'rds_superuser', 'rdsadmin', 'rdsrepladmin') and pg_has_role(r.oid, 'member'))
  from pg_roles where rolname = current_user`;

function findConflicts({ settings, properties }: SourceContext): Problem[] {
  const problems = (['schema', 'table', 'column', 'message.prefix'] as const)
    .filter((name) => settings[`${name}.include.list`] && settings[`${name}.exclude.list`])
    .map((name) => ({
      setting: `${name}.exclude.list`,
      message: `"${name}.include.list" is already specified. Use only one of the two lists.`,
    }));
  if (settings['signal.enabled.channels'].includes('kafka') && !settings['signal.kafka.bootstrap.servers'])
    problems.push({ setting: 'signal.kafka.bootstrap.servers', message: 'The channel kafka needs this setting.' });
  try {
    columnRules(properties);
    reselectRules(properties);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    problems.push({ setting: error.option, message: error.message });
  }
  return problems;
}

async function validateDatabase(context: SourceContext): Promise<Problem[]> {
  const [row] = await inSession(context, 'catalog', context.signal, (connection) => connection.query(CHECKS));
  const [walLevel, version, mayReplicate] = row!;
  const { streams } = snapshotPolicy(context.settings, undefined);
  const checks: [isMet: boolean, setting: string, message: string][] = [
    [Number(version) >= 120_000, 'database.hostname', 'The source needs PostgreSQL 12 or later.'],
    [
      !streams || walLevel === 'logical',
      'database.hostname',
      `The wal_level is ${walLevel}. Run ALTER SYSTEM SET wal_level = logical, and restart the database.`,
    ],
    [!streams || mayReplicate === 't', 'database.user', 'The user may not replicate. Run ALTER ROLE name REPLICATION.'],
  ];
  return checks.filter(([isMet]) => !isMet).map(([, setting, message]) => ({ setting, message }));
}

export async function validateSource(context: SourceContext): Promise<Problem[]> {
  const conflicts = findConflicts(context);
  if (conflicts.length > 0) return conflicts;
  return validateDatabase(context).catch((error: Error) => [
    { setting: 'database.hostname', message: `Error while validating connector config: ${error.message}` },
  ]);
}
