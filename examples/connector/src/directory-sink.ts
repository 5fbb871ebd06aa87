import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DataError, defineSink, setting, stringifyJson } from '@skarab/connector';

/** A key comes from outside, and must not lead out of the directory. */
const FILE_NAME = /^[\w@-][\w@.-]{0,199}$/;

/** Keeps a file with the latest value of each key. Writing a record twice does no harm, so a retry needs no care. */
export const directorySink = defineSink({
  className: 'com.example.DirectorySinkConnector',
  settings: { directory: setting.string('The directory that receives a JSON file for each key.') },
  async start({ settings, taskId, reject }) {
    await mkdir(settings.directory, { recursive: true });
    const draft = join(settings.directory, `.draft-${taskId}`);
    return {
      async put(records) {
        for (const record of records) {
          if (typeof record.key !== 'string' || !FILE_NAME.test(record.key)) {
            reject(record, new DataError('The key cannot be the name of a file'));
            continue;
          }
          const file = join(settings.directory, `${record.key}.json`);
          if (record.value === null) await rm(file, { force: true });
          else {
            await writeFile(draft, stringifyJson(record.value), { flush: true });
            await rename(draft, file);
          }
        }
      },
    };
  },
});
