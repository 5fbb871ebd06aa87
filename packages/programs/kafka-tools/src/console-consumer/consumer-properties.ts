/**
 * Turns the options of the console consumer into properties of a consumer.
 * Source: org.apache.kafka.tools.consumer.ConsoleConsumerOptions.
 */
import { UsageError } from '@skarab/command-line';
import { mergedProperties } from '../client-options.ts';
import { selectedGroup } from '../console-tools/group-id.ts';
import { renamedValues } from '../console-tools/renamed-options.ts';
import { CONSUMER_CONFIG, CONSUMER_PROPERTY, type ConsoleConsumerContext } from './console-consumer-options.ts';

const MAX_GENERATED_GROUP = 100_000;

/**
 * @throws UsageError if options contradict each other.
 * @throws StateError if a file cannot be read.
 */
export function consumerProperties(args: ConsoleConsumerContext['args']): Map<string, string> {
  const [file] = renamedValues(args, CONSUMER_CONFIG);
  const pairs = renamedValues(args, CONSUMER_PROPERTY);
  const properties = mergedProperties(file, pairs);
  const group = selectedGroup({ group: args.value('group'), file, pairs, fileOption: 'consumer.config' });
  if (args.has('partition')) {
    if (group !== undefined) throw new UsageError('Options group and partition cannot be specified together.');
  } else properties.set('group.id', group ?? `console-consumer-${Math.floor(Math.random() * MAX_GENERATED_GROUP)}`);
  // Turn off automatic commits for a generated group, because its offsets would never be used again.
  if (group === undefined && !properties.has('enable.auto.commit')) properties.set('enable.auto.commit', 'false');
  properties.set('auto.offset.reset', offsetReset(args, properties.get('auto.offset.reset')));
  properties.set('bootstrap.servers', args.value('bootstrap-server')!);
  if (!properties.has('client.id')) properties.set('client.id', 'console-consumer');
  const isolation = args.value('isolation-level');
  if (isolation !== undefined) properties.set('isolation.level', isolation);
  return properties;
}

function offsetReset(args: ConsoleConsumerContext['args'], given: string | undefined): string {
  const isFromBeginning = args.has('from-beginning');
  if (isFromBeginning && given !== undefined && given !== 'earliest')
    throw new UsageError(
      `Can't simultaneously specify --from-beginning and 'auto.offset.reset=${given}', please remove one option`,
    );
  // With --partition and no numeric --offset, `auto.offset.reset` decides where the consumer starts.
  const offset = args.value('offset')?.toLowerCase();
  if (args.has('partition') && !/^\+?\d/.test(offset ?? '')) return isFromBeginning ? 'earliest' : (offset ?? 'latest');
  return given ?? (isFromBeginning ? 'earliest' : 'latest');
}
