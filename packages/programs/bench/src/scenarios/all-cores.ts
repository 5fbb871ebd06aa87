/**
 * Loads against a whole host, with one replica. Skarab runs several nodes with `--nodes`; JVM Kafka stays one broker,
 * with threads for all cores.
 *
 * A scenario `host-NAME` runs the load of the scenario `NAME` against four nodes, on any machine. In the scenarios
 * `all-cores-*`, the nodes and the load grow with the number of cores.
 */
import { availableParallelism } from 'node:os';
import { ONE_NODE, type ServerKind } from '../systems/server-kind.ts';
import { catchUp } from './consume.ts';
import { produceScenario } from './produce.ts';
import type { LoadScenario } from './scenario.ts';
import { TLS } from './tls.ts';
import { variantOf } from './variant.ts';

const hostOf = (kind: ServerKind, nodes: number): ServerKind => ({
  ...kind,
  create: (system, workDirectory) => kind.create(system.onHost?.(nodes) ?? system, workDirectory),
});

const aboutHost = (nodes: number): string =>
  `Skarab runs ${nodes === 1 ? 'one node' : `${nodes} nodes; CPU and memory are totals, with their launcher`}.`;

/** Returns the scenarios that scale with the machine. They leave half of the cores to the clients. */
export function allCoresScenarios(cores: number): LoadScenario[] {
  const half = Math.ceil(cores / 2);
  const partitions = 12 * half;
  const produce = (codec: 'none' | 'zstd'): LoadScenario =>
    produceScenario({ size: 1024, codec, acks: 'all', clients: cores, isBatched: true }, partitions);
  const consume = (codec: 'none' | 'zstd'): LoadScenario => catchUp(1024, codec, cores, partitions);

  const family = (prefix: string, nodes: number, set: LoadScenario['set']): LoadScenario[] => {
    const plain = hostOf(ONE_NODE, nodes);
    const tls = hostOf(TLS, nodes);
    const loads = [
      ['produce', produce('none'), plain],
      ['consume', consume('none'), plain],
      ['produce-zstd', produce('zstd'), plain],
      ['consume-zstd', consume('zstd'), plain],
      ['produce-tls', produce('none'), tls],
      ['consume-tls', consume('none'), tls],
    ] as const;
    return loads.map(([name, load, server]) => {
      const about = `${aboutHost(nodes)} ${server === tls ? 'Over TLS 1.3. ' : ''}${load.about}`;
      return { ...load, name: `${prefix}-${name}`, about, server, set, needsStorage: true };
    });
  };

  return [...family('all-cores', half, 'full'), ...family('all-cores-one-node', 1, 'extra')];
}

const FOUR_NODES = hostOf(ONE_NODE, 4);

export const hostScenarios: readonly LoadScenario[] = [
  ...['produce-1k', 'produce-1k-4c'].map((name) => variantOf(name, 'host', FOUR_NODES, aboutHost(4))),
  ...allCoresScenarios(availableParallelism()),
];
