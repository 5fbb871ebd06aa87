/** The controllers for KafkaConnect and KafkaConnector resources. */
import { InvalidResourceError, notReady, READY } from '../core/conditions.ts';
import { buildConnector } from '../core/connect/connector.ts';
import {
  CONNECT,
  CONNECT_FIELDS,
  CONNECTOR,
  CONNECTOR_FIELDS,
  type ConnectorResource,
  type ConnectResource,
} from '../core/connect/resources.ts';
import { CONNECT_WORKERS, connectWorkload, USES_RESOURCES, usesConnectorResources } from '../core/connect/workers.ts';
import { CONFIG_MAP } from '../core/kinds.ts';
import { annotationOf, isAnnotated, labelOf } from '../core/objects.ts';
import { APPLIED_TO, CLUSTER_LABEL } from '../core/ownership.ts';
import { urlOf } from '../core/workload/render.ts';
import type { Controller, ReconcileContext, ReconcileResult } from '../host/controller.ts';
import { PAUSE } from '../host/reconciliation.ts';
import { Finalizer, parentOf, removeAnnotations, requireParent } from './child-resources.ts';
import { ConnectApi } from './connect-api.ts';
import { readSecrets, runWorkload, WORKLOAD_KINDS, watchingSecrets } from './workloads.ts';

const FINALIZER = new Finalizer(CONNECTOR, 'skarab.io/connector');
export const OFFSETS = 'strimzi.io/connector-offsets';

/**
 * How long to wait until a connector's status is polled again. The wait is short while the connector changes its state.
 * Polling is needed because Kafka Connect has no watch API.
 */
export const nextCheckMs = (reason: string | undefined): number => (reason === 'ConnectorState' ? 1000 : 15_000);

const connectApiFor = (connect: ConnectResource, context: ReconcileContext) =>
  new ConnectApi(urlOf(connect, CONNECT_WORKERS), context);

export const connectController: Controller<ConnectResource> = {
  kind: CONNECT,
  fieldSupport: CONNECT_FIELDS,
  owns: WORKLOAD_KINDS,
  watches: watchingSecrets(CONNECT, ({ spec }) => [spec!]),
  async reconcile(resource, context) {
    const result = await runWorkload(connectWorkload(resource, await readSecrets([resource.spec!], context)), context);
    if (!result.isReady || resource.spec!.replicas === 0 || !usesConnectorResources(resource)) return result;
    return {
      ...result,
      status: { ...result.status, connectorPlugins: await connectApiFor(resource, context).plugins() },
    };
  },
};

export const connectorController: Controller<ConnectorResource> = {
  kind: CONNECTOR,
  fieldSupport: CONNECTOR_FIELDS,
  parent: CONNECT,
  owns: [CONFIG_MAP],
  reconcile: reconcileConnector,
  async maintain(resource, context) {
    if (isAnnotated(resource, PAUSE) || !(await leaveFormerWorkers(resource, context)))
      await FINALIZER.dropIfOrphan(CONNECT, resource, context);
  },
  async finalize(resource, context) {
    if (await leaveFormerWorkers(resource, context)) return undefined;
    const connect = parentOf(CONNECT, resource, context);
    if (FINALIZER.isOn(resource) && connect !== undefined && usesConnectorResources(connect)) {
      checkWorkers(connect);
      await connectApiFor(connect, context).delete(resource.metadata.name);
    }
    await FINALIZER.set(resource, false, context);
    return undefined;
  },
};

/**
 * Deletes a connector whose label has changed from its former KafkaConnect, and removes its finalizer. Otherwise both
 * would copy the same records. Resolves with false if the label has not changed.
 */
async function leaveFormerWorkers(resource: ConnectorResource, context: ReconcileContext): Promise<boolean> {
  const name = annotationOf(resource, APPLIED_TO);
  if (name === undefined || name === labelOf(resource, CLUSTER_LABEL)) return false;
  const former = context.objects.get(CONNECT, context.namespace, name);
  if (former !== undefined && !former.metadata.deletionTimestamp && usesConnectorResources(former))
    await connectApiFor(former, context).delete(resource.metadata.name);
  await FINALIZER.set(resource, false, context);
  return true;
}

function checkWorkers(connect: ConnectResource): void {
  const { name } = connect.metadata;
  if (!usesConnectorResources(connect))
    throw new InvalidResourceError(
      `Give the KafkaConnect ${name} the annotation ${USES_RESOURCES}=true.`,
      'NoSuchResourceException',
    );
  if (connect.spec?.replicas === 0)
    throw new InvalidResourceError(`The KafkaConnect ${name} has no workers. Raise its replicas.`, 'NoWorkers');
}

async function reconcileConnector(resource: ConnectorResource, context: ReconcileContext): Promise<ReconcileResult> {
  if (await leaveFormerWorkers(resource, context)) return { requeueAfterMs: 0 };
  const connect = requireParent(CONNECT, resource, context);
  checkWorkers(connect);
  const { name, annotations = {} } = resource.metadata;
  const connector = buildConnector(name, resource.spec);
  await FINALIZER.set(resource, true, context);

  const api = connectApiFor(connect, context);
  // The status remembers across restarts of the operator that the worker has the secrets of this generation.
  const { observedGeneration, conditions } = resource.status ?? {};
  if (observedGeneration === resource.metadata.generation && conditions?.[0]?.type === READY.type)
    api.assumeSent(connector);
  const { status: connectorStatus, problem, autoRestart } = await api.apply(connector, resource.status?.autoRestart);
  const commands: Record<string, (value: string) => Promise<void>> = {
    'strimzi.io/restart': async (options) => (options === 'false' ? undefined : api.restart(name, options)),
    'strimzi.io/restart-task': (task) => api.restartTask(name, task),
    [OFFSETS]: (command) => api.offsets(command, connector, 'offsets.json', resource),
  };
  for (const [annotation, run] of Object.entries(commands)) {
    if (annotations[annotation] === undefined || connectorStatus === undefined) continue;
    await run(annotations[annotation]);
    await removeAnnotations(CONNECTOR, resource, [annotation], context);
  }

  const status = {
    connectorStatus,
    autoRestart,
    tasksMax: Number(connector.config['tasks.max']) || 1,
    topics: await api.topicsOf(name),
  };

  return {
    conditions: [problem === undefined ? READY : notReady(problem)],
    status,
    isInProgress: problem?.reason === 'ConnectorState',
    requeueAfterMs: nextCheckMs(problem?.reason),
  };
}
