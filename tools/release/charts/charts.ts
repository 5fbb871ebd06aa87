/**
 * Assembles the Helm charts from the templates in deploy/helm: one for a cluster, one for each service, one for the
 * operator, and one for its CRDs.
 */
import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { operatorRbacRules } from '@skarab/operator/chart';
import type { ServiceCode, ServiceDefinition } from '@skarab/service';
import { PROGRAM } from '../../pack/published.ts';
import { LEGAL_FILES, manifestOf, root } from '../../pack/workspaces.ts';
import { type Entry, under, writeTar } from '../archive.ts';
import { type Schema, valuesLines } from './schema.ts';
import { clusterValues, crdValues, operatorValues, serviceValues } from './values.ts';

interface Chart {
  readonly name: string;
  readonly description: string;
  /** What the templates read from Chart.yaml. `kind` is their directory. */
  readonly annotations: Readonly<Record<string, string> & { kind: 'cluster' | 'service' | 'operator' | 'crds' }>;
  readonly values: Schema;
  /** Further files, by their paths in the chart. */
  readonly files?: Readonly<Record<string, string>>;
}

const load = (path: string) => import(pathToFileURL(join(root, path)).href);

async function serviceChart(definitionPath: string, image: string): Promise<Chart> {
  const definition = Object.values<ServiceDefinition>(await load(definitionPath))[0]!;
  const code: ServiceCode = (await load(join(dirname(definitionPath), 'index.ts'))).serviceCode;
  const { name, title, defaultPort, bootstrapProperty } = definition;
  return {
    name: `skarab-${name}`,
    description: `Skarab's ${title}, for any Kafka cluster`,
    annotations: { kind: 'service', command: name, port: String(defaultPort), bootstrapProperty },
    values: serviceValues(definition, code, image),
  };
}

function operatorChart(image: string): Chart {
  return {
    name: 'skarab-operator',
    description: "Runs Skarab clusters from Strimzi's resources",
    annotations: { kind: 'operator' },
    values: operatorValues(image),
    files: { 'rules.json': JSON.stringify(operatorRbacRules()) },
  };
}

function crdChart(): Chart {
  const crds = globSync('packages/services/operator/crds/*.yaml', { cwd: root }).sort();
  return {
    name: 'skarab-operator-crds',
    description: "The CRDs of Skarab's operator",
    annotations: { kind: 'crds' },
    values: crdValues(),
    files: Object.fromEntries(crds.map((path) => [`files/${basename(path)}`, readFileSync(join(root, path), 'utf8')])),
  };
}

/** The files of deploy/helm/common that each kind of chart has. */
const COMMON_TEMPLATES: Readonly<Record<Chart['annotations']['kind'], readonly string[]>> = {
  cluster: ['*'],
  service: ['*'],
  operator: ['_helpers.tpl', 'disruption-budget.yaml', 'network-policy.yaml', 'pod-monitor.yaml'],
  crds: [],
};

function entriesOf({ name, description, annotations, values, files }: Chart, version: string): Entry[] {
  const common = COMMON_TEMPLATES[annotations.kind].map((pattern) => `deploy/helm/common/${pattern}`);
  const templates = globSync([...common, `deploy/helm/${annotations.kind}/*`], { cwd: root });
  const identity = { apiVersion: 'v2', name, description, version, appVersion: version };
  const texts = {
    // The pods' `sleep` lifecycle action needs this Kubernetes version.
    'Chart.yaml': JSON.stringify({ ...identity, kubeVersion: '>=1.30.0-0', annotations }, null, 2),
    'values.yaml': valuesLines(values).join('\n'),
    'values.schema.json': JSON.stringify({ $schema: 'http://json-schema.org/draft-07/schema#', ...values }),
    ...files,
  };
  return under(name, [
    ...Object.entries(texts).map(([path, text]) => ({ path, mode: 0o644, content: `${text}\n` })),
    ...templates.map((path) => ({ path: `templates/${basename(path)}`, mode: 0o644, file: join(root, path) })),
    ...LEGAL_FILES.map((path) => ({ path, mode: 0o644, file: join(root, path) })),
  ]);
}

/**
 * Writes each chart to `NAME-chart-VERSION.tgz` in a directory, and returns the paths by the names of the charts.
 * `image` is the default of `image.repository`.
 */
export async function buildCharts(directory: string, image = 'localhost/skarab'): Promise<Map<string, string>> {
  const { version } = manifestOf(PROGRAM);
  const services = globSync('packages/services/*/src/definition.ts', { cwd: root }).sort();
  const description = 'A Kafka cluster of Skarab nodes, without an operator';
  const charts: Chart[] = [
    { name: 'skarab', description, annotations: { kind: 'cluster' }, values: clusterValues(image) },
    ...(await Promise.all(services.map((path) => serviceChart(path, image)))),
    operatorChart(image),
    crdChart(),
  ];
  const paths = new Map(charts.map(({ name }) => [name, join(directory, `${name}-chart-${version}.tgz`)]));
  for (const chart of charts) await writeTar(paths.get(chart.name)!, entriesOf(chart, version), 9);
  return paths;
}
