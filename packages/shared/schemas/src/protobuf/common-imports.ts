import type { DescFile } from '@bufbuild/protobuf';
import { getOrInsert } from '@skarab/base';
import { COMMON_PROTOS } from './common-protos.ts';
import { linkProto } from './proto-linker.ts';
import { parseProto } from './proto-parser.ts';
import { protobufRuntime } from './runtime.ts';

const loaded = new Map<string, DescFile>();

/** Returns a file that every schema can import without a reference, such as google/protobuf/timestamp.proto. */
export function commonImport(path: string): DescFile | undefined {
  if (path.startsWith('google/protobuf/')) {
    const name = `file_${path.replace(/\.proto$/, '').replaceAll('/', '_')}`;
    return Reflect.get(protobufRuntime(), name) as DescFile | undefined;
  }
  const text = Object.hasOwn(COMMON_PROTOS, path) ? COMMON_PROTOS[path] : undefined;
  if (text === undefined) return undefined;
  return getOrInsert(loaded, path, () => linkProto(parseProto(path, text), commonImport).registry.getFile(path)!);
}

const WELL_KNOWN = [
  'any',
  'api',
  'descriptor',
  'duration',
  'empty',
  'field_mask',
  'source_context',
  'struct',
  'timestamp',
  'type',
  'wrappers',
];

/** The files whose types Confluent's registry finds even without an import. */
export const COMMON_PATHS: readonly string[] = [
  ...WELL_KNOWN.map((name) => `google/protobuf/${name}.proto`),
  ...Object.keys(COMMON_PROTOS),
];
