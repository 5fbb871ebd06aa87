/** Finds what lacks a docstring or an example in the API of a published library. Pure. */
import type { Declaration, Member } from './public-api.ts';

/** What users call first. Each needs an example. */
const ENTRY_POINTS: Readonly<Record<string, readonly string[]>> = {
  '@skarab/client': ['Kafka', 'Producer', 'Consumer', 'ShareConsumer', 'Admin'],
  '@skarab/kafkajs': ['Kafka'],
  '@skarab/serde': ['SchemaRegistry', 'avro', 'jsonSchema', 'protobuf'],
  '@skarab/streams': ['Topology', 'topic', 'TestDriver'],
  '@skarab/testing': ['startBroker', 'startCluster', 'KafkaContainer'],
  '@skarab/schema-registry': ['SchemaRegistryServer'],
  '@skarab/gateway': ['GatewayServer'],
  '@skarab/connector': ['defineSource', 'defineSink', 'setting', 'schemaOf', 'SourceRun', 'SinkRun'],
};

/** The classes in which every method, and every overload of it, needs an example. */
const FLUENT_CLASSES: Readonly<Record<string, readonly string[]>> = {
  '@skarab/streams': ['Topology', 'Stream', 'Table', 'GroupedStream', 'GroupedTable', 'Cogroup'],
};

/** Returns one sentence for each missing docstring or example. */
export function missingDocstrings(library: string, api: readonly Declaration[]): string[] {
  const undocumented = api.flatMap((declaration) => [
    ...(declaration.isExported && declaration.docstring === '' ? [declaration.name] : []),
    ...declaration.members
      .filter((member) => docstringOf(api, declaration, member) === '' && !mirrorsKafkajs(library, declaration, member))
      .map(({ name }) => `${declaration.name}.${name}`),
  ]);
  const entryPoints = ENTRY_POINTS[library];
  const hasExample = (entry: string): boolean =>
    api.some(({ name, docstring }) => name === entry && docstring.includes('@example'));
  return [
    ...undocumented.map((name) => `${name} has no docstring`),
    ...(entryPoints?.filter((entry) => !hasExample(entry)).map((entry) => `${entry} has no @example`) ?? [
      'has no entry points in tools/reference/docstrings.ts',
    ]),
    ...methodsWithoutExample(library, api).map((name) => `${name} has no @example`),
  ];
}

function methodsWithoutExample(library: string, api: readonly Declaration[]): string[] {
  return api
    .filter(({ name }) => FLUENT_CLASSES[library]?.includes(name))
    .flatMap(({ name, members }) =>
      members
        .filter(({ kind, docstring }) => kind === 'method' && !docstring.includes('@example'))
        .map((member) => `${name}.${member.name}`),
    );
}

/** As in an editor, a member without a docstring has that of the member that it implements or overrides. */
export function docstringOf(api: readonly Declaration[], { bases }: Declaration, member: Member): string {
  if (member.docstring !== '' || member.kind === 'constructor') return member.docstring;
  const inherited = api.filter(({ name }) => bases.includes(name)).flatMap(({ members }) => members);
  return inherited.find(({ name }) => name === member.name)?.docstring ?? '';
}

/**
 * The adapter's data types and errors repeat those of kafkajs, whose manual its users know. The docstring of such a
 * type covers its fields and its constructor. Methods and options need their own, because behaviour and defaults may
 * differ from kafkajs.
 */
function mirrorsKafkajs(library: string, { name }: Declaration, { kind }: Member): boolean {
  const isOptions = /^(?:Kafka|Producer|Consumer|ConsumerRun|Admin)Config$|Options$/.test(name);
  return library === '@skarab/kafkajs' && kind !== 'method' && !isOptions;
}
