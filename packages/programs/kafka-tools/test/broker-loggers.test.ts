import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runProgram } from '@skarab/command-line/testing';
import { startBroker } from '@skarab/testing';
import { toolScript } from '../../kafka-tools/src/kafka-tool.ts';
import { KAFKA_TOOLS } from '../../kafka-tools/src/tools.ts';

test('kafka-configs.sh sets levels by the names of Kafka’s loggers', async () => {
  await using broker = await startBroker();
  const configs = toolScript(await KAFKA_TOOLS['kafka-configs']!());
  const run = (line: string) =>
    runProgram(configs, `--bootstrap-server ${broker.bootstrapServers} --broker-logger 1 ${line}`.split(' '));
  const { code, stderr } = await run('--alter --add-config kafka=DEBUG,org.apache.kafka.raft=WARN');
  assert.equal(code, 0, stderr);
  const { stdout } = await run('--describe');
  assert.match(stdout, /^ +network=DEBUG /m);
  assert.match(stdout, /^ +raft=WARN /m);
});
