/** Interprets the settings, including those whose names contain a table or a table property. */
import { nearest } from '@skarab/base';
import { placeholderTest } from '@skarab/connect-plugins/debezium';
import {
  ConfigError,
  type PluginSetting,
  type Problem,
  type Properties,
  setting,
  withoutPrefix,
} from '@skarab/connector';
import { parsePartitionBy } from './core/partitioning.ts';
import { isTableName, NAME_RULE, type RoutingOptions, TOPIC, withTopic } from './core/routing.ts';
import type { TableRules } from './core/table-layout.ts';
import { MAINTAINED, tableProperties } from './core/table-properties.ts';
import { type Context, icebergSettings } from './iceberg-settings.ts';

export interface TableConfig extends TableRules {
  readonly branch: string;
  /** The properties that override those of the table. */
  readonly writeProperties: Properties;
  readonly createProperties: Properties;
}

const PER_TABLE = {
  'id-columns': setting.list('', { default: null }),
  'route-regex': setting.pattern('', { default: null }),
  'commit-branch': setting.string('', { default: null }),
  'partition-by': setting.string('', {
    default: null,
    check: (text) =>
      parsePartitionBy(text)
        ? undefined
        : 'must list columns, or year, month, day, hour(COLUMN), or bucket, truncate(COLUMN, N)',
  }),
};
const FILE_IO = setting.choice(
  '',
  ['aws.s3.S3', 'hadoop.Hadoop', 'io.Resolving'].map((name) => `org.apache.iceberg.${name}FileIO`),
);
const ANY = setting.string('');
/** These configure the coordinator of Iceberg's sink, or tune its clients. None of them changes a table. */
const NEEDLESS =
  /^iceberg\.(catalog$|control\.|coordinator|kafka\.|connect\.group-id$|catalog\.(cache|http-client\.(?!proxy)|token-(refresh|exchange)-enabled$|rest-metrics-|s3\.(multipart\.|retry\.|staging-dir$|sse\.md5$)))/;
// A new table keeps the snapshots of 100 commit intervals, within these limits. Every commit rewrites their list.
const MIN_HISTORY_MS = 3_600_000;
const MAX_HISTORY_MS = 5 * 86_400_000;

export const upserts = ({ settings }: Context): boolean =>
  settings['iceberg.tables.upsert-mode-enabled'] || Boolean(settings['iceberg.tables.cdc-field']);

export const usesRest = ({ settings }: Context): boolean =>
  /rest/.test(
    settings['iceberg.catalog.type'] ??
      settings['iceberg.catalog.catalog-impl'] ??
      (settings['iceberg.catalog.uri'] ? 'rest' : ''),
  );

function readPerTable<Name extends keyof typeof PER_TABLE>({ properties }: Context, table: string, name: Name) {
  const key = `iceberg.table.${table}.${name}`;
  return PER_TABLE[name].read(key, properties[key]) as ReturnType<(typeof PER_TABLE)[Name]['read']>;
}

export const routingOf = (context: Context): RoutingOptions => ({
  tables: context.settings['iceberg.tables'],
  routeField: context.settings['iceberg.tables.route-field'] || null,
  patternOf: (table) => readPerTable(context, table, 'route-regex'),
});

export function tableConfigOf(context: Context, table: string): TableConfig {
  const { settings, properties } = context;
  const historyMs = Math.min(
    MAX_HISTORY_MS,
    Math.max(MIN_HISTORY_MS, 100 * settings['iceberg.control.commit.interval-ms']),
  );
  const maintenance = settings['iceberg.tables.maintenance-enabled'] !== false && {
    [MAINTAINED]: 'true',
    'history.expire.max-snapshot-age-ms': String(historyMs),
    'commit.manifest.min-count-to-merge': '20',
    'write.metadata.delete-after-commit.enabled': 'true',
    'write.metadata.previous-versions-max': '20',
  };

  return {
    upserts: upserts(context),
    idColumns: readPerTable(context, table, 'id-columns') ?? settings['iceberg.tables.default-id-columns'],
    partitionBy: readPerTable(context, table, 'partition-by') ?? settings['iceberg.tables.default-partition-by'],
    branch: readPerTable(context, table, 'commit-branch') || settings['iceberg.tables.default-commit-branch'] || 'main',
    ignoresCase: settings['iceberg.tables.schema-case-insensitive'],
    forcesOptional: settings['iceberg.tables.schema-force-optional'],
    isUnchanged: upserts(context) ? placeholderTest(settings['unavailable.value.placeholder'], true) : undefined,
    writeProperties: withoutPrefix(properties, 'iceberg.tables.write-props.'),
    createProperties: {
      'format-version': '2',
      ...maintenance,
      ...withoutPrefix(properties, 'iceberg.tables.auto-create-props.'),
    },
  };
}

/** Validates all that needs no catalog. */
export function findProblems(context: Context): Problem[] {
  const invalid = Object.entries(context.properties).flatMap(([name, text]) => {
    if (!name.startsWith('iceberg.')) return [];
    const declared = declarationOf(name);
    if (declared === undefined) return { setting: name, message: `${name} is not supported. ${adviceFor(name)}` };
    try {
      declared.read(name, text);
      return [];
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      return { setting: name, message: error.message };
    }
  });
  return invalid.length > 0 ? invalid : findConflicts(context);
}

function declarationOf(name: string): PluginSetting | undefined {
  const lookUp = (table: object, key: string) =>
    Object.hasOwn(table, key) ? (Reflect.get(table, key) as PluginSetting) : undefined;
  const [, kind, property] = /^iceberg\.tables\.(auto-create|write)-props\.(.+)$/.exec(name) ?? [];
  if (property === 'format-version') return setting.choice('', ['2']);
  if (property === 'write.metadata.compression-codec') return setting.choice('', ['none']);
  if (property?.startsWith('write.metadata.metrics.column.')) return tableProperties['write.metadata.metrics.default'];
  if (property !== undefined) return lookUp(tableProperties, property) ?? (kind === 'auto-create' ? ANY : undefined);

  if (name === 'iceberg.tables.default-partition-by') return PER_TABLE['partition-by'];
  if (/^iceberg\.table\..+\./.test(name)) return lookUp(PER_TABLE, name.split('.').at(-1)!);
  if (name === 'iceberg.catalog.io-impl') return FILE_IO;
  if (/^iceberg\.catalog\.header\.[\w-]+$/.test(name)) return ANY;
  const isMisspelled = nearest(name, ['iceberg.control.commit.interval-ms'], 3) !== undefined;
  return lookUp(icebergSettings, name) ?? (NEEDLESS.test(name) && !isMisspelled ? ANY : undefined);
}

function adviceFor(name: string): string {
  if (name.startsWith('iceberg.hadoop')) return 'Configure a bucket with iceberg.catalog.s3.*.';
  if (name.startsWith('iceberg.catalog.table-')) return 'Use iceberg.tables.auto-create-props.*.';
  const likely = name.replace('s3.region', 'client.region').replace(/tables\.(?=id-|partition-|commit-)/, '$&default-');
  const meant = nearest(likely, Object.keys(icebergSettings), 3);
  return meant === undefined ? 'Remove it.' : `Did you mean ${meant}?`;
}

function findConflicts(context: Context): Problem[] {
  const { settings, properties } = context;
  const { tables, routeField, patternOf } = routingOf(context);
  const isDynamic = settings['iceberg.tables.dynamic-enabled'];
  const isSet = (name: string): boolean => Boolean(properties[name]?.trim());
  const problems: Problem[] = [];
  const reject = (isBroken: boolean, name: string, message: string) =>
    isBroken && problems.push({ setting: name, message: `${name} ${message}.` });

  reject(
    isDynamic === tables.length > 0,
    'iceberg.tables',
    'or iceberg.tables.dynamic-enabled must be set, but not both',
  );
  reject(isDynamic && routeField === null, 'iceberg.tables.route-field', 'is required for dynamic routing');
  reject(
    upserts(context) && /^(before|after)\./.test(routeField ?? ''),
    'iceberg.tables.route-field',
    'must be in every change event, such as source.table',
  );
  for (const table of tables) {
    reject(!isTableName(withTopic(table, 'a.b')), 'iceberg.tables', `has ${table}, but a name ${NAME_RULE}`);
    reject(
      routeField !== null && patternOf(table) === null,
      `iceberg.table.${table}.route-regex`,
      'is required with a route field',
    );
  }

  const isFixed = !isDynamic && !tables.join().includes(TOPIC);
  for (const name of Object.keys(properties).filter(isSet)) {
    const [, table, option] = /^iceberg\.table\.(.+)\.(.+)$/.exec(name) ?? [];
    const isListed =
      table === undefined || (isFixed || option === 'route-regex' ? tables.includes(table) : isTableName(table));
    reject(!isListed, name, 'does not name a table of iceberg.tables');
    reject(option === 'route-regex' && routeField === null, name, 'needs iceberg.tables.route-field');
    reject(
      /^iceberg\..*id-columns$/.test(name) && !upserts(context),
      name,
      'has no effect without iceberg.tables.upsert-mode-enabled=true',
    );
  }

  const isRest = usesRest(context);
  reject(
    isRest !== isSet('iceberg.catalog.uri'),
    'iceberg.catalog.uri',
    'must be set for a REST catalog, and only for that',
  );
  const hasWarehouse = isSet('iceberg.catalog.warehouse') || context.dataDirectory !== undefined;
  reject(
    !isRest && !hasWarehouse,
    'iceberg.catalog.warehouse',
    'or iceberg.catalog.uri is required, because the worker has no connector.data.dir',
  );
  for (const prefix of ['iceberg.catalog.s3.', 'iceberg.catalog.rest.'])
    reject(
      isSet(`${prefix}access-key-id`) !== isSet(`${prefix}secret-access-key`),
      `${prefix}access-key-id`,
      'and the secret key must be set together',
    );
  return problems;
}
