/**
 * `npm run bench -- --tiered`: runs each case on Skarab and on JVM Kafka with Aiven's plugin, and prints a table for
 * each.
 *
 * The store has 50 ms of delay and 80 MB/s for each request. It runs in this process, and needs 5 GiB of memory. The
 * program takes the options `--scenario`, `--systems`, `--rounds` and `--quick` of the benchmark, and needs
 * `npm run test:install`.
 */
import assert from 'node:assert/strict';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  aivenProperties,
  describeResults,
  JvmInstallation,
  LineProcess,
  parseOptions,
  type Results,
  renderComparison,
  selectByName,
} from '@skarab/bench';
import { Progress } from '@skarab/command-line';
import { exitOnSignals } from '../../../harness/cluster/exit-on-signals.ts';
import { requireKafkaJvm } from '../../../harness/kafka-jvm/jvm.ts';
import { skarab } from '../../harness.ts';
import { brokerCases, ON_EVENT_LOOP } from './broker-cases.ts';
import { startsWith } from './many-segments.ts';
import { MIB, Stage, type System } from './stage.ts';

/** For each kind of load. Both brokers and the Java clients compile their code for about that long. */
const WARM_UP_MS = 20_000;
const startCase = { name: 'start', about: 'Skarab starts with a million remote segments in 100 partitions' };

exitOnSignals();
// These are the flags of Kafka's own script.
Object.assign(process.env, { KAFKA_HEAP_OPTS: '-Xms1G -Xmx1G', KAFKA_JVM_PERFORMANCE_OPTS: '' });
const { scenarios, systems, isQuick, runSize } = parseOptions(['--tiered', ...process.argv.slice(2)], new Date());
const selected = selectByName([...brokerCases, startCase], scenarios ?? ['*']);
const cases = brokerCases.filter((one) => selected.includes(one));
const progress = new Progress(process.stderr);
const demand = { skip: (reason?: string) => assert.fail(reason) };
const ours: System = { distribution: skarab, propertiesOf: async (store) => store.brokerProperties };

await using cleanUp = new AsyncDisposableStack();
const directory = cleanUp.use(await mkdtempDisposable(join(tmpdir(), 'skarab-bench-'))).path;
const installation = await JvmInstallation.open();
const driver = await LineProcess.start('the Java driver', await installation.driver());
cleanUp.defer(() => driver.close());

async function theirs(): Promise<System> {
  const distribution = (await requireKafkaJvm(demand))!;
  return { distribution, propertiesOf: (store) => aivenProperties(installation, store.bucketUrl, directory) };
}

const results = new Map(cases.map((one) => [one, new Map<string, Results[]>()]));
for (const system of cases.length === 0 ? [] : systems.filter((name) => name === 'skarab' || name === 'jvm')) {
  await using stage = await Stage.start(system === 'jvm' ? await theirs() : ours, driver);
  for (const one of cases) {
    progress.print(`${one.name} ${system}: ${one.about}`);
    const runs = await one.run(stage, {
      rounds: runSize.rounds,
      segmentBytes: (isQuick ? 64 : 256) * MIB,
      seconds: isQuick ? 1 : 5,
      warmUpMs: isQuick ? 0 : WARM_UP_MS,
    });
    for (const run of runs) progress.print(`${one.name} ${system}: ${describeResults(run)}`);
    results.get(one)!.set(system, runs);
  }
}
for (const [{ name, about }, runs] of results) {
  const common = [...runs].map(
    ([system, all]) => [system, all.map(({ [ON_EVENT_LOOP]: _, ...rest }) => rest)] as const,
  );
  console.log(renderComparison(`${name}: ${about}`, new Map(common)));
  const own = (runs.get('skarab') ?? []).flatMap(({ [ON_EVENT_LOOP]: ms }) =>
    ms === undefined ? [] : { [ON_EVENT_LOOP]: ms },
  );
  if (own.length > 0) console.log(renderComparison(`${name}: the event loop`, new Map([['skarab', own]])));
}

if (selected.includes(startCase) && systems.includes('skarab')) {
  const title = `${startCase.name}: ${startCase.about}`;
  progress.print(title);
  await using stage = await Stage.start(ours, driver);
  console.log(renderComparison(title, await startsWith(stage, 1_000_000, runSize.lifecycleRounds)));
}
