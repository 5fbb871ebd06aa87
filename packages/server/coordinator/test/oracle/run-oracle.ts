/**
 * Runs an oracle: a Java program in `test/java` that executes commands on the JVM's own coordinators.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { KafkaJvm } from '../../../../../tests/harness/kafka-jvm/jvm.ts';

/**
 * Returns the output lines of each command. Commands are written one per line; a line with a single dot ends the output
 * of each.
 */
export async function runOracle(
  jvm: KafkaJvm,
  className: string,
  commands: readonly string[],
  timeoutMs: number,
): Promise<string[][]> {
  const source = join(import.meta.dirname, '..', 'java', `${className.split('.').at(-1)}.java`);
  const classes = await jvm.compile(source);
  const input = `${commands.join('\n')}\n`;
  const { code, stdout, stderr } = await jvm.runClass(className, [], { classes, input, timeoutMs });
  assert.equal(code, 0, stderr);
  const outputs: string[][] = [[]];
  for (const line of stdout.split('\n'))
    if (line === '.') outputs.push([]);
    else outputs.at(-1)!.push(line);
  return outputs.slice(0, -1);
}
