/**
 * Our tools with JVM Kafka: they change it, and then print about it what its own tools print. The other comparisons use
 * Skarab.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runProgram } from '@skarab/command-line/testing';
import { KAFKA_TOOLS } from '@skarab/kafka-tools';
import { toolScript } from '@skarab/kafka-tools/kafka-tool';
import { requireKafkaJvm, startBrokerProcess } from '../../../../../tests/harness/kafka-jvm/jvm.ts';
import { compareCall } from './compare-tool.ts';
import { jvmTools } from './jvm-tools.ts';

const CHANGES = [
  'kafka-topics --create --topic orders --config retention.ms=9000000',
  'kafka-configs --alter --user alice --add-config producer_byte_rate=1000',
  'kafka-configs --alter --user bob --add-config SCRAM-SHA-256=[password=a]',
  'kafka-client-metrics --alter --name java --interval 1000',
  'kafka-console-producer --topic orders --sync',
  'kafka-consumer-groups --reset-offsets --group readers --topic orders --to-offset 1 --execute',
  // A broker applies changes in order, so it knows all others once it lists this one.
  'kafka-acls --add --allow-principal User:alice --operation Read --group readers',
];

const CALLS = [
  'kafka-topics --list',
  'kafka-topics --describe --topic orders',
  'kafka-topics --create --topic orders',
  'kafka-configs --describe --topic orders',
  'kafka-configs --describe --user alice',
  'kafka-configs --describe --user bob',
  'kafka-client-metrics --list',
  'kafka-acls --list',
  'kafka-get-offsets --topic orders',
  'kafka-console-consumer --topic orders --partition 0 --offset earliest --max-messages 2',
  'kafka-consumer-groups --describe --group readers',
  'kafka-groups --list',
  'kafka-share-groups --list',
  'kafka-streams-groups --list',
  'kafka-log-dirs --describe --topic-list orders',
  'kafka-leader-election --election-type preferred --topic orders --partition 0',
  'kafka-reassign-partitions --list',
  'kafka-cluster list-endpoints',
  'kafka-features --bootstrap-server BROKER describe',
  'kafka-transactions --bootstrap-server BROKER list',
];

const properties = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};

test('our tools work with JVM Kafka like its own', async (t) => {
  const [jvm, tools] = [await requireKafkaJvm(t), await jvmTools(t)];
  if (jvm === undefined || tools === undefined) return;
  const broker = await startBrokerProcess(jvm, { properties });
  t.after(() => broker.kill());
  const run = async (call: string): Promise<string> => {
    const [name = '', ...args] = `${call} --bootstrap-server ${broker.bootstrapServers}`.split(' ');
    const { code, stdout, stderr } = await runProgram(toolScript(await KAFKA_TOOLS[name]!()), args, {
      input: ['a', 'b'],
    });
    assert.equal(code, 0, `${call}: ${stdout}${stderr}`);
    return stdout;
  };
  for (const change of CHANGES) await run(change);
  while (!(await run('kafka-acls --list')).includes('alice')) t.signal.throwIfAborted();

  const address = { BROKER: broker.bootstrapServers, CONTROLLER: '' };
  // The epoch of features is the offset of the metadata log, which grows twice a second.
  const essence = (text: string): string => text.replace(/Epoch: \d+/g, 'Epoch: N');
  for (const call of CALLS) await compareCall(t, tools, call, [address, address], { essence });
});
