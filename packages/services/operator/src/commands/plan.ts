/**
 * `skarab operator plan FILE…`: compares the resources in the files with what is running in the Kubernetes cluster. It
 * only reads, and needs no access to Secrets or to Kafka.
 */
import { StateError, ZERO_UUID } from '@skarab/base';
import { CLUSTER_STATE_KEY, parseClusterState } from '../core/cluster/cluster-state.ts';
import { Names } from '../core/cluster/names.ts';
import { NOTHING_OBSERVED } from '../core/cluster/observed.ts';
import { planChanges } from '../core/cluster/plan.ts';
import { KAFKA, type KafkaResource, POOL, type PoolResource } from '../core/cluster/resources.ts';
import { buildClusterSpec } from '../core/cluster/spec/cluster-spec.ts';
import { InvalidResourceError } from '../core/conditions.ts';
import { INSTALLATION_KEY, type Installation } from '../core/installation.ts';
import { CONFIG_MAP, POD, PVC, ROUTE, SERVICE } from '../core/kinds.ts';
import { type DataObject, type Kind, type KubeObject, labelOf, type Resource } from '../core/objects.ts';
import { belongingTo, CLUSTER_LABEL } from '../core/ownership.ts';
import type { CommandContext } from './command.ts';
import { crdViolations } from './crd-validation.ts';
import { parseResources, readFiles } from './manifests.ts';
import { planResource } from './resource-plan.ts';
import { formatRejection, isRejection, validateResource } from './validate.ts';

/** Prints the plan. Resolves with exit code 1 if the operator would reject any of the resources. */
export async function plan(context: CommandContext): Promise<number> {
  const { operands, options, installation, print } = context;
  if (operands.length === 0)
    throw new StateError('name the files with the resources; /dev/stdin reads those of kubectl get -o yaml');

  const files = [...(await readFiles(operands))].flatMap(([path, text]) => parseResources(text, path));
  const given = files.map((resource) => {
    return { ...resource, metadata: { namespace: installation.namespace, ...resource.metadata } };
  });
  if (given.length === 0) throw new StateError('these files have no resource of kafka.strimzi.io or skarab.io');

  const reports: { resource: string; isRejected: boolean; lines: readonly string[] }[] = [];
  const report = (resource: string, lines: readonly string[]): void =>
    void reports.push({ resource, isRejected: lines.some(isRejection), lines });

  const titleOf = ({ kind, metadata }: Resource): string => `${kind} ${metadata.namespace}/${metadata.name}`;
  for (const [title, same] of Map.groupBy(given, titleOf))
    if (same.length > 1)
      report(title, ['Rejected: The files define it more than once, and only the last would count.']);

  const clusterOf = (one: Resource) =>
    `${one.metadata.namespace}/${one.kind === KAFKA.kind ? one.metadata.name : labelOf(one, CLUSTER_LABEL)}`;
  const isOfCluster = ({ apiVersion, kind }: Resource): boolean =>
    apiVersion === KAFKA.apiVersion && (kind === KAFKA.kind || kind === POOL.kind);
  for (const [key, resources] of Map.groupBy(given.filter(isOfCluster), clusterOf)) {
    const [namespace, name] = key.split('/') as [string, string];
    const lines = await planCluster(new Names(namespace, name), resources, context).catch(formatRejection);
    report(`Kafka ${key}`, lines);
  }

  for (const resource of given.filter((one) => !isOfCluster(one))) {
    const lines = validateResource(resource);
    if (!lines.some(isRejection)) lines.push(...(await planResource(resource, context.api)));
    if (lines.length > 0) report(titleOf(resource), lines);
  }

  if (options.json) print(JSON.stringify(reports));
  else
    for (const { resource, lines } of reports) {
      print(`${resource}:`);
      const isUnchanged = lines.every((line) => line.startsWith('Warning: '));
      for (const line of isUnchanged ? [...lines, 'Nothing changes.'] : lines) print(`  ${line}`);
    }
  if (!options.json && reports.length === 0) print('Nothing changes.');
  return reports.some(({ isRejected }) => isRejected) ? 1 : 0;
}

async function planCluster(
  names: Names,
  given: readonly Resource[],
  { api, installation: own }: CommandContext,
): Promise<string[]> {
  const violations = given.flatMap((one) =>
    crdViolations(one).map((text) => `Rejected: ${one.kind} ${one.metadata.name}: ${text}`),
  );
  if (violations.length > 0) return violations;

  const { namespace, cluster } = names;
  const list = async <Type extends KubeObject>(kind: Kind<Type>): Promise<Type[]> => {
    const items = (await api.serves(kind)) ? (await api.list(kind, { namespace, label: CLUSTER_LABEL })).items : [];
    return items.filter((object) => labelOf(object, CLUSTER_LABEL) === cluster);
  };
  const running = await api.get(KAFKA, namespace, cluster);
  const runningPools = await list(POOL);

  for (const { metadata } of given.filter(({ kind }) => kind === POOL.kind)) {
    const pool = (await api.serves(POOL)) ? await api.get(POOL, namespace, metadata.name) : undefined;
    const owner = (pool && labelOf(pool, CLUSTER_LABEL)) ?? cluster;
    if (owner !== cluster)
      throw new InvalidResourceError(`The pool ${metadata.name} belongs to the Kafka ${owner}. Choose another name.`);
  }

  const applied = <Type extends Resource>(kind: Kind<Type>, existing: readonly Type[]): Type[] => {
    const byName = new Map<string, Resource>(existing.map((one) => [one.metadata.name, one]));
    for (const one of given)
      if (one.kind === kind.kind) byName.set(one.metadata.name, { ...byName.get(one.metadata.name), ...one });
    return [...byName.values()] as Type[];
  };

  const [kafka] = applied<KafkaResource>(KAFKA, running ? [running] : []);
  if (kafka === undefined)
    throw new InvalidResourceError(
      `There is no such Kafka. Name its file too, or correct the label ${CLUSTER_LABEL} of the pool.`,
    );

  const findings = validateResource(kafka);
  if (findings.some(isRejection)) return findings;

  const objects = belongingTo(
    kafka,
    (await Promise.all([POD, PVC, CONFIG_MAP, SERVICE, ROUTE].map((kind) => list<KubeObject>(kind)))).flat(),
  );
  const stored = (objects.get(`ConfigMap/${names.clusterState}`) as DataObject | undefined)?.data ?? {};
  const json = stored[CLUSTER_STATE_KEY];
  const clusterState = json ? parseClusterState(json, `the ConfigMap ${names.clusterState}`) : undefined;
  const current: Installation = stored[INSTALLATION_KEY]
    ? JSON.parse(stored[INSTALLATION_KEY])
    : { ...own, image: "the operator's image" };

  const spec = buildClusterSpec(kafka, applied<PoolResource>(POOL, runningPools), {
    ...current,
    image: own.image || current.image,
  });
  const observed = { ...NOTHING_OBSERVED, objects, newId: () => ZERO_UUID };
  const changes = planChanges(spec, running && validSpec(running, runningPools, current), clusterState, observed);
  return [...findings, ...spec.warnings.map(({ message }) => `Warning: ${message}`), ...changes];
}

function validSpec(...resources: Parameters<typeof buildClusterSpec>) {
  try {
    return buildClusterSpec(...resources);
  } catch (error) {
    if (error instanceof InvalidResourceError) return undefined;
    throw error;
  }
}
