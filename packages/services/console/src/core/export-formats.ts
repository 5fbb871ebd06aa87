/** The file formats of an export. Each function returns whole lines. */
import type { ExportFormat, Field, ShownRecord } from '../api/records.ts';
import { cellText, valuesAt } from './columns.ts';
import { isStructured } from './fields.ts';

export interface Layout {
  /** The paths of the fields that get their own column. */
  readonly columns: readonly string[];
  /** Whether records may have a `transaction`. */
  readonly isUncommitted: boolean;
}

export interface FileFormat {
  readonly contentType: string;
  head(layout: Layout): string;
  line(record: ShownRecord, layout: Layout): string;
  /** The last line of a file that lacks records. */
  incomplete(reason: string): string;
}

/** JSON is embedded without parsing, which keeps all digits. Its line breaks can only be between tokens. */
function jsonOf(field: Field): string {
  if (field.format === 'null') return 'null';
  return isStructured(field) ? field.text.replace(/[\r\n]+/g, ' ') : JSON.stringify(field.text);
}

const headersOf = ({ headers }: ShownRecord): string =>
  JSON.stringify(
    headers.map(({ name, value: { format, text } }) => ({ name, value: format === 'null' ? null : text, format })),
  );

const NUMBER = /^[+-]?\d+(\.\d+)?(e[+-]?\d+)?$/i;
/**
 * The places where a spreadsheet would see a formula begin. In locales that separate cells with semicolons, it ignores
 * our quotes, so a cell can also begin after a semicolon or a line break.
 */
const FORMULA = /^(?=\s*[=+\-@＝＋－＠]|[\t\r])|(?<=[;\r\n])(?="?(=|[+\-@]{1,9}[\w(]))/g;

/** Null is an empty cell, and an empty string is a pair of quotes. */
function cellOf(text: string | null): string {
  if (text === null || NUMBER.test(text)) return text ?? '';
  return `"${text.replace(FORMULA, "'").replaceAll('"', '""')}"`;
}

/** Without these columns, the bytes 61 00 62 could not be told from the text 610062. */
const FORMATS = ['keyFormat', 'valueFormat'];

const rowOf = (cells: readonly (string | null)[]): string => `${cells.map(cellOf).join()}\r\n`;
const textOf = ({ format, text }: Field): string | null => (format === 'null' ? null : text);

export const FILE_FORMATS: Readonly<Record<ExportFormat, FileFormat>> = {
  jsonl: {
    contentType: 'application/x-ndjson',
    head: () => '',
    line(record, { columns }) {
      const { partition, offset, timestamp, transaction, key, value } = record;
      const values = valuesAt(record, columns).map((one, index) => [columns[index], one]);
      const fields = columns.length === 0 ? undefined : Object.fromEntries(values);
      const plain = {
        partition,
        offset,
        timestamp,
        transaction,
        keyFormat: key.format,
        valueFormat: value.format,
        fields,
      };
      return `${JSON.stringify(plain).slice(0, -1)},"key":${jsonOf(key)},"value":${jsonOf(value)},"headers":${headersOf(record)}}\n`;
    },
    incomplete: (reason) => `${JSON.stringify({ incomplete: reason })}\n`,
  },
  csv: {
    contentType: 'text/csv; charset=utf-8',
    // Excel needs the byte order mark to recognize UTF-8.
    head: ({ columns, isUncommitted }) =>
      `\ufeff${rowOf(['partition', 'offset', 'time', 'key', 'value', 'headers', ...FORMATS, ...columns, ...(isUncommitted ? ['transaction'] : [])])}`,
    line(record, { columns, isUncommitted }) {
      const { partition, offset, timestamp, transaction = null, key, value } = record;
      const cells = valuesAt(record, columns).map((one) => (one === null ? null : cellText(one)));
      const time = (timestamp >= 0 && new Date(timestamp).toJSON()) || String(timestamp);
      const content = [textOf(key), textOf(value), headersOf(record), key.format, value.format];
      return rowOf([`${partition}`, `${offset}`, time, ...content, ...cells, ...(isUncommitted ? [transaction] : [])]);
    },
    incomplete: (reason) => rowOf([`incomplete: ${reason.replace(/\s+/g, ' ')}`]),
  },
};
