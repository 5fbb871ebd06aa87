/**
 * The CSV format that --export prints and --from-file reads. For a single group, a line is `topic,partition,offset`.
 * Otherwise, each line starts with the group. This file does no I/O.
 *
 * Source: org.apache.kafka.tools.consumer.group.CsvUtils.
 */
import { StateError } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';

export type NewOffset = TopicPartition & { readonly offset: number };

/** Values longer than this are always quoted, as in Kafka's files. */
const MAX_UNQUOTED = 24;

export function formatOffsets(offsets: readonly (NewOffset & { group: string })[], hasGroups: boolean): string {
  return offsets
    .map(({ group, topic, partition, offset }) => {
      const names = (hasGroups ? [group, topic] : [topic]).map(quoted);
      return `${[...names, partition, offset].join(',')}\n`;
    })
    .join('');
}

/**
 * Quotes a value if it is long, or if it contains a character from 0x00 to 0x2C (the comma), such as a space or a
 * quote.
 */
function quoted(text: string): string {
  return text.length > MAX_UNQUOTED || /[\0-,]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/**
 * Parses the CSV text. Lines without a group column belong to `group`.
 *
 * @throws StateError if a line is malformed.
 */
export function parseOffsets(text: string, group: string | undefined): (NewOffset & { group: string })[] {
  return text
    .split(/\r?\n/)
    .filter((line) => line.trim() !== '')
    .map((line) => {
      const fields = [...line.matchAll(/(?:^|,)(?:"((?:[^"]|"")*)"|([^,]*))/g)].map(
        ([, inQuotes, plain]) => inQuotes?.replaceAll('""', '"') ?? plain!.trim(),
      );
      const [owner, topic, partition = '', offset = ''] = fields.length === 3 ? [group, ...fields] : fields;
      if (
        owner === undefined ||
        topic === undefined ||
        fields.length > 4 ||
        !/^\d+$/.test(partition) ||
        !/^-?\d+$/.test(offset)
      )
        throw new StateError(`invalid line '${line}'; expected topic,partition,offset or group,topic,partition,offset`);
      return { group: owner, topic, partition: Number(partition), offset: Number(offset) };
    });
}
