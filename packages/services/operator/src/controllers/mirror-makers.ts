/**
 * The KafkaMirrorMaker2 controller: runs Kafka Connect workers, and the MirrorMaker connectors of each mirror on them.
 */
import { InvalidResourceError, notReady, READY } from '../core/conditions.ts';
import type { Connector } from '../core/connect/connector.ts';
import { buildMirrorMaker, clustersOf, isMirrorConnector } from '../core/connect/mirrors.ts';
import { MIRROR_MAKER, MIRROR_MAKER_FIELDS, type MirrorResource } from '../core/connect/resources.ts';
import { CONFIG_MAP } from '../core/kinds.ts';
import { urlOf } from '../core/workload/render.ts';
import type { Controller, ReconcileContext } from '../host/controller.ts';
import { removeAnnotations } from './child-resources.ts';
import { nextCheckMs, OFFSETS } from './connect.ts';
import { ConnectApi, type ConnectorResult } from './connect-api.ts';
import { readSecrets, runWorkload, WORKLOAD_KINDS, watchingSecrets } from './workloads.ts';

const RESTART = 'strimzi.io/restart-connector';
const RESTART_TASK = 'strimzi.io/restart-connector-task';
const OFFSETS_CONNECTOR = 'strimzi.io/mirrormaker-connector';

export const mirrorMakerController: Controller<MirrorResource> = {
  kind: MIRROR_MAKER,
  fieldSupport: MIRROR_MAKER_FIELDS,
  owns: [...WORKLOAD_KINDS, CONFIG_MAP],
  watches: watchingSecrets(MIRROR_MAKER, clustersOf),
  async reconcile(resource, context) {
    const { workload, connectors } = buildMirrorMaker(resource, await readSecrets(clustersOf(resource), context));
    const pods = await runWorkload(workload, context);
    const restarts = resource.status?.autoRestartStatuses;
    // Do not change any connector until the rollout has finished, because a new connector may need files that only the
    // new pods have.
    if (!pods.isReady || workload.spec.replicas === 0)
      return { ...pods, status: { ...pods.status, autoRestartStatuses: restarts } };

    const api = new ConnectApi(urlOf(resource, workload), context);
    for (const name of await api.names())
      if (isMirrorConnector(name) && !connectors.some((one) => one.name === name)) await api.delete(name);

    const results: ConnectorResult[] = [];
    for (const one of connectors)
      results.push(
        await api.apply(
          one,
          restarts?.find(({ connectorName }) => connectorName === one.name),
        ),
      );

    if (results.every(({ status }) => status !== undefined)) await runCommands(resource, connectors, api, context);
    const problem = results.find((one) => one.problem !== undefined)?.problem;
    const status = {
      ...pods.status,
      connectors: results.flatMap((one) => one.status ?? []),
      autoRestartStatuses: results.flatMap((one) => one.autoRestart ?? []),
    };

    return {
      conditions: pods.conditions.with(0, problem === undefined ? READY : notReady(problem)),
      status,
      isInProgress: problem?.reason === 'ConnectorState',
      requeueAfterMs: nextCheckMs(problem?.reason),
    };
  },
};

async function runCommands(
  resource: MirrorResource,
  connectors: readonly Connector[],
  api: ConnectApi,
  context: ReconcileContext,
): Promise<void> {
  const { annotations = {} } = resource.metadata;
  const named = (name: string | undefined, annotation: string): Connector => {
    const connector = connectors.find((one) => one.name === name);
    if (connector !== undefined) return connector;
    throw new InvalidResourceError(
      `The annotation ${annotation} must name one of: ${connectors.map((one) => one.name).join(', ')}.`,
    );
  };

  for (const annotation of [RESTART, RESTART_TASK]) {
    if (annotations[annotation] === undefined) continue;
    const [given, rest = ''] = annotations[annotation].split(':');
    const { name } = named(given, annotation);
    await (annotation === RESTART ? api.restart(name, rest) : api.restartTask(name, rest));
    await removeAnnotations(MIRROR_MAKER, resource, [annotation], context);
  }

  if (annotations[OFFSETS] === undefined) return;
  const connector = named(annotations[OFFSETS_CONNECTOR], OFFSETS_CONNECTOR);
  await api.offsets(annotations[OFFSETS], connector, `${connector.name.replace('->', '--')}.json`, resource);
  await removeAnnotations(MIRROR_MAKER, resource, [OFFSETS, OFFSETS_CONNECTOR], context);
}
