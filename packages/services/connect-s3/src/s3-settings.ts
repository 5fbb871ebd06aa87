/** The settings of the S3 sink. They have the same names as in Confluent's S3 sink. */

import { urlProblem } from '@skarab/connect-plugins/http';
import { type Problem, type SettingsOf, setting } from '@skarab/connector';

const FORMATS = [
  'io.confluent.connect.s3.format.json.JsonFormat',
  'io.confluent.connect.s3.format.avro.AvroFormat',
  'io.confluent.connect.s3.format.parquet.ParquetFormat',
  'io.confluent.connect.s3.format.bytearray.ByteArrayFormat',
  'json',
  'avro',
  'parquet',
  'bytearray',
] as const;
const PARTITIONERS = ['default', 'field', 'timebased', 'hourly', 'daily'] as const;
const CONFLUENT_PARTITIONERS = ['Default', 'Field', 'TimeBased', 'Hourly', 'Daily'].map(
  (name) => `io.confluent.connect.storage.partitioner.${name}Partitioner`,
);
const EXTRACTORS = ['Wallclock', 'Record', 'RecordField'];
const CONFLUENT_EXTRACTORS = EXTRACTORS.map(
  (name) => `io.confluent.connect.storage.partitioner.TimeBasedPartitioner$${name}TimestampExtractor`,
);
const ACLS = [
  'private',
  'public-read',
  'public-read-write',
  'authenticated-read',
  'aws-exec-read',
  'bucket-owner-read',
  'bucket-owner-full-control',
] as const;

export type FormatName = 'json' | 'avro' | 'parquet' | 'bytearray';
export type PartitionerName = (typeof PARTITIONERS)[number];

/** Returns the short name, such as `json`, for a `format.class` value. */
export const formatNameOf = (name: string): FormatName => (name.split('.').at(-2) ?? name) as FormatName;

/** Returns the short name, such as `hourly`, for a `partitioner.class` value. */
export const partitionerNameOf = (name: string): PartitionerName =>
  name.replace(/^.*\.|Partitioner$/g, '').toLowerCase() as PartitionerName;

/** Returns `Wallclock`, `Record` or `RecordField`. */
export const extractorNameOf = (name: string): string => name.replace(/^.*\$|TimestampExtractor$/g, '');

const store = { group: 'Bucket' };
const files = { group: 'Files' };
const names = { group: 'Names of objects' };

export const s3Settings = {
  's3.bucket.name': setting.string('The bucket to write to. It must exist.', store),
  's3.region': setting.string(
    'The region of the bucket. By default, AWS_REGION applies, and the sink follows a redirect to the right region.',
    { ...store, default: null },
  ),
  'store.url': setting.string('The URL of a server other than AWS.', {
    ...store,
    default: null,
    check: urlProblem,
  }),
  's3.path.style.access.enabled': setting.boolean(
    'Whether URLs name the bucket in their path instead of their host name.',
    { ...store, default: true },
  ),
  'aws.access.key.id': setting.string(
    'The access key. By default, the AWS SDK finds credentials in the environment, a profile, a web identity, the container or the instance.',
    { ...store, default: '' },
  ),
  'aws.secret.access.key': setting.password('The secret key that belongs to the access key.', {
    ...store,
    default: '',
  }),
  's3.credentials.provider.class': setting.string(
    'The default chain of providers, or io.confluent.connect.s3.auth.AwsAssumeRoleCredentialsProvider, which assumes a role with the access key or the default chain.',
    {
      ...store,
      default: 'software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider',
      check: (name) =>
        /\.(Default|Environment|Profile|WebIdentity|InstanceProfile|Container|AwsAssumeRole)\w*$/.test(name)
          ? undefined
          : 'only the providers of the default chain and AwsAssumeRoleCredentialsProvider exist',
    },
  ),
  's3.credentials.provider.sts.role.arn': setting.string('The ARN of the role to assume.', { ...store, default: '' }),
  's3.credentials.provider.sts.role.session.name': setting.string('The name of the session with that role.', {
    ...store,
    default: 'skarab-connect',
  }),
  's3.credentials.provider.sts.role.external.id': setting.password(
    "The external ID that the role's trust policy requires.",
    { ...store, default: '' },
  ),
  's3.credentials.provider.sts.endpoint': setting.string(
    "The URL of the Security Token Service. By default, it is that of AWS in the bucket's region.",
    {
      ...store,
      default: null,
      check: urlProblem,
    },
  ),
  's3.proxy.url': setting.string(
    'The HTTP proxy for all requests to the store and to the Security Token Service. It needs Node.js 22.21, 24.5 or later.',
    {
      ...store,
      default: '',
      check: (url) => (url === '' ? undefined : urlProblem(url)),
    },
  ),
  's3.proxy.user': setting.string('The user for the proxy.', { ...store, default: '' }),
  's3.proxy.password': setting.password('The password for the proxy.', { ...store, default: '' }),
  's3.ssea.name': setting.choice('How the server encrypts objects.', ['', 'AES256', 'aws:kms', 'aws:kms:dsse'], {
    ...store,
    default: '',
  }),
  's3.sse.kms.key.id': setting.string('The KMS key with which the server encrypts objects.', {
    ...store,
    default: '',
  }),
  's3.sse.customer.key': setting.password('Your own key in base64, with which the server encrypts objects.', {
    ...store,
    default: '',
  }),
  's3.acl.canned': setting.choice('The canned ACL of new objects.', ACLS, { ...store, default: null }),
  's3.object.tagging': setting.boolean('Whether new objects get the tags of s3.object.tagging.key.value.pairs.', {
    ...store,
    default: false,
  }),
  's3.object.tagging.key.value.pairs': setting.list('The tags, each as KEY:VALUE.', { ...store, default: '' }),
  's3.retry.backoff.ms': setting.long(
    'The delay before the first retry of an upload. It doubles up to 30 s, and the sink never gives up.',
    { ...store, default: 200, min: 1 },
  ),
  'enable.conditional.writes': setting.boolean(
    'Whether a task replaces the plan of a partition only if nobody else has. This keeps a task that has lost its partition from writing records twice. Turn it off only for a server that rejects If-Match.',
    { ...store, default: true },
  ),

  'format.class': setting.choice('The format of the files.', FORMATS, files),
  'flush.size': setting.int('The files of a partition are closed when they together have this many records.', {
    ...files,
    min: 1,
  }),
  'rotate.interval.ms': setting.long(
    'The files of a partition are closed when their timestamps span this time, and at the latest when they have been open for it. -1 turns that off.',
    { ...files, default: -1, min: -1 },
  ),
  'rotate.schedule.interval.ms': setting.long(
    'All files are closed at each multiple of this time after midnight. -1 turns that off.',
    { ...files, default: -1, min: -1 },
  ),
  'rotate.file.on.partition.change': setting.boolean(
    'Whether, with rotate.interval.ms, a record for another period closes the open file.',
    { ...files, default: true },
  ),
  'partitioner.max.open.files': setting.int(
    'The maximum number of open files per partition. With -1, only the memory limit applies.',
    { ...files, default: -1, min: -1 },
  ),
  's3.buffer.max.bytes': setting.long(
    'The memory of a task for all its files that are not uploaded yet. At this size, the largest are closed early, and the task stops reading until they are uploaded.',
    { ...files, default: 128 * 2 ** 20, min: 1024, max: 2 ** 31 },
  ),
  'schema.compatibility': setting.choice(
    'With NONE, each change of the schema closes the files. With BACKWARD and FULL, a record of an older version is converted to the schema of the open file, and with FORWARD one of a newer version.',
    ['NONE', 'BACKWARD', 'FORWARD', 'FULL'],
    { ...files, default: 'NONE' },
  ),
  'behavior.on.null.values': setting.choice(
    'What happens to a tombstone. With write, only its key and headers are stored, which needs store.kafka.keys.',
    ['fail', 'ignore', 'write'],
    { ...files, default: 'fail' },
  ),
  'store.kafka.keys': setting.boolean(
    'Whether the keys go to a further file, whose name has .keys before the extension.',
    { ...files, default: false },
  ),
  'keys.format.class': setting.choice('The format of the files with keys.', FORMATS, { ...files, default: FORMATS[1] }),
  'store.kafka.headers': setting.boolean(
    'Whether the headers go to a further file, whose name has .headers before the extension. Their values are stored as text.',
    { ...files, default: false },
  ),
  'headers.format.class': setting.choice('The format of the files with headers.', FORMATS, {
    ...files,
    default: FORMATS[1],
  }),
  's3.compression.type': setting.choice('The compression of JSON and byte arrays.', ['none', 'gzip'], {
    ...files,
    default: 'none',
  }),
  's3.compression.level': setting.int('The gzip level, or -1 for its default.', {
    ...files,
    default: -1,
    min: -1,
    max: 9,
  }),
  'json.decimal.format': setting.choice(
    'Whether JSON has a decimal as its bytes or as a number.',
    ['base64', 'numeric'],
    { ...files, default: 'base64' },
  ),
  'avro.codec': setting.choice('The compression of Avro files.', ['null', 'deflate', 'snappy', 'zstandard'], {
    ...files,
    default: 'null',
  }),
  'connect.meta.data': setting.boolean(
    "Whether the schema of an Avro file keeps the names and parameters of Connect's schema.",
    { ...files, default: true },
  ),
  'enhanced.avro.schema.support': setting.boolean(
    'Whether Avro files keep the enums and the full names of a schema that came from Avro.',
    { ...files, default: true },
  ),
  'parquet.codec': setting.choice('The compression of Parquet files.', ['none', 'snappy', 'gzip', 'brotli', 'zstd'], {
    ...files,
    default: 'snappy',
  }),
  'format.bytearray.extension': setting.string('The extension of files with byte arrays.', {
    ...files,
    default: '.bin',
  }),
  'format.bytearray.separator': setting.string(
    'The separator after each byte array. It may contain \\n, \\r, \\t and \\uXXXX.',
    { ...files, default: '\\n' },
  ),

  'topics.dir': setting.string('The prefix of all objects.', { ...names, default: 'topics' }),
  'directory.delim': setting.string('The delimiter between the parts of a path.', { ...names, default: '/' }),
  'file.delim': setting.string('The delimiter between topic, partition and offset in a file name.', {
    ...names,
    default: '+',
  }),
  'filename.offset.zero.pad.width': setting.int('The minimum number of digits of the offset in a file name.', {
    ...names,
    default: 10,
    min: 0,
    max: 100,
  }),
  'partitioner.class': setting.choice(
    'What selects the directory of a record: its partition, its fields, or a time.',
    [...CONFLUENT_PARTITIONERS, ...PARTITIONERS],
    { ...names, default: 'default' },
  ),
  'partition.field.name': setting.list('The fields for the field partitioner. A dot selects a nested field.', {
    ...names,
    default: '',
  }),
  'partition.duration.ms': setting.long('The length of a period for the time-based partitioner.', {
    ...names,
    default: -1,
  }),
  'path.format': setting.string(
    "The directory of a period, such as 'year'=YYYY/'month'=MM. Names of months and days are English.",
    { ...names, default: '' },
  ),
  timezone: setting.timeZone('The time zone of periods and of the schedule.', {
    ...names,
    default: 'UTC',
  }),
  'timestamp.extractor': setting.choice(
    'The time of a record: when the sink receives it, its timestamp, or a field of its value.',
    [...EXTRACTORS, ...CONFLUENT_EXTRACTORS],
    { ...names, default: 'Wallclock' },
  ),
  'timestamp.field': setting.string(
    'The field for RecordField. It holds milliseconds since the epoch, or an ISO 8601 string.',
    { ...names, default: 'timestamp' },
  ),
  'tombstone.encoded.partition': setting.string('The directory of tombstones.', { ...names, default: 'tombstone' }),
  's3.schema.partition.affix.type': setting.choice(
    'Whether the directory begins or ends with schema_name=NAME.',
    ['NONE', 'PREFIX', 'SUFFIX'],
    { ...names, default: 'NONE' },
  ),
};

export type S3Settings = SettingsOf<typeof s3Settings>;

/** Validates the rules that involve several settings. */
export function findProblems(settings: S3Settings): Problem[] {
  const partitioner = partitionerNameOf(settings['partitioner.class']);
  const isSelfCompressed = ['avro', 'parquet'].includes(formatNameOf(settings['format.class']));

  const rules: [isBroken: boolean, setting: keyof S3Settings, message: string][] = [
    [
      partitioner === 'field' && settings['partition.field.name'].length === 0,
      'partition.field.name',
      'The field partitioner needs at least one field.',
    ],
    [
      partitioner === 'timebased' && settings['partition.duration.ms'] <= 0,
      'partition.duration.ms',
      'The time-based partitioner needs a positive duration.',
    ],
    [
      partitioner === 'timebased' && settings['path.format'] === '',
      'path.format',
      'The time-based partitioner needs a format.',
    ],
    [
      settings['behavior.on.null.values'] === 'write' && !settings['store.kafka.keys'],
      'store.kafka.keys',
      'Tombstones can be written only with their keys.',
    ],
    [
      isSelfCompressed && settings['s3.compression.type'] !== 'none',
      's3.compression.type',
      'Avro and Parquet are compressed by avro.codec and parquet.codec.',
    ],
    [
      (settings['aws.access.key.id'] === '') !== (settings['aws.secret.access.key'] === ''),
      'aws.secret.access.key',
      'Set both the access key and the secret key, or neither.',
    ],
    [
      settings['s3.credentials.provider.class'].includes('AssumeRole') !==
        (settings['s3.credentials.provider.sts.role.arn'] !== ''),
      's3.credentials.provider.sts.role.arn',
      'Set both the role and s3.credentials.provider.class=io.confluent.connect.s3.auth.AwsAssumeRoleCredentialsProvider, or neither.',
    ],
  ];

  return rules.filter(([isBroken]) => isBroken).map(([, setting, message]) => ({ setting, message }));
}
