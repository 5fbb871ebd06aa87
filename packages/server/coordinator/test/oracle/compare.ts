/**
 * Replays the inputs of test hosts on the JVM's group coordinator and compares the effects, input by input.
 */
import assert from 'node:assert/strict';
import type { KafkaJvm } from '../../../../../tests/harness/kafka-jvm/jvm.ts';
import type { GroupRequestKind } from '../../src/index.ts';
import type { GroupHost } from '../group-host.ts';
import { commandOf } from './commands.ts';
import { eventsOf, eventsOfOracle } from './events.ts';
import { runOracle } from './run-oracle.ts';

/** A host with a name for error messages. */
export interface NamedHost {
  readonly name: string;
  readonly host: GroupHost;
}

/** Fails at the first input whose records or responses differ. Returns the number of inputs. */
export async function compareWithJvm(jvm: KafkaJvm, hosts: readonly NamedHost[]): Promise<number> {
  const commands = hosts.flatMap(({ host }) => host.steps.map(({ input }) => commandOf(input, host)));
  const className = 'org.apache.kafka.coordinator.group.GroupCoordinatorOracle';
  const outputs = await runOracle(jvm, className, commands, 120_000);
  let index = 0;

  for (const { name, host } of hosts) {
    const kinds = new Map<number, GroupRequestKind>();
    const answered = tokensOf(outputs.slice(index, index + host.steps.length));
    for (const [step, { input, effects }] of host.steps.entries()) {
      if (input.type === 'request') kinds.set(input.token, input.kind);
      const lines = outputs[index] ?? ['no output'];
      const context = `${name}, step ${step}: ${commands[index]!.slice(0, 200)}`;
      assert.deepEqual(
        eventsOf(effects, answered),
        eventsOfOracle(lines, (token) => kinds.get(token)!),
        context,
      );
      index++;
    }
  }

  return index;
}

function tokensOf(outputs: readonly (readonly string[])[]): Set<number> {
  const responses = outputs.flat().filter((line) => line.startsWith('respond '));
  return new Set(responses.map((line) => Number(line.split(' ')[1])));
}
