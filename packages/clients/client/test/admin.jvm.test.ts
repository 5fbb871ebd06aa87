/**
 * Records how JVM Kafka responds to the script of `admin.system.test.ts`, and checks that the recording is up to date.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Admin } from '@skarab/client';
import { requireKafkaJvm, startBrokerProcess } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { recordedTranscript, runAdminScript, SCRIPT_CONFIG, TRANSCRIPT_FILE } from './admin-script.ts';

test('every call of the admin client works with JVM Kafka', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const broker = await startBrokerProcess(jvm, { properties: SCRIPT_CONFIG });
  t.after(() => broker.stop());
  const transcript = await runAdminScript(broker.bootstrapServers);
  if (process.env['SKARAB_RECORD'] === '1') writeFileSync(TRANSCRIPT_FILE, `${transcript.join('\n')}\n`);
  assert.deepEqual(transcript, recordedTranscript());
});

/** Our calls that do the work of Java's with other names. */
const JAVA_NAMES: Partial<Record<keyof Admin, readonly string[]>> = {
  alterConfigs: ['incrementalAlterConfigs'],
  listConfigResources: ['listClientMetricsResources'],
  listGroups: ['listConsumerGroups'],
  deleteGroups: ['deleteConsumerGroups', 'deleteShareGroups', 'deleteStreamsGroups'],
  removeGroupMembers: ['removeMembersFromConsumerGroup'],
  listGroupOffsets: ['listConsumerGroupOffsets', 'listStreamsGroupOffsets'],
  alterGroupOffsets: ['alterConsumerGroupOffsets', 'alterStreamsGroupOffsets'],
  deleteGroupOffsets: ['deleteConsumerGroupOffsets', 'deleteStreamsGroupOffsets'],
  fenceProducers: ['forceTerminateTransaction'],
  alterScramCredentials: ['alterUserScramCredentials'],
  describeScramCredentials: ['describeUserScramCredentials'],
  describeDelegationTokens: ['describeDelegationToken'],
  alterQuotas: ['alterClientQuotas'],
  describeQuotas: ['describeClientQuotas'],
};

test('has every call of Java’s admin client', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const classes = await jvm.compile(fileURLToPath(new URL('java/AdminCalls.java', import.meta.url)));
  const { stdout, stderr } = await jvm.runClass('AdminCalls', [], { classes });
  const calls = new Set(stdout.trimEnd().split('\n'));
  assert.ok(calls.size > 60, stderr);
  const ours = [...Object.getOwnPropertyNames(Admin.prototype), ...Object.values(JAVA_NAMES).flat()];
  assert.deepEqual(
    [...calls].filter((call) => !ours.includes(call)),
    [],
  );
});
