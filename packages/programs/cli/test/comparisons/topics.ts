import { test } from 'node:test';
import { compareTool } from './compare-tool.ts';

const calls: readonly string[] = [
  '--help',
  '--version',
  '--list',
  '--list --bogus',
  '--list extra',
  '-list -x',
  '--list --describe',
  '--list --topic',
  '--list --partitions 1',
  '--list --under-min-isr-partitions',
  '--create',
  '--create --topic a --partitions x',
  '--create --topic a --partitions 99999999999',
  '--create --topic a --partitions 0',
  '--create --topic a --replication-factor 0',
  '--create --topic a --replication-factor 3',
  '--create --topic a --replication-factor 3 --replica-assignment 1:1',
  '--create --topic a --replica-assignment 1:1',
  '--create --topic a --replica-assignment 1,1:2',
  '--create --topic a --replica-assignment 1,x',
  '--create --topic a --config retention.ms',
  '--create --topic a --config retention.ms=x',
  '--create --topic a --config no.such=1',
  '--create --topic a! --partitions 1',
  '--create --topic=a.b_c --partitions=2 --config retention.ms=5',
  '--create --topic a.b_c',
  '--create --topic a.b_c --if-not-exists',
  '--create --topic orders --replica-assignment 1,1,1',
  '--create --topic one',
  '--create --topic two --topic three',
  '--list',
  '--list --exclude-internal',
  '--list --topic o.*',
  '--list --topic (',
  '--describe --topic a.b_c',
  '-describe -topic orders',
  '--describe --topic nope',
  '--describe --topic nope --if-exists',
  '--describe --if-exists',
  '--describe --topic orders --partition-size-limit-per-response 1',
  '--describe --topic-id abc',
  '--describe --topic-id AAAAAAAAAAAAAAAAAAAAAQ',
  '--describe --topic-id AAAAAAAAAAAAAAAAAAAAAQ --if-exists',
  '--describe --topic orders --topics-with-overrides',
  '--describe --under-replicated-partitions',
  '--describe --topic orders --at-min-isr-partitions',
  '--describe --unavailable-partitions --under-min-isr-partitions',
  '--describe --under-replicated-partitions --topics-with-overrides',
  '--alter --topic one',
  '--alter --topic one --partitions 1',
  '--alter --topic one --partitions 3 --replica-assignment 1,1',
  '--alter --topic one --partitions 3 --replica-assignment 1,1,1',
  '--alter --topic one --partitions 4 --config a=b',
  '--alter --topic orders,one --partitions 5',
  '--alter --topic nope --partitions 5',
  '--alter --topic nope --partitions 5 --if-exists',
  '--describe --topic one',
  '--delete',
  '--delete --topic x*',
  '--delete --topic x* --if-exists',
  '--delete --topic o.*',
  '--list --delete-config a',
];

test('kafka-topics.sh prints what the JVM’s prints', (t) =>
  compareTool(t, {
    script: 'kafka-topics',
    calls,
    // The JVM's tool lists options, topics and their configurations in the order of a hash map.
    essence: (text) =>
      text
        .replace(/(?<=Option combination ")[^"]*/, '…')
        .replace(/(?<=Configs: ).+/g, (configs) => configs.split(',').sort().join(','))
        .split(/\n(?=Topic: )/)
        .sort()
        .join('\n'),
  }));
