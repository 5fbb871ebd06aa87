/**
 * Runs the same scripts on the JVM's worker with Debezium and on ours, and compares all topics: keys, values, schemas
 * and headers.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { startBroker } from '@skarab/testing';
import { POSTGRES_VERSIONS, type PostgresOptions, startPostgres } from '../../../harness/postgres/postgres.ts';
import { recordedFromJvm } from '../../../harness/recordings.ts';
import { isFullRun } from '../../../harness/time-limits.ts';
import { differences, type Observation, observe, recordsOf } from './observation.ts';
import { startWorker } from './pipeline.ts';
import { SCRIPTS } from './scripts.ts';

/** Where we differ on purpose. Each pattern matches lines of the form `topic#record place: Debezium's -> ours`. */
const INTENDED: Record<string, RegExp> = {
  'Debezium loses the type name in the stream': /\.c_name: (null|"") -> "pg_class"$/,
  'Debezium takes the scale -2 for 2046': /\.c_numeric_rounded: /,
  'Debezium makes infinite dates ordinary ones': /\.c_date_infinite: \S+ -> (2147483647|-2147483648|"-?infinity")$/,
  'Debezium loses the time 24:00 in a struct': /^structured.*\.c_time: null -> \{"hour":24/,
  'Debezium makes an array with two dimensions one of nulls': /\.c_int4s: \[null,null\] -> null$/,
  'Debezium describes numeric differently in snapshot and stream':
    /^described.*Schema\.\w+\.c_numeric(_infinite)?: .*length":"0".* -> /,
  'the entries of a map have no order':
    /\.c_sparsevec: .*\[\[20,2\],\[1,1.5\],\[3,-1\]\]\} -> .*\[\[1,1.5\],\[20,2\],\[3,-1\]\]\}$/,
  'Debezium makes some unchanged TOAST values null':
    /\.toast#1 value\.after\.byteas?: null -> \[?"(no|__debezium_unavailable_value)"\]?$/,
  'Debezium counts logical messages under the address of a Java object':
    /^detailed\.transaction#\d+ value\.data_collections\.\d: .*MessageId@.*LOGICAL_DECODING_MESSAGE/,
  'Debezium invents an old key from columns that the old row lacks': /^narrow\.public\.orders#4[. ]/,
};

async function run(
  t: TestContext,
  implementation: 'debezium' | 'skarab',
  options: PostgresOptions = {},
): Promise<Observation | undefined> {
  const postgres = await startPostgres(t, options);
  await using broker = await startBroker({ config: { 'log.retention.ms': -1 } });
  const worker = postgres && (await startWorker(t, implementation, broker));
  if (postgres === undefined || worker === undefined) return undefined;
  const observation = { parts: [], topics: {} };
  for (const script of SCRIPTS) await observe(script, postgres, broker, worker, observation);
  await worker.stop('SIGKILL');
  return observation;
}

/** The table `limits` has five rows from the snapshot, and then the same five from the stream. */
function assertSnapshotEqualsStream(observation: Observation): void {
  for (const [topic, records] of recordsOf(observation).filter(([name]) => name.endsWith('.limits'))) {
    const rows = records.map((json) => /"value":(\{"schema.*),"source":/.exec(json)![1]!.replace(/"id":\d+/, ''));
    assert.equal(rows.length, 10);
    assert.deepEqual(rows.slice(5), rows.slice(0, 5), topic);
  }
}

test("topics, schemas and values equal Debezium's except for its faults, and are the same in snapshot and stream", async (t) => {
  const debezium = (await recordedFromJvm(t, [SCRIPTS, observe], () => run(t, 'debezium')))!;
  for (const version of isFullRun ? POSTGRES_VERSIONS : (['newest'] as const)) {
    const ours = await run(t, 'skarab', { version });
    if (ours === undefined) return;
    const lines = differences(debezium, ours);
    const unintended = lines.filter((line) => !Object.values(INTENDED).some((pattern) => pattern.test(line)));
    assert.deepEqual(unintended.slice(0, 30), [], `with PostgreSQL ${version}`);
    for (const [reason, pattern] of Object.entries(INTENDED))
      assert.ok(
        lines.some((line) => pattern.test(line)),
        `no longer true: ${reason}`,
      );
    assertSnapshotEqualsStream(ours);
  }
});
