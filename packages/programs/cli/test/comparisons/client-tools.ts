/** Tools that write and read records, apart from the console tools for topics. */
import { test } from 'node:test';
import { compareTool } from './compare-tool.ts';

const SHARE = 'kafka-console-share-consumer --topic orders --group sharers';
const SHARE_PERF = 'kafka-share-consumer-perf-test --topic orders --group perf';
const LATENCY = 'kafka-e2e-latency --topic orders --num-records 5 --record-size 10';
const VERIFIED = 'kafka-verifiable-consumer --topic orders --group-id verified';
const VERIFIED_SHARE = 'kafka-verifiable-share-consumer --topic orders --group-id verified-share';
const RESET = 'kafka-streams-application-reset --application-id app';
const fromStart = (group: string): string =>
  `kafka-configs --alter --entity-type groups --entity-name ${group} --add-config share.auto.offset.reset=earliest`;

const calls: readonly string[] = [
  'kafka-console-share-consumer --help',
  'kafka-console-share-consumer --version',
  'kafka-console-share-consumer --bogus',
  'kafka-console-share-consumer --group a',
  `${SHARE} --reject --release`,
  `${SHARE} --consumer-config a --command-config b`,
  `${SHARE} --property a=b --formatter-property a=b`,
  `${SHARE} --command-property group.id=others`,
  fromStart('sharers'),
  `${SHARE} --max-messages 2 --release --formatter-property print.delivery=true --property print.offset=true`,
  `${SHARE} --max-messages 2 --consumer-property client.id=x --formatter-property print.delivery=true`,
  `${SHARE} --max-messages 1 --reject --formatter-property print.key=true --formatter-property print.partition=true`,
  `${SHARE} --max-messages 3`,
  `${SHARE} --timeout-ms 500`,
  'kafka-share-consumer-perf-test --help',
  'kafka-share-consumer-perf-test --num-records 5',
  `${SHARE_PERF}`,
  `${SHARE_PERF} --num-records 5 --messages 5`,
  fromStart('perf'),
  `${SHARE_PERF} --messages 6 --show-consumer-stats --date-format yyyy`,
  `${SHARE_PERF} --num-records 5 --hide-header --timeout 1000 --threads 2`,
  'kafka-e2e-latency BROKER orders 5',
  'kafka-e2e-latency --topic orders',
  `${LATENCY} --producer-acks 0`,
  `${LATENCY} --producer-acks 1 --record-key-size -5`,
  `${LATENCY} --producer-acks all --num-headers 2 --record-header-size -1 --record-header-key-size 4`,
  'kafka-e2e-latency BROKER fresh 5 1 10',
  'kafka-verifiable-producer --max-messages 1',
  'kafka-verifiable-producer --topic orders --acks 5',
  'kafka-verifiable-consumer --topic orders',
  `${VERIFIED} --max-messages x`,
  `${VERIFIED} --consumer.config a --command-config b`,
  `${VERIFIED} --max-messages 3 --verbose`,
  `${VERIFIED} --max-messages 1 --group-protocol consumer --enable-autocommit --reset-policy latest`,
  `${VERIFIED_SHARE}  --max-messages 6 --verbose --offset-reset-strategy earliest`,
  `${VERIFIED_SHARE} --ack-pattern reject`,
  `${VERIFIED_SHARE} --ack-pattern renew --acknowledgement-mode sync`,
  `${VERIFIED_SHARE}-2 --max-messages 6 --offset-reset-strategy earliest --acknowledgement-mode sync --ack-pattern accept,REJECT,reject`,
  `${VERIFIED_SHARE}-3 --max-messages 12 --offset-reset-strategy earliest --acknowledgement-mode sync --ack-pattern renew,renew,accept`,
  'kafka-replica-verification --version',
  'kafka-replica-verification --fetch-size 5 --version',
  'kafka-streams-application-reset --dry-run',
  `${RESET} --to-earliest --to-latest`,
  RESET,
  `${RESET} --input-topics orders,nope --intermediate-topics others,nope --dry-run`,
  `${RESET} --input-topics orders --shift-by -2`,
  `${RESET} --input-topics orders --shift-by -100 --internal-topics app-a-changelog --dry-run`,
  `${RESET} --input-topics orders --to-offset 3 --internal-topics orders`,
  `${RESET} --input-topics orders --to-datetime 2100-01-01T00:00:00.000 --dry-run`,
  `${RESET} --input-topics orders --by-duration P1D --dry-run`,
  `${RESET} --input-topics orders --from-file package.json`,
  `${RESET} --input-topics orders --config-file /dev/null`,
  'kafka-consumer-groups --describe --group app',
  'kafka-topics --list',
];

/**
 * Replaces the events of verifiable clients by their types and the number of records: a client may report records in
 * several events.
 */
function summary(text: string): string {
  const counts = new Map<string, number>();
  const lines = text.split('\n').filter((line) => {
    if (!line.startsWith('{"timestamp"')) return true;
    const { name, count = 1, partitions, ackTypeCounts = {} } = JSON.parse(line);
    // A slow coordinator first gives a new member an empty assignment.
    if (name === 'partitions_assigned' && partitions.length === 0) return false;
    counts.set(name, (counts.get(name) ?? 0) + count);
    for (const type of Object.keys(ackTypeCounts).sort())
      counts.set(type, (counts.get(type) ?? 0) + ackTypeCounts[type]);
    return false;
  });
  // Kafka's consumer also prints this one when nothing has requested the end.
  counts.delete('shutdown_requested');
  return [...lines, ...[...counts].map(([name, count]) => `${name} ${count}`)].join('\n');
}

test('tools that write and read records print what the JVM’s print', (t) =>
  compareTool(t, {
    calls,
    prepare: async (broker) => {
      for (const topic of ['orders', 'others', 'app-a-changelog', 'app-b-repartition', 'app-c'])
        await broker.createTopic({ topic, partitions: 1 });
      await broker.produce(
        'orders',
        Array.from({ length: 6 }, (_, i) => ({ key: `k${i}`, value: `v${i}` })),
      );
    },
    essence: (text) =>
      summary(text)
        // Times and rates, but not numbers of records.
        .replace(/\d{4}-\d\d-\d\d [\d:]{12}/g, 'TIME')
        .replace(/\d+\.\d{4}, \d+\.\d{4}, (\d+), \d+$/gm, 'N, N, $1, N')
        .replace(/^(\d+)\t[\d.]+$/gm, '$1 N')
        .replace(/^Avg latency: .*\n.*$/m, 'latencies')
        .replace(/^usage: [\s\S]*?(?=^(?:kafka-)?verifiable-[\w-]+: error)/m, '')
        .replace(/^kafka-(?=verifiable)/m, '')
        // Kafka's tool wraps this name, and ours is taken for an ID.
        .replace(/--acknowledgement-\s+mode/, 'ID')
        .replace(/^org\.apache\.kafka\.common\.errors\.TimeoutException\n/m, '')
        .replace(/^ERROR: (?:[\w.]+(?:Exception|Error): )/m, 'ERROR: ')
        .replace(/\[(app-[^\]]*)\]/g, (_, names) => `[${names.split(', ').sort()}]`)
        .replace(/\s+/g, ' ')
        .trim(),
  }));
