/** Finds additional nodes that have run on this host before, but are not among those that start now. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Logger, StateError } from '@skarab/base';
import { type BrokerConfig, FURTHER_NODES_DIRECTORY, NODE_ID_STEP } from '@skarab/config';

/** Matches partition directories, except for the metadata log and for deleted and stray partitions. */
const PARTITION = /^(?!__cluster_metadata-).+-\d+(\.\w+-future)?$/;

/**
 * Lists a directory, and ignores errors. A failed disk must not stop the host, because its nodes take that disk
 * offline.
 */
function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

/**
 * Checks the nodes that have run on this host before but are not started now. Logs a warning for such a node if it has
 * no partitions.
 *
 * @throws StateError if such a node has partitions, because the cluster would otherwise run without them unnoticed.
 */
export function checkLeftOutNodes(first: BrokerConfig, nodes: number, logger: Logger): void {
  const found = [...new Set([first.metadataLogDir, ...first.logDirs])].flatMap((directory) => {
    const parent = join(directory, FURTHER_NODES_DIRECTORY);
    return namesIn(parent).map((name) => ({ id: Number(name), path: join(parent, name) }));
  });
  const positionOf = (id: number): number => Math.floor(id / NODE_ID_STEP) + 1;
  const leftOut = found.filter(({ id }) => positionOf(id) > nodes).sort((a, b) => b.id - a.id);
  const filled = leftOut.find(({ path }) => namesIn(path).some((name) => PARTITION.test(name)));
  if (filled !== undefined) {
    const needed = positionOf(filled.id);
    throw new StateError(
      `node ${filled.id} has partitions in ${filled.path}, but would not start. Run with --nodes ${needed} or SKARAB_NODES=${needed}, ` +
        'and move them to other brokers before you lower the number. To give them up instead, move that directory elsewhere',
    );
  }
  for (const { id, path } of leftOut)
    logger.warn({}, `node ${id} no longer runs: run kafka-cluster.sh unregister --id ${id}, and delete ${path}`);
}
