/**
 * Generates the files of `packages/shared/protocol/src/generated`.
 */
import type { KafkaJvm } from '../../tests/harness/kafka-jvm/jvm.ts';
import { apisOf, emitApiCodecs, emitApis, emitDescriptor, emitRequests } from './emit-apis.ts';
import { emitErrors } from './emit-errors.ts';
import { emitFile, MARKER } from './emit-file.ts';
import { emitRecordFields } from './emit-record-fields.ts';
import { emitCoordinatorRecords, emitTypedRecords } from './emit-records.ts';
import { readApis, readErrors } from './java-facts.ts';
import { type PlannedFile, planFiles } from './plan.ts';
import { loadSchemas } from './sources.ts';

/** Returns the text of every file by its path in the output directory. */
export async function generate(jvm: KafkaJvm): Promise<Map<string, string>> {
  const sources = loadSchemas(jvm.libs);
  const planned = planFiles(sources);
  const files = new Map<string, string>();
  const [errors, apiRows] = await Promise.all([readErrors(jvm), readApis(jvm)]);
  const apis = apisOf([...sources.values()].flat(), apiRows);
  for (const { path, messages } of planned) {
    const descriptors = apis.filter(({ request }) => messages.includes(request)).map(emitDescriptor);
    files.set(path, emitFile(messages, path.split('/').length - 1, descriptors));
  }

  files.set('errors.ts', emitErrors(errors));
  files.set('apis.ts', emitApis(apis));
  files.set('codecs.ts', emitApiCodecs(apis, planned));
  files.set('requests.ts', emitRequests(apis, planned));
  const inDirectory = (directory: string): PlannedFile[] =>
    planned.filter(({ path }) => path.startsWith(`records/${directory}/`));
  for (const directory of ['group', 'share', 'transaction']) {
    files.set(`records/${directory}/types.ts`, emitCoordinatorRecords(directory, inDirectory(directory)));
  }

  for (const directory of ['metadata', 'storage']) {
    files.set(`records/${directory}/types.ts`, emitTypedRecords(directory, inDirectory(directory)));
  }

  files.set('index.ts', emitIndex([...files.keys()]));
  // Not in the index, because only a tool needs it.
  files.set('record-fields.ts', emitRecordFields(planned.filter(({ path }) => path.startsWith('records/'))));
  return files;
}

/** Returns the text of `index.ts`, which re-exports every file. */
function emitIndex(paths: readonly string[]): string {
  return [MARKER, ...[...paths].sort().map((path) => `export * from './${path}';`), ''].join('\n');
}
