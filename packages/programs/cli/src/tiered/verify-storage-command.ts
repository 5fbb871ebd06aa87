/** `skarab verify-storage`: compares the metadata of remote segments with the object store. */
import { type Command, parseOptions } from '@skarab/command-line';
import { inspectionOptions, parseInspectionRequest, withConfigOption } from './inspection-options.ts';

const options = {
  ...inspectionOptions,
  'delete-orphans': {
    help: 'Delete the orphaned objects. Unlisted and foreign objects are never deleted.',
    noEnv: true,
  },
  json: { help: 'Print the result as JSON.', noEnv: true },
} as const;

export const verifyStorageCommand: Command = {
  name: 'skarab verify-storage',
  summary: 'list the missing and orphaned objects of tiered storage',
  usage: 'FILE --bootstrap-server HOST:PORT [options]',
  description: [
    'Reads the topic __remote_log_metadata, lists the object store, and reports the objects that a segment lacks and those that belong to no ' +
      "segment. The cluster may go on working meanwhile, and may be a JVM cluster with Aiven's plugin. The exit code is 1 if an object is missing, damaged, orphaned or unlisted, or if no segment has some remote offsets.",
    'The user must be allowed to read __remote_log_metadata, and to describe the tiered topics.',
  ],
  options,
  examples: ['skarab verify-storage server.properties --bootstrap-server localhost:9092'],
  run: async (context) => {
    const values = parseOptions(options, withConfigOption(context.args), context.env);
    const request = parseInspectionRequest(values);
    const { verifyStorage } = await import('./verify-storage.ts');
    return verifyStorage({ ...request, deletesOrphans: values['delete-orphans'], isJson: values.json }, context);
  },
};
