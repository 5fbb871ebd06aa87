/** The launcher, which runs the nodes of a host as child processes. It loads none of the server's code. */
import { hostname } from 'node:os';
import { StateError, systemClock } from '@skarab/base';
import type { ProgramContext } from '@skarab/command-line';
import type { BrokerConfig } from '@skarab/config';
import { type HostShape, observabilityAddresses } from '../commands/node-options.ts';
import { formattedClusterId, hasUnformattedDirectory, isFormatted } from '../commands/prepare-directory.ts';
import type { ServedNode } from '../commands/served-node.ts';
import { serviceChannel } from '../systemd/service-manager.ts';
import { nodeEnvironment, type PlannedNode, planHost } from './host-plan.ts';
import { checkLeftOutNodes } from './left-out-nodes.ts';
import type { NodeSetup } from './messages.ts';
import { type Member, NodeGroup } from './node-group.ts';
import { spawnNode } from './node-process.ts';

/**
 * Resolves with the exit code.
 *
 * @throws StateError if the nodes cannot be derived from the configuration.
 * @throws StateError if a node that has partitions on this host would not be started.
 */
export function runHost(
  { env, endRequested, onHangup }: ProgramContext,
  { config: first, logger, output, values }: ServedNode,
  shape: HostShape,
): Promise<number> {
  const log = logger.child({ component: 'host' });
  const { observability, clientMetricsUrl } = observabilityAddresses(values);
  const nodes = planHost({ ...shape, config: first, name: hostname(), observability });
  checkLeftOutNodes(first, shape.nodes, log);
  checkOneCluster(first, nodes);
  const service = serviceChannel(env);

  const memberOf = ({ config, observability }: PlannedNode, index: number): Member => {
    const isNew = index > 0 && !isFormatted(config);
    // Format the directories of additional nodes only if the first node's directories are formatted. The first node's
    // directories show that the disks are mounted and are meant for this host.
    const mayFormat = (): boolean => hasUnformattedDirectory(config) && !hasUnformattedDirectory(first);

    const setup = (): NodeSetup => ({
      properties: [...config.originals],
      formatFor: mayFormat() ? formattedClusterId(first) : undefined,
      observability,
      clientMetricsUrl: clientMetricsUrl?.href,
      watchdogMs: service?.watchdogMs,
      logFormat: values['log-format'],
      logLevels: logger.levels.configured(),
      isTerminal: output.isTTY === true,
    });

    const start: Member['start'] = (onMessage) => {
      const node = spawnNode(config.nodeId, nodeEnvironment(env, shape.nodes), output, onMessage);
      node.send({ kind: 'start', setup: setup() });
      return node;
    };
    return { id: config.nodeId, isVoter: config.processRoles.has('controller'), isNew, start };
  };

  const members = nodes.map(memberOf);
  const ids = members.map(({ id }) => id).join(',');
  log.info({ ids, rack: nodes[0]!.config.get('broker.rack') }, `starting ${shape.nodes} nodes on this host`);
  const group = new NodeGroup(members, service?.send ?? (() => {}), systemClock, log);
  onHangup(() => group.reload());
  void endRequested.then((signal) => group.stop(signal));
  return group.run();
}

/**
 * Rejects a node that is formatted for another cluster, because it would wait for its controller forever.
 *
 * @throws StateError
 */
function checkOneCluster(first: BrokerConfig, nodes: readonly PlannedNode[]): void {
  const wanted = formattedClusterId(first);
  for (const { config } of nodes) {
    const found = formattedClusterId(config);
    if (wanted === undefined || found === undefined || found === wanted) continue;
    throw new StateError(
      `log directory ${config.metadataLogDir} belongs to cluster ${found}, but the first node to ${wanted}; move that directory elsewhere`,
    );
  }
}
