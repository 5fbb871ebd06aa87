/** The controllers for KafkaConnect and KafkaConnector resources. */
import { notReady, READY, Refusal } from '../core/conditions.ts';
import { connectorOf } from '../core/connect/connector.ts';
import {
  CONNECT,
  CONNECT_FATES,
  CONNECTOR,
  CONNECTOR_FATES,
  type ConnectorResource,
  type ConnectResource,
} from '../core/connect/resources.ts';
import { CONNECT_WORKERS, connectWorkload, USES_RESOURCES, usesConnectorResources } from '../core/connect/workers.ts';
import { CONFIG_MAP } from '../core/kinds.ts';
import { urlOf } from '../core/workload/render.ts';
import type { Context, Controller, Outcome } from '../host/controller.ts';
import { ConnectApi } from './connect-api.ts';
import { consume, Finalizer, parentOf, requireParent } from './members.ts';
import { readSecrets, runWorkload, WORKLOAD_KINDS, watchingSecrets } from './workloads.ts';

const FINALIZER = new Finalizer(CONNECTOR, 'skarab.io/connector');
export const OFFSETS = 'strimzi.io/connector-offsets';

/** How long until a connector's status is polled again, since Kafka Connect has no watch API. It is short while the connector changes its state. */
export const nextCheckMs = (reason: string | undefined): number => (reason === 'ConnectorState' ? 1000 : 15_000);

const apiOf = (connect: ConnectResource, context: Context) => new ConnectApi(urlOf(connect, CONNECT_WORKERS), context);

export const connectController: Controller<ConnectResource> = {
  kind: CONNECT,
  fates: CONNECT_FATES,
  owns: WORKLOAD_KINDS,
  watches: watchingSecrets(CONNECT, ({ spec }) => [spec!]),
  async reconcile(resource, context) {
    const outcome = await runWorkload(connectWorkload(resource, await readSecrets([resource.spec!], context)), context);
    if (!outcome.isReady || resource.spec!.replicas === 0 || !usesConnectorResources(resource)) return outcome;
    return { ...outcome, status: { ...outcome.status, connectorPlugins: await apiOf(resource, context).plugins() } };
  },
};

export const connectorController: Controller<ConnectorResource> = {
  kind: CONNECTOR,
  fates: CONNECTOR_FATES,
  parent: CONNECT,
  owns: [CONFIG_MAP],
  reconcile: reconcileConnector,
  maintain: (resource, context) => FINALIZER.dropIfOrphan(CONNECT, resource, context),
  async finalize(resource, context) {
    const connect = parentOf(CONNECT, resource, context);
    if (FINALIZER.isOn(resource) && connect !== undefined && usesConnectorResources(connect)) {
      checkWorkers(connect);
      await apiOf(connect, context).delete(resource.metadata.name);
    }
    await FINALIZER.set(resource, false, context);
    return undefined;
  },
};

function checkWorkers(connect: ConnectResource): void {
  const { name } = connect.metadata;
  if (!usesConnectorResources(connect))
    throw new Refusal(
      `Give the KafkaConnect ${name} the annotation ${USES_RESOURCES}=true.`,
      'NoSuchResourceException',
    );
  if (connect.spec?.replicas === 0)
    throw new Refusal(`The KafkaConnect ${name} has no workers. Raise its replicas.`, 'NoWorkers');
}

async function reconcileConnector(resource: ConnectorResource, context: Context): Promise<Outcome> {
  const connect = requireParent(CONNECT, resource, context);
  checkWorkers(connect);
  const { name, annotations = {} } = resource.metadata;
  const connector = connectorOf(name, resource.spec);
  await FINALIZER.set(resource, true, context);
  const api = apiOf(connect, context);
  const { status: connectorStatus, trouble, autoRestart } = await api.apply(connector, resource.status?.autoRestart);
  const commands: Record<string, (value: string) => Promise<void>> = {
    'strimzi.io/restart': async (options) => (options === 'false' ? undefined : api.restart(name, options)),
    'strimzi.io/restart-task': (task) => api.restartTask(name, task),
    [OFFSETS]: (command) => api.offsets(command, connector, 'offsets.json', resource),
  };
  for (const [annotation, run] of Object.entries(commands)) {
    if (annotations[annotation] === undefined || connectorStatus === undefined) continue;
    await run(annotations[annotation]);
    await consume(CONNECTOR, resource, [annotation], context);
  }
  const status = {
    connectorStatus,
    autoRestart,
    tasksMax: Number(connector.config['tasks.max']) || 1,
    topics: await api.topicsOf(name),
  };
  return {
    conditions: [trouble === undefined ? READY : notReady(trouble)],
    status,
    isProgress: trouble?.reason === 'ConnectorState',
    againMs: nextCheckMs(trouble?.reason),
  };
}
