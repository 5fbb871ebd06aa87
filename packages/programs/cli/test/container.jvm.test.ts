/** Compares the properties that `skarab container` derives from its environment with those of Kafka's Docker image. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseProperties } from '@skarab/config';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { propertiesOf } from '../src/container/image-environment.ts';

test('variables become the properties that KafkaDockerWrapper writes', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  const directory = mkdtempSync(join(tmpdir(), 'wrapper-'));
  t.after(() => rmSync(directory, { recursive: true }));
  for (const name of ['defaults', 'mounted', 'final']) {
    mkdirSync(join(directory, name));
    for (const file of ['server.properties', 'log4j2.yaml', 'tools-log4j2.yaml'])
      writeFileSync(join(directory, name, file), '');
  }

  const env = {
    KAFKA_NODE_ID: '1',
    KAFKA_PROCESS_ROLES: 'broker,controller',
    KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093',
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_LOG_DIRS: join(directory, 'data'),
    KAFKA_A_B__C___D____E_____F: 'x=y # \\u0041\\tb',
    KAFKA__X_: ' padded ',
    KAFKA_Many: 'one\nsecond.property=two',
    KAFKA_EMPTY: '',
    KAFKA_VERSION: '4.3.1',
    KAFKA_LOG4J_ROOT_LOGLEVEL: 'ERROR',
    NOT_KAFKA_FOO: 'z',
  };

  const [defaults, mounted, final] = ['defaults', 'mounted', 'final'].map((name) => join(directory, name)) as [
    string,
    string,
    string,
  ];
  const { code, stdout, stderr } = await jvm.runClass(
    'kafka.docker.KafkaDockerWrapper',
    ['setup', '-D', defaults, '-M', mounted, '-F', final],
    { env: { ...env, CLUSTER_ID: '5L6g3nShT-eMCtK--X86sw' } },
  );
  assert.equal(code, 0, stdout + stderr);

  const theirs = parseProperties(readFileSync(join(final, 'server.properties'), 'utf8'));
  const ours = propertiesOf(env);
  for (const name of ours.keys()) assert.equal(ours.get(name), theirs.get(name), name);
  // The scripts of the tests set variables of their own.
  assert.deepEqual(
    [...theirs.keys()].filter((name) => !ours.has(name)),
    [],
  );
});
