/**
 * `npm run bench -- --streams`: runs each case with our library and with Java's, exactly once and on one Skarab broker,
 * and prints a table for each.
 *
 * It takes the options `--scenario`, `--systems`, `--rounds` and `--quick` of the benchmark, and needs JVM Kafka.
 */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { join } from 'node:path';
import { describeResults, parseOptions, type Results, renderComparison, selectByName } from '@skarab/bench';
import { Kafka } from '@skarab/client';
import { Progress } from '@skarab/command-line';
import { requireKafkaJvm, startBrokerProcess } from '../../../harness/kafka-jvm/jvm.ts';
import {
  bundleMember,
  QUICK_GROUPS,
  startJavaMember,
  startOurMember,
} from '../../../harness/streams/member-process.ts';
import { skarab } from '../../harness.ts';
import { liveCases } from './live-cases.ts';
import type { Stage } from './stage.ts';
import { throughputCases } from './throughput-cases.ts';

const options = parseOptions(process.argv.slice(2), new Date());
const systems = options.systems.filter((name) => name === 'skarab' || name === 'jvm');
const progress = new Progress(process.stderr);
const jvm = (await requireKafkaJvm({ skip: (reason?: string) => assert.fail(reason) }))!;
const program = await bundleMember();

await using cleanUp = new AsyncDisposableStack();
const directory = cleanUp.use(mkdtempDisposableSync(join(options.workDirectory, 'skarab-streams-'))).path;
const broker = await startBrokerProcess(skarab, {
  properties: { ...QUICK_GROUPS, 'log.segment.delete.delay.ms': '0' },
});
cleanUp.defer(() => broker.kill());
const { bootstrapServers } = broker;
const kafka = new Kafka({ bootstrapServers });
const stage: Stage = {
  kafka,
  admin: cleanUp.use(kafka.admin()),
  bootstrapServers,
  directory,
  isQuick: options.isQuick,
  rounds: options.runSize.rounds,
  startMember: (system) => (system === 'jvm' ? startJavaMember(jvm) : startOurMember(program)),
};

for (const selected of selectByName([...throughputCases, ...liveCases], options.scenarios ?? ['*'])) {
  const title = `${selected.name}: ${selected.about}`;
  const runs = new Map<string, Results[]>();
  progress.print(title);
  await selected.prepare?.(stage);
  for (const system of systems) {
    runs.set(system, await selected.run(stage, system));
    for (const results of runs.get(system)!) progress.print(`${selected.name} ${system}: ${describeResults(results)}`);
  }
  console.log(renderComparison(title, runs));
}
