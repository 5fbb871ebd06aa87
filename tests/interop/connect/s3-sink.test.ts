/** The S3 sink against a real server of S3. DuckDB, pyarrow and fastavro read its files. */
import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { foregroundClock as clock } from '@skarab/base';
import { plugins } from '@skarab/connect-s3';
import { Decimal, type Properties, type SinkConnector, SinkRun, schemaOf, validateConnector } from '@skarab/connector';
import { S3Store } from '@skarab/object-store/s3';
import { type S3Server, startS3Server } from '../../harness/s3/s3-server.ts';
import { requireThirdParty, runProgram, scratchDirectory } from '../harness.ts';

const sink = plugins[0] as SinkConnector;
const { signal } = new AbortController();
let started: Promise<S3Server> | undefined;
after(async () => (await started)?.stop());

async function s3Server(t: TestContext): Promise<S3Server | undefined> {
  const software = await requireThirdParty(t, 'seaweedfs');
  if (software !== undefined) started ??= startS3Server(software.weed);
  return started;
}

function storeOf(t: TestContext, server: S3Server): S3Store {
  const store = new S3Store({ ...server, usesPathStyle: true, clock });
  t.after(() => store.close());
  return store;
}

function propertiesOf({ endpoint, bucket, credentials }: S3Server, more: Properties): Properties {
  return {
    's3.bucket.name': bucket,
    'store.url': endpoint,
    'aws.access.key.id': credentials.accessKeyId,
    'aws.secret.access.key': credentials.secretAccessKey,
    'format.class': 'json',
    'flush.size': '3',
    ...more,
  };
}

/** Copies the objects below a prefix into a directory, and returns that. */
async function download(t: TestContext, server: S3Server, prefix: string): Promise<string> {
  const [directory, store] = [await scratchDirectory(t), storeOf(t, server)];
  for (const key of await server.keys(prefix)) {
    const file = join(directory, key.slice(prefix.length));
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, (await store.get(key, signal))!.bytes);
  }
  return directory;
}

const optional = { optional: true };
const SCHEMA = schemaOf.struct(
  {
    id: schemaOf.int64(),
    tiny: schemaOf.int8(optional),
    ratio: schemaOf.float32(optional),
    name: schemaOf.string({ optional: true, defaultValue: 'unnamed' }),
    blob: schemaOf.bytes(optional),
    price: schemaOf.decimal(2, { optional: true, parameters: { 'connect.decimal.precision': '38' } }),
    day: schemaOf.date(optional),
    at: schemaOf.timestamp(optional),
    tags: schemaOf.array(schemaOf.string(optional), optional),
    counts: schemaOf.map(schemaOf.string(), schemaOf.int32(optional), optional),
    lines: schemaOf.array(schemaOf.struct({ ok: schemaOf.boolean() }, { name: 'Line', optional: true })),
    address: schemaOf.struct({ city: schemaOf.string(optional) }, { name: 'Address', optional: true }),
  },
  { name: 'Order' },
);
const VALUES = [
  {
    id: 9223372036854775807n,
    tiny: -128,
    ratio: 0.5,
    name: 'Zoë 🐞',
    blob: Buffer.from('AB'),
    price: Decimal.parse('-123456789012345678901234567890123456.78'),
    day: -1,
    at: 1798718400123n,
    tags: ['a', null],
    counts: new Map([
      ['x', 1],
      ['y', null],
    ]),
    lines: [{ ok: true }, null],
    address: { city: 'Oslo' },
  },
  { id: -9223372036854775808n, name: null, lines: [] },
  {
    id: 0n,
    name: '',
    price: Decimal.parse('0.00'),
    tags: [],
    counts: new Map(),
    lines: [null],
    address: { city: null },
  },
];

/** Writes `VALUES` with each codec to a topic that is named after it, and returns the directory with the files. */
async function written(t: TestContext, server: S3Server, format: string, codecs: readonly string[]): Promise<string> {
  for (const topic of codecs) {
    const properties = { name: format, 'format.class': format, [`${format}.codec`]: topic, 'topics.dir': format };
    await using run = await SinkRun.start(sink, propertiesOf(server, properties));
    await run.put(VALUES.map((value) => ({ topic, valueSchema: SCHEMA, value })));
    while ((await run.flush())[0]!.offset < VALUES.length);
  }
  return download(t, server, `${format}/`);
}

test('validation says what is wrong with the secret key or the bucket, without the secret', async (t) => {
  const server = await s3Server(t);
  if (server === undefined) return;
  const problemsOf = async (more: Properties): Promise<string[]> =>
    (await validateConnector(sink, propertiesOf(server, more))).map(({ message }) => message.replace(/^.*?: /, ''));
  assert.deepEqual(await problemsOf({}), []);
  assert.deepEqual(await problemsOf({ 'aws.secret.access.key': 'wrong' }), [
    'the secret key does not belong to the access key',
  ]);
  assert.deepEqual(await problemsOf({ 's3.bucket.name': 'other' }), [
    'the bucket does not exist; create it, or correct its name',
  ]);
});

test('DuckDB reads every value of the Parquet files, with each codec', async (t) => {
  const [server, software] = [await s3Server(t), await requireThirdParty(t, 'duckdb')];
  if (server === undefined || software === undefined) return;
  const codecs = ['none', 'snappy', 'gzip', 'brotli', 'zstd'];
  const directory = await written(t, server, 'parquet', codecs);
  const query = `select columns(* exclude ("at"))::varchar, epoch_ms("at") from read_parquet('${directory}/*/*/*.parquet', hive_partitioning = false)`;
  const { stdout, stderr } = await runProgram(software.duckdb, ['-list', '-noheader', '-c', query], {});
  const rows = [
    "9223372036854775807|-128|0.5|Zoë 🐞|AB|-123456789012345678901234567890123456.78|1969-12-31|[a, NULL]|{x=1, y=NULL}|[{'ok': true}, NULL]|{'city': Oslo}|1798718400123",
    '-9223372036854775808|NULL|NULL|NULL|NULL|NULL|NULL|NULL|NULL|[]|NULL|NULL',
    "0|NULL|NULL||NULL|0.00|NULL|[]|{}|[NULL]|{'city': NULL}|NULL",
  ];
  assert.deepEqual(
    stdout.trim().split('\n'),
    codecs.flatMap(() => rows),
    stderr,
  );
});

test('pyarrow reads every value of the Parquet files, with each codec', async (t) => {
  const [server, software] = [await s3Server(t), await requireThirdParty(t, 'pyarrow')];
  if (server === undefined || software === undefined) return;
  const codecs = ['none', 'snappy', 'gzip', 'brotli', 'zstd'];
  const directory = await written(t, server, 'parquet', codecs);
  const program = `import glob, pyarrow.parquet as pq
for path in glob.glob('${directory}/*/*/*.parquet'):
    table = pq.ParquetFile(path).read()
    table.validate(full=True)
    for row in table.set_column(7, 'at', table['at'].cast('int64')).to_pylist(): print(*row.values(), sep='|')`;
  const { stdout, stderr } = await runProgram(software.pyarrow, ['-c', program], { env: { PYTHONUTF8: '1' } });
  const rows = [
    "9223372036854775807|-128|0.5|Zoë 🐞|b'AB'|-123456789012345678901234567890123456.78|1969-12-31|1798718400123|['a', None]|[('x', 1), ('y', None)]|[{'ok': True}, None]|{'city': 'Oslo'}",
    '-9223372036854775808|None|None|None|None|None|None|None|None|None|[]|None',
    "0|None|None||None|0.00|None|None|[]|[]|[None]|{'city': None}",
  ];
  assert.deepEqual(
    stdout.trim().split('\n'),
    codecs.flatMap(() => rows),
    stderr,
  );
});

test('fastavro reads every value of the Avro files', async (t) => {
  const [server, software] = [await s3Server(t), await requireThirdParty(t, 'python')];
  if (server === undefined || software === undefined) return;

  const codecs = ['deflate', 'null'];
  const directory = await written(t, server, 'avro', codecs);
  const program = `import fastavro, glob
for path in sorted(glob.glob('${directory}/*/*/*.avro')):
    for row in fastavro.reader(open(path, 'rb')): print(*row.values(), sep='|')`;
  const { stdout, stderr } = await runProgram(software.python, ['-c', program], { env: { PYTHONUTF8: '1' } });

  const rows = [
    "9223372036854775807|-128|0.5|Zoë 🐞|b'AB'|-123456789012345678901234567890123456.78|1969-12-31|2026-12-31 12:00:00.123000+00:00|['a', None]|{'x': 1, 'y': None}|[{'ok': True}, None]|{'city': 'Oslo'}",
    '-9223372036854775808|None|None|None|None|None|None|None|None|None|[]|None',
    "0|None|None||None|0.00|None|None|[]|{}|[None]|{'city': None}",
  ];
  assert.deepEqual(
    stdout.trim().split('\n'),
    codecs.flatMap(() => rows),
    stderr,
  );
});
