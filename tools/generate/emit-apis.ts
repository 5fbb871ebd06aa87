/**
 * Emits the descriptors of APIs, the API table, and the codecs by API key.
 */
import { codec, codecNames, range } from './emit-codec.ts';
import { MARKER } from './emit-file.ts';
import type { ApiRow } from './java-facts.ts';
import { apiName, lowerFirst } from './names.ts';
import type { PlannedFile } from './plan.ts';
import type { Message, Struct } from './schema.ts';

export interface Api {
  readonly request: Message;
  readonly response: Message;
  readonly facts: ApiRow;
}

/** Pairs requests and responses, including removed ones, and sorts them by API key. */
export function apisOf(messages: readonly Message[], rows: readonly ApiRow[]): Api[] {
  const requests = messages.filter(({ kind }) => kind === 'request').sort((a, b) => a.apiKey! - b.apiKey!);
  return requests.map((request) => {
    const response = messages.find(({ kind, apiKey }) => kind === 'response' && apiKey === request.apiKey);
    const facts = rows.find(({ key }) => key === request.apiKey);
    if (response === undefined || facts === undefined)
      throw new Error(`${request.name} has no response or is missing in the API table`);
    return { request, response, facts };
  });
}

/** Returns the text of `apis.ts`. */
export function emitApis(apis: readonly Api[]): string {
  return `${MARKER}
import type { ApiInfo } from '../wire/api-info.ts';

/** API keys by Kafka's names, including those removed in Kafka 4.0. */
export const ApiKey = {
${apis.map(({ facts }) => `  ${facts.constant}: ${facts.key},`).join('\n')}
} as const;

export type ApiKey = (typeof ApiKey)[keyof typeof ApiKey];

/** All APIs that have versions, sorted by key. */
export const apis: readonly ApiInfo[] = [
${served(apis).map(emitRow).join('\n')}
];
`;
}

function served(apis: readonly Api[]): Api[] {
  return apis.filter(({ request }) => request.validVersions !== null);
}

function emitRow(api: Api): string {
  return `  { ${infoOf(api).join(', ')} },`;
}

/** Returns the properties of an API's `ApiInfo`. */
function infoOf({ request, facts }: Api): string[] {
  return [
    `key: ${facts.key}`,
    `name: '${apiName(request.name)}'`,
    `validVersions: ${range(request.validVersions)}`,
    `flexibleVersions: ${range(request.flexibleVersions)}`,
    `latestVersionUnstable: ${request.latestVersionUnstable}`,
    `listeners: [${request.listeners.map((listener) => `'${listener}'`).join(', ')}]`,
    `clusterAction: ${facts.clusterAction}`,
    `forwardable: ${facts.forwardable}`,
  ];
}

/** Returns the descriptor of an API, which is in the file of its messages. */
export function emitDescriptor(api: Api): string {
  const { request, response } = api;
  const properties = [
    ...infoOf(api),
    `encodeRequest: encode${request.name}`,
    `decodeRequest: decode${request.name}`,
    `encodeResponse: encode${response.name}`,
    `decodeResponse: decode${response.name}`,
    `errorCodes: [${errorCodePaths(response)
      .map((path) => `'${path}'`)
      .join(', ')}]`,
  ];
  const name = apiName(request.name);

  return [
    `/** The ${name} API. */`,
    `export const ${lowerFirst(name)}Api: Api<${request.name}, ${response.name}> = {`,
    ...properties.map((property) => `  ${property},`),
    '};',
  ].join('\n');
}

/** Returns where a response has error codes, as property names separated by dots. Arrays on the way are not marked. */
function errorCodePaths({ structs }: Message): string[] {
  const below = ({ fields }: Struct): string[] =>
    fields.flatMap(({ name, type }) => {
      if (name === 'errorCode') return [name];
      const element = type.kind === 'array' ? type.element : type;
      return element.kind === 'struct' ? below(element.struct).map((path) => `${name}.${path}`) : [];
    });
  return below(structs[0]!);
}

/** Returns the text of `codecs.ts`. */
export function emitApiCodecs(apis: readonly Api[], files: readonly PlannedFile[]): string {
  const imports = served(apis).map(({ request, response }) => {
    const { path } = files.find(({ messages }) => messages.includes(request))!;
    return `import { ${[...codecNames(request), ...codecNames(response)].sort().join(', ')} } from './${path}';`;
  });
  const rows = served(apis).map(
    ({ request, response }) => `  [${request.apiKey}, { request: ${codec(request)}, response: ${codec(response)} }],`,
  );
  return `${MARKER}
import { type ApiCodec, asCodec } from '../wire/codec.ts';
${imports.join('\n')}

/** The codecs of requests and responses, by API key. */
export const apiCodecs: ReadonlyMap<number, ApiCodec> = new Map([
${rows.join('\n')}
]);
`;
}

/** Returns the text of `requests.ts`. */
export function emitRequests(apis: readonly Api[], files: readonly PlannedFile[]): string {
  const imports = served(apis).map(({ request }) => {
    const { path } = files.find(({ messages }) => messages.includes(request))!;
    return `import type { ${request.name} } from './${path}';`;
  });
  return `${MARKER}
${imports.join('\n')}

/** The type of each API's request, by the name of the API. */
export interface ApiRequests {
${served(apis)
  .map(({ request }) => `  ${apiName(request.name)}: ${request.name};`)
  .join('\n')}
}
`;
}
