/**
 * Prints the chosen fields of a record, separated by tabs.
 * Source: org.apache.kafka.tools.consumer.DefaultMessageFormatter.
 */
import { isTrue } from '../client-options.ts';
import { deserializer } from './deserializers.ts';
import type { MessageFormatter, RecordSink } from './message-formatter.ts';

export function defaultFormatter(properties: ReadonlyMap<string, string>): MessageFormatter {
  const prints = (field: string): boolean => isTrue(properties.get(`print.${field}`));
  const separator = properties.get('key.separator') ?? '\t';
  const lineEnd = properties.get('line.separator') ?? '\n';
  const headersSeparator = properties.get('headers.separator') ?? ',';
  const nullLiteral = Buffer.from(properties.get('null.literal') ?? 'null');
  const [keyText, valueText, headerText] = ['key', 'value', 'headers'].map((field) => {
    const convert = deserializer(properties.get(`${field}.deserializer`));
    return (bytes: Buffer | null) => convert(bytes ?? nullLiteral);
  });

  const fields: MessageFormatter[] = [];
  if (prints('timestamp'))
    fields.push(({ timestamp, timestampType }, output) =>
      output.write(timestamp < 0 ? 'NO_TIMESTAMP' : `${timestampType}:${timestamp}`),
    );

  if (prints('partition')) fields.push(({ partition }, output) => output.write(`Partition:${partition}`));
  if (prints('offset')) fields.push(({ offset }, output) => output.write(`Offset:${offset}`));
  if (prints('delivery'))
    fields.push(({ deliveryCount }, output) => output.write(`Delivery:${deliveryCount ?? 'NOT_PRESENT'}`));

  // Kafka's console consumers don't pass the leader epoch to their formatters, so it is never present.
  if (prints('epoch')) fields.push((_, output) => output.write('Epoch:NOT_PRESENT'));
  if (prints('headers'))
    fields.push(({ headers }, output) => {
      if (headers.length === 0) output.write('NO_HEADERS');
      for (const [i, { key, value }] of headers.entries()) {
        output.write(`${i === 0 ? '' : headersSeparator}${key}:`);
        output.write(headerText!(value));
      }
    });

  if (prints('key')) fields.push(({ keyBytes }, output) => output.write(keyText!(keyBytes)));
  if (!properties.has('print.value') || prints('value'))
    fields.push(({ valueBytes }, output) => output.write(valueText!(valueBytes)));

  return (record, output: RecordSink) => {
    for (const [i, write] of fields.entries()) {
      write(record, output);
      output.write(i === fields.length - 1 ? lineEnd : separator);
    }
  };
}
