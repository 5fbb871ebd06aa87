/** Writes the lines of standard input to a topic. Source: org.apache.kafka.tools.ConsoleProducer. */
import { KafkaError, messageOf, StateError } from '@skarab/base';
import { Kafka, type ProducerRecord } from '@skarab/client';
import { toNewMessage, toRecord } from '@skarab/testing/new-message';
import { mergedProperties } from '../client-options.ts';
import { renamedValues } from '../console-tools/renamed-options.ts';
import { StopRequest } from '../stop-request.ts';
import { type ConsoleProducerContext, READER_PROPERTY, RECORDS_LOST } from './console-producer-options.ts';
import { LineReader } from './line-reader.ts';
import { producerProperties } from './producer-properties.ts';

type Value = string | Uint8Array;
type LineParser = (line: string) => Omit<ProducerRecord<Value, Value>, 'topic'>;

const READER_CLASS = 'org.apache.kafka.tools.LineMessageReader';

export async function produce(context: ConsoleProducerContext): Promise<number> {
  const { args, stderr, readLines, endRequested } = context;
  const topic = args.value('topic')!;
  const parse = lineParser(args);
  let lost = 0;

  const producer = Kafka.fromProperties(producerProperties(args)).producer({
    onError: ({ count, error }) => {
      lost += count;
      stderr.write(
        `Error when sending ${count} ${count === 1 ? 'message' : 'messages'} to topic ${topic}: ${error.message}\n`,
      );
    },
  });
  const stop = new StopRequest(endRequested);

  const writeAll = async (): Promise<number> => {
    for await (const line of readLines()) {
      const record = { ...parse(line), topic };
      if (args.has('sync')) await producer.send(record);
      else if (!producer.write(record)) await producer.drained();
    }
    return 0;
  };

  let code: number;
  try {
    code = await Promise.race([writeAll(), endRequested.then(() => stop.exitCode)]);
  } finally {
    await producer.close();
  }

  if (lost === 0) return code;
  throw new KafkaError(RECORDS_LOST, `${lost} ${lost === 1 ? 'record was' : 'records were'} not written`);
}

/** @throws StateError for an unknown class or invalid properties. */
function lineParser(args: ConsoleProducerContext['args']): LineParser {
  if (args.has('json')) return jsonParser();
  const name = args.value('line-reader') ?? READER_CLASS;
  if (name !== READER_CLASS) throw new StateError(`unknown reader ${name}; use ${READER_CLASS}`);
  const properties = mergedProperties(args.value('reader-config'), renamedValues(args, READER_PROPERTY));
  const reader = new LineReader(properties);
  return (line) => reader.read(line);
}

function jsonParser(): LineParser {
  let lineNumber = 0;

  return (line) => {
    lineNumber++;
    try {
      // Ignore the extra fields that `skarab consume --json` and `share-consume --json` print, so that their output can
      // be piped in.
      const { topic: _topic, offset: _offset, deliveryCount: _deliveryCount, ...fields } = JSON.parse(line);
      const message = toNewMessage(fields);
      const { key, value, headers, timestamp } = toRecord(message, Date.now());
      return {
        key,
        value,
        partition: message.partition,
        timestamp: Number(timestamp),
        headers: headers?.map((header) => [header.key, header.value] as const) ?? [],
      };
    } catch (error) {
      throw new StateError(`line ${lineNumber}: ${messageOf(error)}`);
    }
  };
}
