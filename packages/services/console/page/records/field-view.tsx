import { useState } from 'preact/hooks';
import type { Field } from '../../src/api/records.ts';
import { SHOWN_LENGTH } from '../../src/core/json-text.ts';
import { download } from '../shared/download.ts';
import { size } from '../shared/format.ts';
import { Json, Marked } from '../shared/json.tsx';
import { Code } from '../shared/layout.tsx';
import { notify } from '../shared/toast.tsx';
import { isJsonField, placeholderFor, searchedText } from './field-text.tsx';
import { SchemaLink } from './schema-link.tsx';

const FORMATS: Record<Field['format'], string> = {
  null: 'No bytes',
  text: 'Text',
  json: 'JSON',
  schema: 'Decoded by its schema',
  protobuf: 'Protobuf',
  msgpack: 'MessagePack',
  int32: 'Read as a 32-bit integer',
  int64: 'Read as a 64-bit integer',
  float: 'Read as a float',
  double: 'Read as a double',
  uuid: 'UUID',
  bytes: 'Bytes',
  hidden: 'Hidden',
  oversized: 'Not decoded',
};

function bytesOf(base64: string): Uint8Array<ArrayBuffer> {
  const binary = atob(base64);
  return new Uint8Array(binary.length).map((_, index) => binary.charCodeAt(index));
}

/**
 * Decodes bytes as UTF-8, with dots for control characters. Binary formats such as Protobuf are often mostly readable.
 */
const readable = (bytes: Uint8Array): string => new TextDecoder().decode(bytes).replace(/[^\P{Cc}\t\n\r]/gu, '·');

/** Returns the start of a field in the chosen display form: Base64, Hex, Text, or else the server's decoded text. */
function textOf({ text, base64 = '' }: Field, form: string | undefined): string {
  const beginning = base64.slice(0, 4 * Math.ceil(SHOWN_LENGTH / 3));
  if (form === 'Base64') return beginning;
  if (form === 'Hex') return Array.from(bytesOf(beginning), (byte) => byte.toString(16).padStart(2, '0')).join(' ');
  return form === 'Text' ? readable(bytesOf(beginning)) : text.slice(0, SHOWN_LENGTH);
}

/**
 * Downloads the field as a file: its raw bytes if `isStored` is set, otherwise its decoded and possibly masked text.
 */
const save = (name: string, { text, base64 }: Field, isStored: boolean): void =>
  download(name, new Blob([isStored ? bytesOf(base64!) : text], { type: 'application/octet-stream' }));

interface Props {
  readonly title: string;
  readonly field: Field;
  /** The URL of the stored bytes. */
  readonly url: string;
}

/** Shows a record's key or value, with buttons to choose the display form. */
export function FieldView({ title, field, url }: Props) {
  const { format, base64, note } = field;
  const isJson = isJsonField(field);
  const forms = [
    ...(isJson ? ['Formatted'] : []),
    ...(format === 'bytes' && base64 ? [] : ['Plain']),
    ...(base64 ? ['Hex', 'Base64'] : []),
    ...(format === 'bytes' && base64 ? ['Text'] : []),
  ];

  const [chosen, choose] = useState('');
  const form = forms.includes(chosen) ? chosen : forms[0];
  const isStored = form !== 'Formatted' && form !== 'Plain';
  const text = textOf(field, form);
  const isWhole = (isStored ? field.size : field.text.length) <= SHOWN_LENGTH;

  const copy = () =>
    navigator.clipboard.writeText(text).then(
      () => notify(`The ${title.toLowerCase()} was copied.`),
      () => notify('The browser does not allow copying.'),
    );

  return (
    <section aria-label={title}>
      <div class="toolbar">
        <h3>{title}</h3>
        <small>
          {field.schemaId === undefined ? FORMATS[format] : <SchemaLink id={field.schemaId} />}
          {format !== 'null' && ` · ${size(field.size)}`}
        </small>
        <div class="actions small">
          {forms.length > 1 &&
            forms.map((one) => (
              <button key={one} type="button" aria-pressed={one === form} onClick={() => choose(one)}>
                {one}
              </button>
            ))}
          {format === 'oversized' && (
            <a class="button" href={url} download={title.toLowerCase()}>
              Download all
            </a>
          )}
          {isSecureContext && isWhole && text !== '' && (
            <button type="button" onClick={copy}>
              Copy
            </button>
          )}
        </div>
      </div>
      {!isWhole && (
        <div class="toolbar">
          <small>This is only the beginning.</small>
          <button type="button" onClick={() => save(title.toLowerCase(), field, isStored)}>
            Download all
          </button>
        </div>
      )}
      <Code>
        {placeholderFor(field) ??
          (form === 'Formatted' ? (
            <Json text={text} marked={searchedText()} />
          ) : (
            <Marked text={text} marked={searchedText()} />
          ))}
      </Code>
      {note && <small>{note}</small>}
    </section>
  );
}
