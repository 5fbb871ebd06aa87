/** The settings of the Iceberg sink. They have the same names as in Apache Iceberg's sink. */
import { tlsSettings, urlProblem } from '@skarab/connect-plugins/http';
import { type ConnectorContext, setting } from '@skarab/connector';

const tables = { group: 'Tables', default: null } as const;
const off = { ...tables, default: false } as const;
const catalog = { group: 'Catalog', default: null } as const;
const s3 = { group: 'S3', default: null } as const;

const own = {
  'iceberg.tables': setting.list(
    `The tables to write to, each as NAMESPACE.TABLE. \${topic} stands for the topic, with underscores for its dots unless it is the whole name.`,
    { ...tables, default: '', importance: 'HIGH' },
  ),
  'iceberg.tables.route-field': setting.string(
    'The field that selects the tables of a record: those whose iceberg.table.NAME.route-regex matches it.',
    tables,
  ),
  'iceberg.tables.dynamic-enabled': setting.boolean(
    "Whether the route field holds the table's name, which is converted to lower case.",
    off,
  ),
  'iceberg.tables.auto-create-enabled': setting.boolean(
    'Whether the sink creates missing tables, with the properties iceberg.tables.auto-create-props.*.',
    off,
  ),
  'iceberg.tables.evolve-schema-enabled': setting.boolean(
    'Whether the sink adds columns, promotes their types, and makes them optional. Otherwise it leaves out a field that has no column, and logs a warning.',
    off,
  ),
  'iceberg.tables.schema-force-optional': setting.boolean('Whether all new columns are optional, except the key.', off),
  'iceberg.tables.schema-case-insensitive': setting.boolean('Whether fields match columns in any letter case.', off),
  'iceberg.tables.default-partition-by': setting.string(
    'The partitioning of new tables, such as region, day(created_at), bucket(id, 16). iceberg.table.NAME.partition-by overrides it.',
    { ...tables, default: '' },
  ),
  'iceberg.tables.default-commit-branch': setting.string(
    'The branch to commit to. iceberg.table.NAME.commit-branch overrides it.',
    {
      ...tables,
      default: 'main',
    },
  ),
  'iceberg.tables.upsert-mode-enabled': setting.boolean(
    "Whether a table keeps one row for each key. A tombstone deletes the row, and Debezium's envelopes are applied as changes.",
    off,
  ),
  'iceberg.tables.cdc-field': setting.string(
    'The field with the operation I, U or D, such as _cdc.op. It implies upserts.',
    tables,
  ),
  'iceberg.tables.default-id-columns': setting.list(
    "The key for upserts. iceberg.table.NAME.id-columns overrides it. By default, it is the table's identifier fields, or else the fields of the record's key.",
    { ...tables, default: '' },
  ),
  'unavailable.value.placeholder': setting.string(
    "The source's placeholder for an unchanged TOAST value. An upsert takes such a value from the old row.",
    { ...tables, default: '__debezium_unavailable_value' },
  ),
  'iceberg.tables.maintenance-enabled': setting.boolean(
    'Whether the sink compacts files and expires snapshots. By default, it does so in the tables that it has created.',
    tables,
  ),
  'iceberg.control.commit.interval-ms': setting.int('How long a record may wait for its commit.', {
    ...tables,
    default: 300_000,
    min: 1,
  }),
  'iceberg.buffer.max.bytes': setting.long(
    'The memory of a task for uncommitted rows. If it is full, the task writes its largest files or commits early.',
    { ...tables, default: 32 * 2 ** 20, min: 1024, max: 2 ** 30 },
  ),

  'iceberg.catalog.type': setting.choice(
    'rest for a catalog server, or hadoop for a directory or bucket without one. By default, it is rest if there is a URI.',
    ['rest', 'hadoop'],
    catalog,
  ),
  'iceberg.catalog.catalog-impl': setting.choice(
    'Another way to name the type.',
    ['org.apache.iceberg.rest.RESTCatalog', 'org.apache.iceberg.hadoop.HadoopCatalog'],
    catalog,
  ),
  'iceberg.catalog.uri': setting.string('The URL of the REST catalog.', { ...catalog, check: urlProblem }),
  'iceberg.catalog.warehouse': setting.string(
    "For hadoop, an existing directory or s3://BUCKET/PREFIX; by default, warehouse in the worker's connector.data.dir. For rest, the name that the server expects.",
    catalog,
  ),
  'iceberg.catalog.prefix': setting.string(
    "The prefix of the REST catalog's paths. By default, the server chooses it.",
    catalog,
  ),
  'iceberg.catalog.token': setting.password(
    'A bearer token. Set other HTTP headers with iceberg.catalog.header.NAME.',
    catalog,
  ),
  'iceberg.catalog.credential': setting.password("CLIENT_ID:SECRET for OAuth's client credentials grant.", catalog),
  'iceberg.catalog.oauth2-server-uri': setting.string(
    "The token endpoint. By default, it is the catalog's /v1/oauth/tokens.",
    {
      ...catalog,
      check: urlProblem,
    },
  ),
  'iceberg.catalog.scope': setting.string('The OAuth scope.', { ...catalog, default: 'catalog' }),
  'iceberg.catalog.audience': setting.string('The OAuth audience.', catalog),
  'iceberg.catalog.resource': setting.string('The OAuth resource.', catalog),
  'iceberg.catalog.rest.auth.type': setting.choice(
    'The authentication to use. By default, the other settings decide.',
    ['none', 'oauth2', 'sigv4'],
    catalog,
  ),
  'iceberg.catalog.rest.sigv4-enabled': setting.boolean('Whether requests are signed with AWS SigV4.', {
    ...catalog,
    default: false,
  }),
  'iceberg.catalog.rest.signing-name': setting.string('The service for SigV4, such as glue or s3tables.', {
    ...catalog,
    default: 'execute-api',
  }),
  'iceberg.catalog.rest.signing-region': setting.string(
    'The region for SigV4. By default, it is client.region.',
    catalog,
  ),
  'iceberg.catalog.rest.access-key-id': setting.string(
    "The access key for SigV4. By default, the worker's AWS credentials apply.",
    catalog,
  ),
  'iceberg.catalog.rest.secret-access-key': setting.password('The secret key for SigV4.', catalog),
  'iceberg.catalog.rest.session-token': setting.password('The session token for SigV4.', catalog),

  'iceberg.catalog.client.region': setting.string('The region of the bucket. By default, AWS_REGION applies.', s3),
  'iceberg.catalog.s3.endpoint': setting.string('The URL of a server other than AWS.', { ...s3, check: urlProblem }),
  'iceberg.catalog.s3.path-style-access': setting.boolean('Whether URLs name the bucket in their path.', {
    ...s3,
    default: false,
  }),
  'iceberg.catalog.s3.access-key-id': setting.string(
    "The access key. Credentials that a REST catalog vends replace it. By default, the worker's AWS credentials apply.",
    s3,
  ),
  'iceberg.catalog.s3.secret-access-key': setting.password('The secret key that belongs to the access key.', s3),
  'iceberg.catalog.s3.session-token': setting.password('The session token of temporary credentials.', s3),
  'iceberg.catalog.s3.sse.type': setting.choice(
    'How the server encrypts objects.',
    ['none', 's3', 'kms', 'dsse-kms', 'custom'],
    {
      ...s3,
      default: 'none',
    },
  ),
  'iceberg.catalog.s3.sse.key': setting.password('The ID of the KMS key, or for custom your own key in base64.', s3),
};

export const icebergSettings: typeof own = { ...own, ...tlsSettings('iceberg.catalog.') };

export type Context = ConnectorContext<typeof icebergSettings>;
