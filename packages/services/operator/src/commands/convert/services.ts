/**
 * Converts KafkaConnect, KafkaConnector, KafkaMirrorMaker2 and KafkaBridge. v1 requires several fields that had
 * defaults before. Those defaults are written out, so that the workers keep their group and their internal topics.
 */
import { isScalar, visit } from 'yaml';
import { type Conversion, removeObsolete } from './conversion.ts';
import type { YamlMap } from './yaml-map.ts';

const OLD_MOUNTS = '/opt/kafka/external-configuration/';
const NEW_MOUNTS = '/mnt/external-configuration/';

/** The worker configurations that are fields now: configuration, field, and suffix of the default. */
const WORKER_FIELDS = [
  ['group.id', 'groupId', ''],
  ['config.storage.topic', 'configStorageTopic', '-configs'],
  ['status.storage.topic', 'statusStorageTopic', '-status'],
  ['offset.storage.topic', 'offsetStorageTopic', '-offsets'],
] as const;

/** Without `defaultGroup`, no default is added. In a Kustomize patch, a default would replace the value of the base. */
function moveWorkerFields(worker: YamlMap, defaultGroup: string | undefined): void {
  for (const [config, field, suffix] of WORKER_FIELDS) {
    worker.map('config')?.move(config, worker, field);
    if (!worker.has(field) && defaultGroup !== undefined) worker.set(field, defaultGroup + suffix);
  }
}

function convertWorkload(conversion: Conversion, defaultReplicas: number | undefined): void {
  const { spec } = conversion;
  if (!spec.has('replicas') && defaultReplicas !== undefined) spec.set('replicas', String(defaultReplicas));
  if (spec.map('tracing')?.string('type') === 'jaeger') removeObsolete(conversion, ['tracing']);
  reportOAuth(conversion, spec, 'spec');
}

function reportOAuth({ decide }: Conversion, client: YamlMap | undefined, path: string): void {
  if (client?.map('authentication')?.string('type') === 'oauth')
    decide(
      `${path}.authentication has the type oauth. Use the type custom, with sasl: true and OAUTHBEARER in config.`,
    );
}

function convertExternalConfiguration({ spec, resource, changed, decide }: Conversion): void {
  const volumes = spec.maps('externalConfiguration.volumes');
  for (const variable of spec.maps('externalConfiguration.env'))
    spec.ensureMap('template.connectContainer').append('env', variable.node);
  for (const volume of volumes) {
    const name = volume.string('name');
    spec.ensureMap('template.pod').append('volumes', volume.node);
    spec.ensureMap('template.connectContainer').append('volumeMounts', { name, mountPath: NEW_MOUNTS + name });
  }

  if (spec.delete('externalConfiguration')) changed('spec.externalConfiguration has moved to spec.template.');
  if (volumes.length === 0) return;
  updateMountPaths(resource);
  decide(`Volumes are now mounted below ${NEW_MOUNTS}. Update the connectors that are not in these files.`);
}

function updateMountPaths(resource: YamlMap): void {
  visit(resource.node, (_, node) => {
    if (isScalar(node) && typeof node.value === 'string') node.value = node.value.replaceAll(OLD_MOUNTS, NEW_MOUNTS);
  });
}

function convertPause(connector: YamlMap | undefined): void {
  if (connector?.isTrue('pause')) connector.rename('pause', 'state', () => 'paused');
  else connector?.delete('pause');
}

export function convertConnect(conversion: Conversion): void {
  const { spec } = conversion;
  const isComplete = spec.has('bootstrapServers');
  convertWorkload(conversion, isComplete ? 3 : undefined);
  removeObsolete(conversion, ['template.deployment']);
  moveWorkerFields(spec, isComplete ? 'connect-cluster' : undefined);
  convertExternalConfiguration(conversion);
  spec.map('build.output')?.rename('additionalKanikoOptions', 'additionalBuildOptions');
}

export function convertConnector({ spec, resource }: Conversion): void {
  convertPause(spec);
  updateMountPaths(resource);
}

export function convertBridge(conversion: Conversion): void {
  const { spec } = conversion;
  convertWorkload(conversion, spec.has('bootstrapServers') ? 1 : undefined);
  if (spec.isTrue('enableMetrics'))
    spec.rename('enableMetrics', 'metricsConfig', () => ({ type: 'strimziMetricsReporter' }));
  else spec.delete('enableMetrics');
}

export function convertMirrorMaker(conversion: Conversion): void {
  const { spec, decide } = conversion;
  convertWorkload(conversion, spec.has('connectCluster') || spec.has('target') ? 3 : undefined);
  removeObsolete(conversion, ['template.deployment']);
  convertExternalConfiguration(conversion);

  const mirrors = spec.maps('mirrors');
  for (const mirror of mirrors) {
    for (const name of ['topics', 'groups']) mirror.rename(`${name}BlacklistPattern`, `${name}ExcludePattern`);
    for (const name of ['sourceConnector', 'checkpointConnector']) convertPause(mirror.map(name));
  }
  if (mirrors.filter((mirror) => mirror.delete('heartbeatConnector')).length > 0)
    decide(
      'heartbeatConnector was removed. If you use its heartbeats, run MirrorHeartbeatConnector as a KafkaConnector.',
    );

  inlineClusters(conversion, mirrors);
  reportOAuth(conversion, spec.map('target'), 'spec.target');
  for (const [index, mirror] of mirrors.entries())
    reportOAuth(conversion, mirror.map('source'), `spec.mirrors[${index}].source`);
}

/** Replaces the aliases that refer to `spec.clusters` by the clusters themselves. */
function inlineClusters({ spec, decide }: Conversion, mirrors: readonly YamlMap[]): void {
  const clusters = new Map(spec.maps('clusters').map((cluster) => [cluster.string('alias'), cluster]));
  const target = spec.map('target') ?? clusters.get(spec.string('connectCluster'))?.clone();
  const sources = mirrors.map((mirror) => mirror.map('source') ?? clusters.get(mirror.string('sourceCluster')));
  if (target === undefined || sources.includes(undefined)) {
    decide('spec.clusters lacks a cluster that connectCluster or a sourceCluster names.');
    return;
  }

  const alias = target.string('alias');
  if (mirrors.some((mirror) => (mirror.string('targetCluster') ?? alias) !== alias)) {
    decide(
      `spec.connectCluster must be the target of all mirrors. Use one KafkaMirrorMaker2 for each target, and keep the connectors' offsets.`,
    );
    return;
  }

  if (!spec.has('target')) moveWorkerFields(target, 'mirrormaker2-cluster');
  spec.rename('connectCluster', 'target', () => target.node);
  for (const [index, mirror] of mirrors.entries()) {
    mirror.rename('sourceCluster', 'source', () => sources[index]!.clone().node);
    mirror.delete('targetCluster');
  }
  spec.delete('clusters');
}
