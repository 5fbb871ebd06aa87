/** The KafkaMirrorMaker2 controller: runs Kafka Connect workers, and the MirrorMaker connectors of each mirror on them. */
import { notReady, READY, Refusal } from '../core/conditions.ts';
import type { Connector } from '../core/connect/connector.ts';
import { clustersOf, isMirrorConnector, mirroringOf } from '../core/connect/mirrors.ts';
import { MIRROR_MAKER, MIRROR_MAKER_FATES, type MirrorResource } from '../core/connect/resources.ts';
import { CONFIG_MAP } from '../core/kinds.ts';
import { urlOf } from '../core/workload/render.ts';
import type { Context, Controller } from '../host/controller.ts';
import { nextCheckMs, OFFSETS } from './connect.ts';
import { ConnectApi, type ConnectorOutcome } from './connect-api.ts';
import { consume } from './members.ts';
import { readSecrets, runWorkload, WORKLOAD_KINDS, watchingSecrets } from './workloads.ts';

const RESTART = 'strimzi.io/restart-connector';
const RESTART_TASK = 'strimzi.io/restart-connector-task';
const OFFSETS_OF = 'strimzi.io/mirrormaker-connector';

export const mirrorMakerController: Controller<MirrorResource> = {
  kind: MIRROR_MAKER,
  fates: MIRROR_MAKER_FATES,
  owns: [...WORKLOAD_KINDS, CONFIG_MAP],
  watches: watchingSecrets(MIRROR_MAKER, clustersOf),
  async reconcile(resource, context) {
    const { workload, connectors } = mirroringOf(resource, await readSecrets(clustersOf(resource), context));
    const pods = await runWorkload(workload, context);
    const restarts = resource.status?.autoRestartStatuses;
    // Change no connector until the rollout has finished, because a new connector may need files that only the new pods have.
    if (!pods.isReady || workload.spec.replicas === 0)
      return { ...pods, status: { ...pods.status, autoRestartStatuses: restarts } };
    const api = new ConnectApi(urlOf(resource, workload), context);
    for (const name of await api.names())
      if (isMirrorConnector(name) && !connectors.some((one) => one.name === name)) await api.delete(name);
    const outcomes: ConnectorOutcome[] = [];
    for (const one of connectors)
      outcomes.push(
        await api.apply(
          one,
          restarts?.find(({ connectorName }) => connectorName === one.name),
        ),
      );
    if (outcomes.every(({ status }) => status !== undefined)) await runCommands(resource, connectors, api, context);
    const trouble = outcomes.find((one) => one.trouble !== undefined)?.trouble;
    const status = {
      ...pods.status,
      connectors: outcomes.flatMap((one) => one.status ?? []),
      autoRestartStatuses: outcomes.flatMap((one) => one.autoRestart ?? []),
    };
    return {
      conditions: pods.conditions.with(0, trouble === undefined ? READY : notReady(trouble)),
      status,
      isProgress: trouble?.reason === 'ConnectorState',
      againMs: nextCheckMs(trouble?.reason),
    };
  },
};

async function runCommands(
  resource: MirrorResource,
  connectors: readonly Connector[],
  api: ConnectApi,
  context: Context,
): Promise<void> {
  const { annotations = {} } = resource.metadata;
  const named = (name: string | undefined, annotation: string): Connector => {
    const connector = connectors.find((one) => one.name === name);
    if (connector !== undefined) return connector;
    throw new Refusal(
      `The annotation ${annotation} must name one of: ${connectors.map((one) => one.name).join(', ')}.`,
    );
  };
  for (const annotation of [RESTART, RESTART_TASK]) {
    if (annotations[annotation] === undefined) continue;
    const [given, rest = ''] = annotations[annotation].split(':');
    const { name } = named(given, annotation);
    await (annotation === RESTART ? api.restart(name, rest) : api.restartTask(name, rest));
    await consume(MIRROR_MAKER, resource, [annotation], context);
  }
  if (annotations[OFFSETS] === undefined) return;
  const connector = named(annotations[OFFSETS_OF], OFFSETS_OF);
  await api.offsets(annotations[OFFSETS], connector, `${connector.name.replace('->', '--')}.json`, resource);
  await consume(MIRROR_MAKER, resource, [OFFSETS, OFFSETS_OF], context);
}
