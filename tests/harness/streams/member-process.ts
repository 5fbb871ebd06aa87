/** Runs members of streams applications as processes, with our library or with Kafka Streams. */
import { join } from 'node:path';
import { LineProcess } from '@skarab/bench';
import { build } from 'rolldown';
import type { KafkaJvm } from '../kafka-jvm/jvm.ts';

/** Lets members join at once, and lets groups notice a dead member within seconds. */
export const QUICK_GROUPS = {
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
  'group.streams.min.heartbeat.interval.ms': '100',
  'group.streams.heartbeat.interval.ms': '500',
  'group.streams.min.session.timeout.ms': '1000',
  'group.streams.session.timeout.ms': '6000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
};

const SOURCE = join(import.meta.dirname, 'main.ts');

/**
 * Bundles our member as an application would be, so that its memory is not that of a TypeScript loader. Returns the
 * path of the program.
 */
export async function bundleMember(): Promise<string> {
  const file = join(import.meta.dirname, '../../../dist/streams/member.mjs');
  const output = { file, format: 'esm', codeSplitting: false } as const;
  await build({ input: SOURCE, platform: 'node', external: ['@node-rs/crc32'], output });
  return file;
}

export function startOurMember(program = SOURCE, flags: readonly string[] = []): Promise<LineProcess> {
  return LineProcess.start('our member', { program: process.execPath, args: [...flags, program] });
}

export async function startJavaMember(jvm: KafkaJvm, flags: readonly string[] = []): Promise<LineProcess> {
  const classes = await jvm.compile(join(import.meta.dirname, 'StreamsMember.java'));
  const args = [...flags, '-cp', `${jvm.classpath}:${classes}`, 'StreamsMember'];
  return LineProcess.start("Java's member", { program: jvm.java, args });
}
