import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { compareTool } from './compare-tool.ts';

const calls = (directory: string): readonly string[] => [
  '',
  '--help',
  '--version',
  '--bogus',
  '--describe',
  '--describe --alter --topic orders',
  '--describe --topic orders --add-config a=b',
  '--describe --entity-type nope',
  '--describe --entity-type topics --entity-type topics',
  '--describe --entity-type topics --entity-type users',
  '--describe --topic orders --entity-type topics',
  '--describe --entity-type topics --entity-default',
  '--describe --entity-type broker-loggers',
  '--describe --broker x',
  '--alter --topic orders',
  '--alter --entity-type topics --add-config a=b',
  '--alter --entity-type users --add-config a=b',
  '--alter --topic orders --add-config a=b --add-config-file f',
  '--alter --topic orders --add-config retention.ms',
  '--alter --topic orders --add-config a!=b',
  '--alter --topic orders --add-config no.such=b',
  '--alter --topic nope --add-config retention.ms=7',
  '--alter --topic orders --add-config retention.ms=x',
  '--alter --topic orders --add-config cleanup.policy=[compact,delete],retention.ms=7',
  `--alter --entity-type topics --entity-name orders --add-config-file ${directory}/topic.properties`,
  '--describe --topic orders',
  '--describe --topic orders --all',
  '--describe --entity-type topics --entity-name orders --bootstrap-controller CONTROLLER --all',
  '--describe --entity-type topics --entity-name orders --bootstrap-controller CONTROLLER',
  '--describe --entity-type topics',
  '--describe --topic nope',
  '--alter --topic orders --delete-config retention.ms,cleanup.policy',
  '--describe --topic orders',
  '--alter --broker 1 --add-config log.cleaner.threads=2',
  '--alter --broker-defaults --add-config log.cleaner.threads=3',
  '--describe --broker 1',
  '--describe --broker-defaults',
  '--describe --entity-type brokers',
  '--describe --entity-type brokers --entity-default --all',
  '--describe --broker 9',
  '--alter --broker 1 --add-config broker.id=2',
  '--alter --broker 1 --delete-config log.cleaner.threads --bootstrap-controller CONTROLLER',
  '--describe --broker-logger 1',
  '--alter --broker-logger 1 --add-config kafka.server=DEBUG',
  '--alter --broker-logger 1 --add-config no.such.logger=DEBUG',
  '--describe --broker-logger 9',
  '--alter --client-metrics all --add-config metrics=org.apache.kafka,interval.ms=1000',
  '--describe --client-metrics all',
  '--describe --client-metrics nope',
  '--describe --entity-type client-metrics',
  '--alter --group billing --add-config consumer.session.timeout.ms=50000',
  '--describe --group billing',
  '--describe --group nope',
  '--describe --entity-type groups',
  '--alter --user alice --add-config no.such=1',
  '--alter --client app --add-config SCRAM-SHA-256=[password=a]',
  '--alter --user alice --add-config producer_byte_rate=1048576,consumer_byte_rate=10.5',
  '--alter --user alice --add-config producer_byte_rate=x',
  '--alter --user alice --delete-config request_percentage',
  '--alter --entity-type users --entity-name alice --entity-type clients --entity-default --add-config producer_byte_rate=20000000',
  '--alter --user-defaults --add-config producer_byte_rate=100',
  '--alter --client app --add-config request_percentage=50',
  '--alter --user alice --add-config SCRAM-SHA-256=[iterations=5000,password=a],SCRAM-SHA-512=[password=b]',
  '--alter --user alice --add-config SCRAM-SHA-256=[iterations=5,password=a]',
  '--alter --user alice --add-config SCRAM-SHA-256=x',
  '--alter --user alice --add-config SCRAM-SHA-256=[password=a],producer_byte_rate=1',
  '--alter --user-defaults --add-config SCRAM-SHA-256=[password=a]',
  '--describe --user alice',
  '--describe --user nope',
  '--describe --user alice --client-defaults',
  '--describe --entity-type users --entity-type clients',
  '--describe --entity-type users',
  '--describe --entity-type clients',
  '--describe --user-defaults',
  '--alter --user alice --delete-config SCRAM-SHA-512',
  '--alter --user alice --delete-config SCRAM-SHA-512',
  '--alter --user alice --delete-config producer_byte_rate',
  '--describe --user alice',
  '--alter --ip 127.0.0.1 --add-config connection_creation_rate=10',
  '--alter --ip 127.0.0.1 --add-config producer_byte_rate=10',
  '--alter --ip-defaults --add-config connection_creation_rate=20',
  '--describe --entity-type ips',
];

test('kafka-configs.sh prints what the JVM’s prints', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'configs-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'topic.properties'), 'segment.bytes=1048576\n');
  return compareTool(t, {
    script: 'kafka-configs',
    calls: calls(directory),
    options: { topics: ['orders', 'logs'] },
    essence: (text) =>
      text
        .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
        .replace(/(?<=Unexpected config names: ).*/g, (names) => names.replace(/\w+\(([^)]*)\)/g, '$1'))
        // The JVM's tool lists entities and quotas in the order of a hash map.
        .replace(/(?<=^Quota configs .* are ).*/gm, (quotas) => quotas.split(', ').sort().join(', '))
        .split(/\n(?! )/)
        .sort()
        .join('\n'),
  });
});
