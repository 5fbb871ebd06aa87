/**
 * Turns the options of the console producer into properties of a producer.
 * Source: org.apache.kafka.tools.ConsoleProducer.
 */
import { mergedProperties } from '../client-options.ts';
import { renamedValues } from '../console-tools/renamed-options.ts';
import { type ConsoleProducerContext, PRODUCER_CONFIG, PRODUCER_PROPERTY } from './console-producer-options.ts';

/**
 * Each entry holds an option, the producer property that it overrides, and a default. The default applies if neither
 * the option nor the property is set.
 */
const SETTINGS = [
  ['timeout', 'linger.ms', undefined],
  ['request-required-acks', 'acks', '-1'],
  ['request-timeout-ms', 'request.timeout.ms', '1500'],
  ['message-send-max-retries', 'retries', '3'],
  ['retry-backoff-ms', 'retry.backoff.ms', '100'],
  ['max-memory-bytes', 'buffer.memory', undefined],
  ['batch-size', 'batch.size', undefined],
  ['max-partition-memory-bytes', 'batch.size', undefined],
  ['metadata-expiry-ms', 'metadata.max.age.ms', undefined],
  ['max-block-ms', 'max.block.ms', undefined],
] as const;

/**
 * @throws UsageError if a number is invalid.
 * @throws StateError if a file cannot be read.
 */
export function producerProperties(args: ConsoleProducerContext['args']): Map<string, string> {
  const properties = mergedProperties(renamedValues(args, PRODUCER_CONFIG)[0], renamedValues(args, PRODUCER_PROPERTY));
  properties.set('bootstrap.servers', args.value('bootstrap-server')!);
  const codec = args.has('compression-codec') ? args.value('compression-codec') || 'gzip' : 'none';
  properties.set('compression.type', codec);
  if (!properties.has('client.id')) properties.set('client.id', 'console-producer');
  for (const [option, property, fallback] of SETTINGS) {
    const value = option === 'request-required-acks' ? args.value(option) : args.long(option)?.toString();
    if (value !== undefined) properties.set(property, value);
    else if (fallback !== undefined && !properties.has(property)) properties.set(property, fallback);
  }
  return properties;
}
