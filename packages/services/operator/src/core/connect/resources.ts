/** The resources KafkaConnect, KafkaConnector and KafkaMirrorMaker2. */
import { KAFKA_VERSION } from '@skarab/base';
import type { ConfigValues } from '../config-values.ts';
import { type FieldSupportMap, ignored, nestedIn, oneOf, rejected, supported } from '../field-support.ts';
import { STRIMZI_API } from '../kinds.ts';
import { defineKind, type Resource } from '../objects.ts';
import { CONTAINER_FIELDS } from '../templates.ts';
import { CLIENT_FIELDS, type ClientSpec, WORKLOAD_FIELDS, type WorkloadSpec } from '../workload/spec.ts';

/** The Kafka cluster, group and topics in which Kafka Connect workers keep their state. */
export interface GroupSpec extends ClientSpec {
  readonly groupId: string;
  readonly configStorageTopic: string;
  readonly statusStorageTopic: string;
  readonly offsetStorageTopic: string;
}

export interface WorkersSpec extends WorkloadSpec {
  readonly version?: string;
  readonly rack?: { readonly envVarName?: string };
}

export interface Build {
  readonly plugins: readonly {
    readonly name: string;
    readonly artifacts: readonly { readonly artifact?: string; readonly url?: string }[];
  }[];
}

export interface ConnectorSpec {
  readonly class?: string;
  readonly tasksMax?: number;
  readonly config?: ConfigValues;
  readonly state?: 'running' | 'paused' | 'stopped';
  readonly autoRestart?: { readonly enabled?: boolean; readonly maxRestarts?: number };
  readonly listOffsets?: { readonly toConfigMap: { readonly name: string } };
  readonly alterOffsets?: { readonly fromConfigMap: { readonly name: string } };
}

export interface AutoRestart {
  readonly connectorName: string;
  readonly count: number;
  readonly lastRestartTimestamp: string;
}

export interface Mirror {
  readonly source: ClientSpec & { readonly alias: string };
  readonly sourceConnector?: ConnectorSpec;
  readonly checkpointConnector?: ConnectorSpec;
  readonly topicsPattern?: string;
  readonly topicsExcludePattern?: string;
  readonly groupsPattern?: string;
  readonly groupsExcludePattern?: string;
}

export type ConnectResource = Resource<WorkersSpec & GroupSpec & { readonly build?: Build }>;
export type ConnectorResource = Resource<ConnectorSpec, { readonly autoRestart?: AutoRestart }>;
export type MirrorResource = Resource<
  WorkersSpec & { readonly target: GroupSpec & { readonly alias: string }; readonly mirrors: readonly Mirror[] },
  { readonly autoRestartStatuses?: readonly AutoRestart[] }
>;

export const CONNECT = defineKind<ConnectResource>(STRIMZI_API, 'KafkaConnect');
export const CONNECTOR = defineKind<ConnectorResource>(STRIMZI_API, 'KafkaConnector');
export const MIRROR_MAKER = defineKind<MirrorResource>(STRIMZI_API, 'KafkaMirrorMaker2');

const NO_BUILD = ignored('No image is built.');

const WORKERS: FieldSupportMap = {
  ...WORKLOAD_FIELDS,
  version: supported(`Every image is Kafka ${KAFKA_VERSION}. Another version causes a warning.`),
  jvmOptions: ignored("There is no JVM. A worker sizes its memory from the container's memory limit."),
  '{jmxOptions,template.jmxSecret}': ignored('There is no JMX.'),
  metricsConfig: ignored("Skarab's metrics are always at /metrics of port 8083."),
  'tracing.type': oneOf(
    'opentelemetry',
    'Traces go to the collector that OTEL_EXPORTER_OTLP_ENDPOINT names in template.connectContainer.env.',
  ),
  'rack.type': oneOf('topology-label,environment-variable'),
  'rack.envVarName': supported(),
  '{rack.topologyKey,clientRackInitImage,template.initContainer,template.clusterRoleBinding}': ignored(
    'Workers do not read Kubernetes node labels. Use a rack of the type environment-variable.',
  ),
  ...nestedIn('template.connectContainer', CONTAINER_FIELDS),
  'template.{buildPod,buildContainer,buildConfig,buildServiceAccount}': NO_BUILD,
};

const GROUP: FieldSupportMap = {
  ...CLIENT_FIELDS,
  '{groupId,configStorageTopic,statusStorageTopic,offsetStorageTopic}': supported(),
  config: supported(
    'What the operator sets itself causes a warning. plugin.path may name directories with npm packages.',
  ),
};

const ANY_CONNECTOR: FieldSupportMap = {
  state: oneOf('running,paused,stopped'),
  '{tasksMax,config,autoRestart,listOffsets,alterOffsets}': supported(),
  version: ignored('There is one version of each plugin.'),
};

export const CONNECT_FIELDS: FieldSupportMap = {
  ...WORKERS,
  ...GROUP,
  'build.plugins': supported(
    "Kafka's file connectors, Debezium for PostgreSQL, the sinks for JDBC and S3, and Confluent's converters are built in. Others are rejected.",
  ),
  'build.{output,resources}': NO_BUILD,
  plugins: rejected('Java plugins cannot be loaded. Mount npm packages below /mnt, and name them in plugin.path.'),
};

export const CONNECTOR_FIELDS: FieldSupportMap = { class: supported('The worker must have it.'), ...ANY_CONNECTOR };

export const MIRROR_MAKER_FIELDS: FieldSupportMap = {
  ...WORKERS,
  ...nestedIn('target', { ...GROUP, alias: supported() }),
  ...nestedIn('mirrors.source', { ...CLIENT_FIELDS, '{alias,config}': supported() }),
  ...nestedIn('mirrors.{sourceConnector,checkpointConnector}', ANY_CONNECTOR),
  'mirrors.{topicsPattern,topicsExcludePattern,groupsPattern,groupsExcludePattern}': supported(),
};
