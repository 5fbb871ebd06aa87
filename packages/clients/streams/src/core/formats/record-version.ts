import { Buffer } from 'node:buffer';
import { checkVersion } from '@skarab/base';
import type { InputRecord } from '../task/task-ports.ts';

/** The header with the version of what we add to Java's internal records, in decimal. The first version has none. */
const HEADER = '__streams.version';

/** @throws NewerFormatError */
export function checkRecordVersion({ headers }: InputRecord): void {
  for (const { key, value } of headers)
    if (key === HEADER)
      checkVersion(
        'streams-records',
        value && Buffer.from(value).toString(),
        'a record of a changelog or repartition topic',
      );
}
