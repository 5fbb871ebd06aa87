/**
 * Loads @bufbuild/protobuf when the first Protobuf schema is used, because it takes longer to load than all the rest of
 * this package.
 */
import { createRequire } from 'node:module';

export type Runtime = typeof import('@bufbuild/protobuf') &
  typeof import('@bufbuild/protobuf/txtpb') &
  typeof import('@bufbuild/protobuf/wkt');

let loaded: Runtime | undefined;

/**
 * Returns the exports of @bufbuild/protobuf and of its modules `txtpb` and `wkt`. The first call loads them
 * synchronously.
 */
export function protobufRuntime(): Runtime {
  if (loaded !== undefined) return loaded;
  const require = createRequire(import.meta.url);
  const modules = ['@bufbuild/protobuf', '@bufbuild/protobuf/txtpb', '@bufbuild/protobuf/wkt'];
  loaded = Object.assign({}, ...modules.map((name) => require(name))) as Runtime;
  return loaded;
}
