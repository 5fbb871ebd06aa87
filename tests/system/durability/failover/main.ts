/**
 * Prints the failover times of one cluster as a line of JSON; progress goes to stderr. Started by
 * `npm run bench -- --scenario 'failover*'`.
 *
 * Usage: node tests/system/durability/failover/main.ts [--jvm-heap 1g] [--work DIR] [--property NAME=VALUE]...
 *   --jvm-heap  measure JVM Kafka with this heap size and the flags of its own start script
 *   --work      parent directory of the data directories
 *
 * Exits, and kills its nodes, when its standard input ends.
 */
import { parseArgs } from 'node:util';
import { requireKafkaJvm } from '../../../harness/kafka-jvm/jvm.ts';
import { skarab } from '../../../harness/raw-client/brokers.ts';
import { measureFailover } from './failover.ts';

const JVM_FLAGS =
  '-server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent';

const { values } = parseArgs({
  options: {
    'jvm-heap': { type: 'string' },
    work: { type: 'string' },
    property: { type: 'string', multiple: true, default: [] },
  },
});
const heap = values['jvm-heap'];
if (values.work !== undefined) process.env['TMPDIR'] = values.work;
if (heap !== undefined) {
  process.env['KAFKA_HEAP_OPTS'] = `-Xms${heap} -Xmx${heap}`;
  process.env['KAFKA_JVM_PERFORMANCE_OPTS'] = JVM_FLAGS;
}
process.stdin.on('end', () => process.exit(1)).resume();
process.once('SIGTERM', () => process.exit(1));
const distribution = heap === undefined ? skarab : await requireKafkaJvm();
if (distribution === undefined)
  throw new Error('JVM Kafka is not installed; install it with tests/harness/kafka-jvm/kafka-jvm');
const times = await measureFailover({
  distribution,
  properties: Object.fromEntries(
    values.property.map((text) => [text.slice(0, text.indexOf('=')), text.slice(text.indexOf('=') + 1)]),
  ),
  say: (line) => void process.stderr.write(`  ${line}\n`),
});
process.stdout.write(`${JSON.stringify(times)}\n`);
process.exit(0);
