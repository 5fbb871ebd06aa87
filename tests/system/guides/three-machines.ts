/**
 * The machines of the guides to a cluster: three nodes, each with a loopback address of its own, and the admin machine.
 * A spare machine can become node 4.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { type Machine, machineFactory, root, type Step, type Substitutions } from '../../harness/guide.ts';
import { freePort } from '../../harness/ports.ts';

export interface ThreeMachines {
  readonly admin: Machine;
  readonly nodes: readonly Machine[];
  readonly spare: Machine;
  /** Runs each step on the machines that its first line names. */
  follow(steps: readonly Step[]): Promise<void>;
}

export async function threeMachines(t: TestContext): Promise<ThreeMachines> {
  const ids = [1, 2, 3];
  const shared: Substitutions = [
    ...(await Promise.all(
      [9092, 9093, 9094, 9095, 9404].map(
        async (port) => [new RegExp(`\\b${port}\\b`, 'g'), `${await freePort()}`] as const,
      ),
    )),
    ...[...ids, 4].map((id) => [`kafka${id}.example.com`, `127.0.0.${id}`] as const),
    ['/opt/skarab', root],
    ['/etc/skarab', '~/etc'],
    ['/var/lib/skarab', '~/lib'],
  ];

  const createMachine = machineFactory(t);
  const admin = createMachine('admin', shared);
  const nodes = ids.map((id) =>
    createMachine(`127.0.0.${id}`, [['NODE_ID=1 NODE_HOST=$HOST1', `NODE_ID=${id} NODE_HOST=$HOST${id}`], ...shared]),
  );
  const spare = createMachine('127.0.0.4', shared);

  const places: Readonly<Record<string, readonly Machine[]>> = {
    'the admin machine': [admin],
    'each node': nodes,
    'all four machines': [admin, ...nodes],
    'all four nodes': [...nodes, spare],
    'node 1': nodes.slice(0, 1),
    'node 3': nodes.slice(2),
    'node 4': [spare],
  };

  async function follow(steps: readonly Step[]): Promise<void> {
    for (const step of steps.filter(({ mode }) => mode !== 'setup')) {
      const machines = places[/^# On (.*)/.exec(step.commands)?.[1] ?? ''];
      assert.ok(machines, `${step.section}: the block does not say where it runs\n${step.commands}`);
      await Promise.all(machines.map((machine) => machine.run(step)));
    }
  }

  return { admin, nodes, spare, follow };
}
