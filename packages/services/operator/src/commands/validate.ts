/**
 * The offline validation of `plan` and `convert`: checks resources without access to their cluster or their Secrets.
 */
import { ConfigError } from '@skarab/base';
import { misspelledName, topicConfigDef } from '@skarab/config';
import { SERVED_KINDS } from '../chart.ts';
import { KAFKA, type KafkaResource, POOL, type PoolResource } from '../core/cluster/resources.ts';
import { buildClusterSpec } from '../core/cluster/spec/cluster-spec.ts';
import { InvalidResourceError, type Notice } from '../core/conditions.ts';
import { toConfigStrings } from '../core/config-values.ts';
import { buildConnector } from '../core/connect/connector.ts';
import { buildMirrorMaker } from '../core/connect/mirrors.ts';
import type { ConnectorResource, ConnectResource, MirrorResource } from '../core/connect/resources.ts';
import { connectWorkload } from '../core/connect/workers.ts';
import { FieldValidator } from '../core/field-support.ts';
import type { Installation } from '../core/installation.ts';
import { labelOf, type Resource } from '../core/objects.ts';
import { CLUSTER_LABEL } from '../core/ownership.ts';
import type { TopicResource } from '../core/topic/resource.ts';
import { buildAclBindings } from '../core/user/acls.ts';
import type { UserResource } from '../core/user/resource.ts';
import { checkWorkload, type Workload } from '../core/workload/render.ts';
import type { ClientSpec } from '../core/workload/spec.ts';
import { crdViolations } from './crd-validation.ts';

const withoutSecrets = <Spec extends ClientSpec>({ tls: _, authentication, ...spec }: Spec) =>
  ({ ...spec, ...(authentication?.type === 'custom' && { authentication }) }) as Spec;

function validateWorkload(workload: Workload): readonly Notice[] {
  checkWorkload(workload);
  return workload.warnings;
}

/** Finds the names and values that every broker would reject. */
function checkTopicConfigs(configs: Readonly<Record<string, string>>): undefined {
  const names = topicConfigDef.keys.map(({ name }) => name);
  for (const name of Object.keys(configs).filter((one) => !names.includes(one))) {
    const meant = misspelledName(name, names);
    throw new InvalidResourceError(
      `Kafka 4 has no topic configuration ${name}.${meant ? ` Did you mean ${meant}?` : ''}`,
    );
  }

  try {
    topicConfigDef.parse(new Map(Object.entries(configs)));
  } catch (error) {
    throw error instanceof ConfigError ? new InvalidResourceError(error.message) : error;
  }
}

/**
 * The value checks of each kind. A check returns its warnings.
 *
 * @throws InvalidResourceError
 */
const CHECKS: Readonly<Record<string, (resource: never) => readonly Notice[] | undefined>> = {
  KafkaTopic: ({ spec }: TopicResource) => checkTopicConfigs(toConfigStrings(spec?.config)),
  KafkaUser: ({ metadata, spec }: UserResource) => void buildAclBindings(metadata.name, spec?.authorization?.acls),
  KafkaConnector: ({ metadata, spec }: ConnectorResource) => void buildConnector(metadata.name, spec),
  KafkaConnect: (resource: ConnectResource) =>
    validateWorkload(connectWorkload({ ...resource, spec: withoutSecrets(resource.spec!) }, new Map())),
  KafkaMirrorMaker2(resource: MirrorResource) {
    const mirrors = resource.spec!.mirrors.map((mirror) => ({ ...mirror, source: withoutSecrets(mirror.source) }));
    const spec = { ...resource.spec!, target: withoutSecrets(resource.spec!.target), mirrors };
    return validateWorkload(buildMirrorMaker({ ...resource, spec }, new Map()).workload);
  },
};

export const isRejection = (line: string): boolean => line.startsWith('Rejected: ');

/** Formats a validation error for the report, and rethrows any other error. */
export function formatRejection(error: unknown): string[] {
  if (error instanceof InvalidResourceError) return [`Rejected: ${error.message}`];
  throw error;
}

/** Validates a resource, and returns one report line for each error and each warning. */
export function validateResource(resource: Resource): string[] {
  const served = SERVED_KINDS.find(({ kind }) => kind.kind === resource.kind);
  if (resource.kind === 'KafkaMirrorMaker')
    return ['Rejected: Kafka 4 has removed MirrorMaker 1. Replace this resource with a KafkaMirrorMaker2.'];
  if (served === undefined)
    return [
      `Rejected: There is no kind ${resource.kind}. Use ${SERVED_KINDS.map(({ kind }) => kind.kind).join(', ')}.`,
    ];
  const { apiVersion } = served.kind;
  if (apiVersion !== resource.apiVersion)
    return [
      `Rejected: The operator serves ${apiVersion}, and not ${resource.apiVersion}. Run skarab operator convert on this file.`,
    ];

  // The checks below assume that the resource matches its CRD.
  const violations = crdViolations(resource);
  if (violations.length > 0) return violations.map((text) => `Rejected: ${text}`);

  const { warnings, errors } = new FieldValidator(served.fieldSupport).validate(resource);
  try {
    if (errors.length === 0) warnings.push(...(CHECKS[resource.kind]?.(resource as never) ?? []));
  } catch (error) {
    return formatRejection(error);
  }
  return [...errors.map((text) => `Rejected: ${text}`), ...warnings.map(({ message }) => `Warning: ${message}`)];
}

/** Like `validateResource`, but also checks each Kafka together with those of its node pools that are given. */
export function validateAll(resources: readonly Resource[], installation: Installation): Map<Resource, string[]> {
  const findings = new Map(resources.map((resource) => [resource, validateResource(resource)]));
  const valid = resources.filter((resource) => !findings.get(resource)!.some(isRejection));

  for (const kafka of valid.filter(({ kind }) => kind === KAFKA.kind)) {
    const { name, namespace } = kafka.metadata;
    const pools = resources.filter(
      (one) => one.kind === POOL.kind && one.metadata?.namespace === namespace && labelOf(one, CLUSTER_LABEL) === name,
    );
    // Alternative manifests of one cluster, such as Kustomize overlays, cannot be told apart.
    const isAmbiguous = new Set(pools.map(({ metadata }) => metadata.name)).size < pools.length;
    if (pools.length === 0 || isAmbiguous || !pools.every((pool) => valid.includes(pool))) continue;
    try {
      const placed = { ...kafka, metadata: { namespace: installation.namespace, ...kafka.metadata } };
      buildClusterSpec(placed as KafkaResource, pools as PoolResource[], installation);
    } catch (error) {
      findings.get(kafka)!.push(...formatRejection(error));
    }
  }
  return findings;
}
