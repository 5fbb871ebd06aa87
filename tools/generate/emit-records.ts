/**
 * Emits the tables of record types, for coordinators (with keys and values) and for logs without keys.
 */
import { codec, codecNames, range } from './emit-codec.ts';
import { MARKER } from './emit-file.ts';
import { constantName } from './names.ts';
import type { PlannedFile } from './plan.ts';
import type { Message } from './schema.ts';

interface RecordType {
  readonly id: number;
  readonly name: string;
  /** The messages of the type, and the module they are in. */
  readonly messages: readonly Message[];
  readonly module: string;
}

/** Returns the text of a coordinator's `types.ts`, which maps record types to the codecs of key and value. */
export function emitCoordinatorRecords(prefix: string, files: readonly PlannedFile[]): string {
  const types = files.map(({ path, messages }) => {
    const key = messages.find(({ kind }) => kind === 'coordinator-key')!;
    const value = messages.find(({ kind }) => kind === 'coordinator-value')!;
    return { id: key.apiKey!, name: key.name.replace(/Key$/, ''), messages: [key, value], module: moduleOf(path) };
  });
  return emitTable(
    prefix,
    'CoordinatorRecordCodec',
    'The types of coordinator records: the int16 before the key.',
    types,
    (type) => {
      const [key, value] = type.messages as [Message, Message];
      return `key: ${codec(key)}, keyVersions: ${range(key.validVersions)}, value: ${codec(value)}, valueVersions: ${range(value.validVersions)}`;
    },
  );
}

/** Returns the text of `types.ts` for a log whose records have no keys, which maps record types to codecs. */
export function emitTypedRecords(prefix: string, files: readonly PlannedFile[]): string {
  const types = files.flatMap(({ path, messages }) =>
    messages
      .filter(({ kind, apiKey }) => kind === 'metadata' && apiKey !== null)
      .map((message) => ({ id: message.apiKey!, name: message.name, messages: [message], module: moduleOf(path) })),
  );
  return emitTable(
    prefix,
    'TypedRecordCodec',
    'The types of records: the varint before the version.',
    types,
    ({ messages: [message] }) => {
      return `versions: ${range(message!.validVersions)}, codec: ${codec(message!)}`;
    },
  );
}

function emitTable(
  prefix: string,
  rowType: string,
  about: string,
  unsorted: readonly RecordType[],
  cells: (type: RecordType) => string,
): string {
  const types = [...unsorted].sort((a, b) => a.id - b.id);
  const constant = `${prefix.charAt(0).toUpperCase()}${prefix.slice(1)}RecordType`;
  const imports = types.map(
    ({ messages, module }) => `import { ${messages.flatMap(codecNames).sort().join(', ')} } from '${module}';`,
  );

  return `${MARKER}
import { asCodec, type ${rowType} } from '../../../wire/codec.ts';
${imports.join('\n')}

/** ${about} */
export const ${constant} = {
${types.map(({ id, name }) => `  ${constantName(name)}: ${id},`).join('\n')}
} as const;

/** A known type. */
export type ${constant} = (typeof ${constant})[keyof typeof ${constant}];

/** Codecs, by type. */
export const ${prefix}RecordCodecs: ReadonlyMap<number, ${rowType}> = new Map([
${types.map((type) => `  [${type.id}, { type: ${type.id}, name: '${type.name}', ${cells(type)} }],`).join('\n')}
]);
`;
}

function moduleOf(path: string): string {
  return `./${path.split('/').at(-1)}`;
}
