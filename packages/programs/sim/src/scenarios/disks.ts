/**
 * Slow, full and failing disks.
 */
import { untilRecovered } from '../cluster/recovery.ts';
import { RECOVERY_MS } from '../workloads/workload.ts';
import type { Scenario } from './scenario.ts';
import { between, someLeader, someNode } from './victims.ts';

export const slowDisk: Scenario = {
  name: 'slow-disk',
  async disrupt({ simulation }) {
    for (let round = 0; round < 2; round++) {
      const node = simulation.random.int(2) === 0 ? someLeader(simulation) : simulation.activeController;
      if (node !== undefined) node.disk = { maxLatencyMs: between(simulation, 100, 3000) };
      await simulation.pass(between(simulation, 500, 7000));
      if (node !== undefined) node.disk = { maxLatencyMs: 1 };
      await simulation.pass(between(simulation, 50, 2000));
    }
  },
};

/** Another program fills the disk of a node, which keeps running. Then a node uses up its reserve too, and stops. */
export const fullDisk: Scenario = {
  name: 'full-disk',
  async disrupt({ simulation }) {
    for (const hasBallast of [true, false]) {
      const node = someNode(simulation);
      if (!hasBallast) {
        simulation.mayFail = true;
        await node?.storage.adjustBallast(node.config.metadataLogDir, 0);
      }
      node?.storage.fill(simulation.random.int(4000));
      await simulation.pass(between(simulation, 500, 8000));
      node?.storage.heal();
      node?.start();
      await simulation.pass(between(simulation, 500, 4000));
    }
  },
};

/**
 * A node has two log directories, and the one without the metadata log fails. The node keeps running on the other
 * directory until it is restarted with a working disk.
 */
export const logDirFailure: Scenario = {
  name: 'log-dir-failure',
  properties: { 'log.dirs': '/data,/more' },
  async disrupt({ simulation }) {
    for (let round = 0; round < 2; round++) {
      const node = someNode(simulation);
      const operation = simulation.random.int(2) === 0 ? 'write' : 'sync';
      node?.storage.fail({ operation, path: '/more', errno: 'EIO', times: 1_000_000 });
      await simulation.pass(between(simulation, 500, 8000));
      node?.kill();
      node?.storage.heal();
      await simulation.pass(between(simulation, 10, 2000));
      node?.start();
      await simulation.pass(between(simulation, 500, 4000));
    }
  },
};

/** A disk turns read-only. Its node must exit, or go on without it, until it is restarted with a repaired disk. */
export const readOnlyDisk: Scenario = {
  name: 'read-only-disk',
  draw: (random) => ({
    properties: { 'metadata.log.dir': '/data', 'log.dirs': ['/data', '/more', '/data,/more'][random.int(3)]! },
  }),
  async disrupt({ simulation }) {
    simulation.mayFail = true;
    for (let round = 0; round < 2; round++) {
      const node = someNode(simulation)!;
      const directory = node.config.logDirs.at(simulation.random.int(2) - 1)!;
      node.storage.makeReadOnly(directory);
      const hasReacted = (): boolean => {
        const online = node.kafka?.broker?.logs.onlineDirectories();
        return online === undefined || (online.length > 0 && !online.includes(directory));
      };
      await simulation.until('the node gives up its disk', hasReacted, 2 * RECOVERY_MS);
      node.start();
      await simulation.pass(between(simulation, 100, 4000));
      node.kill();
      node.storage.heal();
      node.start();
      await untilRecovered(simulation);
    }
  },
};

/**
 * One of a node's two log directories hangs, which may or may not be the one with the metadata log. Sometimes the node
 * is killed during the hang, and loses its pending writes.
 */
export const hangingDisk: Scenario = {
  name: 'hanging-disk',
  properties: { 'log.dirs': '/data,/more' },
  async disrupt({ simulation }) {
    const { random, clock } = simulation;
    for (let round = 0; round < 3; round++) {
      const node = someLeader(simulation);
      const hangMs = between(simulation, 100, 15_000);
      const directory = random.int(2) === 0 ? '/data' : '/more';
      if (node !== undefined) node.hang = { directory, untilMs: clock.monotonicMs() + hangMs };
      await simulation.pass(hangMs * 0.9);
      if (random.int(2) === 0) node?.kill();
      await simulation.pass(hangMs * 0.1);
      node?.start();
      await simulation.pass(between(simulation, 500, 4000));
    }
  },
};
