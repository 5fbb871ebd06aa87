/**
 * Reads the fields of every request, by version, from the layout comments in the generated messages.
 *
 * tools/generate/emit-layout.ts writes these comments, so that the layouts match the code and Kafka's jars are not
 * needed here.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface Versions {
  readonly low: number;
  readonly high: number;
}

export interface FieldLayout {
  readonly name: string;
  /** A primitive type of Kafka's schemas, or the name of a struct. */
  readonly type: string;
  readonly isArray: boolean;
  readonly versions: Versions;
  readonly nullable: Versions | undefined;
  /** Versions in which the field is tagged. */
  readonly tagged: Versions | undefined;
  readonly tag: number;
}

export interface RequestLayout {
  readonly apiKey: number;
  /** Fields by struct name; '' is the request itself. */
  readonly structs: ReadonlyMap<string, readonly FieldLayout[]>;
}

const GENERATED = fileURLToPath(new URL('../../../packages/shared/protocol/src/generated/', import.meta.url));
const LAYOUT = /^\/\*\n \* \w+Request: api key (\d+), versions (\S+),.*\n((?: \* {3}.*\n)*) \*\//m;
const FIELD = /^ \* {3}( *)(\w+) +(\[?)(\w+)\]? *(.*)$/;

/** Returns the layouts of all requests by API key. */
function readLayouts(): ReadonlyMap<number, RequestLayout> {
  const files = readdirSync(GENERATED).filter((name) => /^\d\d-/.test(name));
  const layouts = files.map((name) => parseLayout(readFileSync(join(GENERATED, name), 'utf8'), name));
  return new Map(layouts.map((layout) => [layout.apiKey, layout]));
}

/** @throws Error if the text contains no layout of a request. */
export function parseLayout(text: string, where: string): RequestLayout {
  const [, apiKey, range, rows] = LAYOUT.exec(text) ?? [];
  if (apiKey === undefined || range === undefined || rows === undefined) throw new Error(`${where} contains no layout`);
  const valid = parseVersions(range, Number.POSITIVE_INFINITY);
  const structs = new Map<string, FieldLayout[]>([['', []]]);
  /** The current struct at each depth. */
  const open = [''];
  for (const row of rows.trimEnd().split('\n')) {
    if (row === '') continue;
    const [, indent = '', name, bracket, type, notes = ''] = FIELD.exec(row) ?? [];
    if (name === undefined || type === undefined) throw new Error(`${where}: invalid field: ${row}`);
    const depth = indent.length / 2;
    structs.get(open[depth]!)!.push({ name, type, isArray: bracket === '[', ...versionsOf(notes, valid) });
    open[depth + 1] = type;
    if (/^[A-Z]/.test(type) && !structs.has(type)) structs.set(type, []);
  }
  return { apiKey: Number(apiKey), structs };
}

function versionsOf(notes: string, valid: Versions): Pick<FieldLayout, 'versions' | 'nullable' | 'tagged' | 'tag'> {
  let versions = valid;
  let nullable: string | undefined;
  let tagged: Versions | undefined;
  let tag = -1;
  for (const note of notes.split(', ')) {
    const [, rest] = /^nullable ?(.*)$/.exec(note) ?? [];
    const [, number, range] = /^tag (\d+) in (.*)$/.exec(note) ?? [];
    if (rest !== undefined) nullable = rest;
    else if (range !== undefined) {
      tagged = parseVersions(range, valid.high);
      tag = Number(number);
    } else if (note === 'no version') versions = { low: 0, high: -1 };
    else if (note !== '') versions = parseVersions(note, valid.high);
  }
  const isNullable =
    nullable === undefined ? undefined : nullable === '' ? versions : parseVersions(nullable, valid.high);
  return { versions, nullable: isNullable, tagged, tag };
}

/** Parses `3`, `3+` or `3-7`. */
function parseVersions(text: string, highest: number): Versions {
  const [, low, plus, high] = /^(\d+)(\+)?(?:-(\d+))?$/.exec(text) ?? [];
  if (low === undefined) throw new Error(`invalid version range: ${text}`);
  return { low: Number(low), high: plus === undefined ? Number(high ?? low) : highest };
}

export const has = (versions: Versions | undefined, version: number): boolean =>
  versions !== undefined && version >= versions.low && version <= versions.high;

const layouts = readLayouts();

/** @throws Error for an unknown API key. */
export function layoutOf(apiKey: number): RequestLayout {
  const layout = layouts.get(apiKey);
  if (layout === undefined) throw new Error(`unknown API key ${apiKey}`);
  return layout;
}
