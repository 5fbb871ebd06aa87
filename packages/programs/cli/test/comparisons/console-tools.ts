import { test } from 'node:test';
import { compareTool } from './compare-tool.ts';

const PRODUCE = 'kafka-console-producer --topic orders --timeout 0 --request-timeout-ms 20000';
const CONSUME = 'kafka-console-consumer --topic orders --partition 0';
const FORMATTERS = 'org.apache.kafka.tools.consumer.';
const SERIALIZATION = 'org.apache.kafka.common.serialization.';

const calls: readonly string[] = [
  'kafka-console-producer --help',
  'kafka-console-producer --version',
  'kafka-console-producer --bogus',
  'kafka-console-producer --sync',
  'kafka-console-producer --topic orders --bootstrap-server BROKERless',
  `${PRODUCE} --property a=b --reader-property a=b`,
  `${PRODUCE} --command-property a=b --producer-property a=b`,
  `${PRODUCE} < one\ntwo\n\nthree`,
  `${PRODUCE} --sync --reader-property parse.key=true --reader-property key.separator=: < a:1\nb:2:3\n:4`,
  `${PRODUCE} --property parse.key=true --property key.separator=: --property null.marker=NIL < NIL:1\nb:NIL`,
  `${PRODUCE} --reader-property parse.headers=true --reader-property headers.delimiter=| < h:1,i:2|five\nh:,|six`,
  `${PRODUCE} --compression-codec --reader-property parse.key=true --reader-property ignore.error=true < seven`,
  `${PRODUCE} --reader-property parse.key=true < eight`,
  `${PRODUCE} --reader-property null.marker=, < nine`,
  'kafka-console-consumer --help',
  'kafka-console-consumer --version',
  'kafka-console-consumer --bogus',
  'kafka-console-consumer --from-beginning',
  'kafka-console-consumer --topic orders --include orders',
  'kafka-console-consumer --topic orders --offset 3',
  'kafka-console-consumer --include orders --partition 3',
  `${CONSUME} --offset 3 --from-beginning`,
  `${CONSUME} --offset -3`,
  `${CONSUME} --group readers`,
  `${CONSUME} --property a=b --formatter-property a=b`,
  `${CONSUME} --formatter Nope`,
  `${CONSUME} --from-beginning --command-property auto.offset.reset=latest`,
  `${CONSUME} --from-beginning --max-messages 12`,
  `${CONSUME} --offset 2 --max-messages 0`,
  `${CONSUME} --offset 2 --max-messages 3 --property print.key=true --property print.offset=true`,
  `${CONSUME} --offset earliest --max-messages 12 --formatter-property print.partition=true --formatter-property print.headers=true --formatter-property print.key=true --formatter-property print.epoch=true --formatter-property print.delivery=true --formatter-property key.separator=| --formatter-property null.literal=-`,
  `${CONSUME} --offset earliest --max-messages 2 --formatter-property print.value=false --formatter-property print.offset=true`,
  `${CONSUME} --offset earliest --max-messages 1 --formatter ${FORMATTERS}NoOpMessageFormatter`,
  `${CONSUME} --offset 3 --max-messages 1 --value-deserializer ${SERIALIZATION}LongDeserializer --skip-message-on-error`,
  `kafka-console-consumer --topic numbers --partition 0 --offset 0 --max-messages 1 --value-deserializer ${SERIALIZATION}IntegerDeserializer --formatter-property print.timestamp=true`,
  `kafka-console-consumer --topic numbers --partition 0 --offset 1 --max-messages 2 --value-deserializer ${SERIALIZATION}DoubleDeserializer`,
  `${CONSUME} --offset latest --timeout-ms 100`,
  'kafka-console-consumer --topic orders --from-beginning --max-messages 3 --group readers',
  'kafka-console-consumer --topic orders --from-beginning --max-messages 2 --group readers',
  'kafka-console-consumer --include ord.* --from-beginning --max-messages 1',
  `kafka-console-consumer --topic __consumer_offsets --from-beginning --max-messages 2 --formatter ${FORMATTERS}OffsetsMessageFormatter --group offsets`,
];

/** The same for both clusters. Old records would be deleted. */
const timestamp = Date.now();

function doubles(...values: number[]): Buffer[] {
  return values.map((value) => {
    const bytes = Buffer.alloc(8);
    bytes.writeDoubleBE(value);
    return bytes;
  });
}

test('the console tools print what the JVM’s print', (t) =>
  compareTool(t, {
    calls,
    prepare: async (broker) => {
      await broker.createTopic({ topic: 'orders' });
      await broker.createTopic({ topic: 'numbers' });
      const values = [Buffer.from([0, 0, 1, 0]), ...doubles(12, 1.5e10)];
      await broker.produce(
        'numbers',
        values.map((value) => ({ value, timestamp })),
      );
    },
    essence: (text) =>
      text
        // Our consumer uses this protocol already.
        .replace(/^The consumer rebalance protocol .*\n?/m, '')
        // The JVM prints these as exceptions with stacks, which are not compared.
        .replace(/^(?:Error processing message, skipping|No key separator found|null\.marker and) .*\n?/m, '')
        .replace(/^org\.apache\.kafka\.common\.errors\.TimeoutException\n/m, '')
        .replace(/"(commitTimestamp|expireTimestamp)":\d+/g, '"$1":0')
        .trim(),
  }));
