/** The geometric types of PostgreSQL and PostGIS, as well-known binary (WKB). */
import { Buffer } from 'node:buffer';
import { schemaOf } from '@skarab/connector';
import { type ColumnType, debezium, OPTIONAL } from './column-type.ts';

const POINT = 1;
const LINE_STRING = 2;
const POLYGON = 3;
const HAS_SRID = 0x20000000;

const numbersOf = (text: string): number[] => (text.match(/[^()[\]{}<>,]+/g) ?? []).map(Number);

/**
 * Encodes little-endian WKB. `header` holds the geometry type and the element counts, which precede the coordinates.
 */
function encodeWkb(header: readonly number[], coordinates: readonly number[]): Buffer {
  const bytes = Buffer.alloc(1 + 4 * header.length + 8 * coordinates.length, 1);
  let at = 1;
  for (const word of header) at = bytes.writeUInt32LE(word, at);
  for (const coordinate of coordinates) at = bytes.writeDoubleLE(coordinate, at);
  return bytes;
}

const lineString = (coordinates: readonly number[]): Buffer =>
  encodeWkb([LINE_STRING, coordinates.length / 2], coordinates);

function polygon(coordinates: readonly number[]): Buffer {
  const isClosed = coordinates[0] === coordinates.at(-2) && coordinates[1] === coordinates.at(-1);
  const ring = isClosed ? coordinates : [...coordinates, ...coordinates.slice(0, 2)];
  return encodeWkb([POLYGON, 1, ring.length / 2], ring);
}

const pointSchema = schemaOf.struct(
  { x: schemaOf.float64(), y: schemaOf.float64(), wkb: schemaOf.bytes(OPTIONAL), srid: schemaOf.int32(OPTIONAL) },
  debezium('data.geometry.Point', { doc: 'Geometry (POINT)' }),
);
const pointOf = ([x, y]: readonly number[]) => ({ x, y, wkb: encodeWkb([POINT], [x!, y!]), srid: null });

const geometrySchema = schemaOf.struct(
  {
    wkb: schemaOf.bytes(),
    srid: schemaOf.int32(OPTIONAL),
    extensions: schemaOf.map(schemaOf.string(), schemaOf.string(), OPTIONAL),
  },
  debezium('data.geometry.Geometry', { version: 2, doc: 'Geometry', optional: true }),
);

const placeholder = (wkb: Buffer) => ({ wkb, srid: null, extensions: null });

function shape(type: string, zero: string, encode: (coordinates: number[]) => Buffer): ColumnType {
  const parse = (text: string) => {
    const extensions = new Map([['type', type]]);
    if (type === 'path') extensions.set('closed', String(text.startsWith('(')));
    return { wkb: encode(numbersOf(text)), srid: null, extensions };
  };
  return {
    schema: geometrySchema,
    parse,
    zero,
    placeholder,
    absent: { ...parse(zero), extensions: new Map([['type', type]]) },
  };
}

/** The PostGIS `geometry` type, whose text format is extended WKB in hexadecimal. */
const geometry: ColumnType = {
  schema: geometrySchema,
  parse: (text) => {
    const wkb = Buffer.from(text, 'hex');
    const word = (at: number): number => (wkb[0] === 1 ? wkb.readInt32LE(at) : wkb.readInt32BE(at));
    return { wkb, srid: (word(1) & HAS_SRID) === 0 ? null : word(5), extensions: null };
  },
  zero: '010700000000000000',
  placeholder,
};

export const GEOMETRIC_TYPES: Readonly<Record<string, ColumnType>> = {
  point: { schema: pointSchema, parse: (text) => pointOf(numbersOf(text)), zero: '(0,0)' },
  lseg: shape('lseg', '[(0,0),(1,0)]', lineString),
  path: shape('path', '[(0,0),(1,0)]', lineString),
  polygon: shape('polygon', '((0,0),(1,0),(0,1))', polygon),
  box: shape('box', '(0,0),(1,1)', ([x1, y1, x2, y2]) =>
    encodeWkb([POLYGON, 1, 5], [x1!, y1!, x1!, y2!, x2!, y2!, x2!, y1!, x1!, y1!]),
  ),
  circle: {
    schema: schemaOf.struct(
      { center: pointSchema, radius: schemaOf.float64() },
      debezium('data.geometry.Circle', { doc: 'Geometry (CIRCLE)', optional: true }),
    ),
    parse: (text) => ({ center: pointOf(numbersOf(text)), radius: numbersOf(text)[2] }),
    zero: '<(0,0),0>',
  },
  line: {
    schema: schemaOf.struct(
      { a: schemaOf.float64(), b: schemaOf.float64(), c: schemaOf.float64() },
      debezium('data.geometry.Line', { doc: 'Geometry (LINE)', optional: true }),
    ),
    parse: (text) => {
      const [a, b, c] = numbersOf(text);
      return { a, b, c };
    },
    zero: '{0,1,0}',
  },
  geometry,
  geography: {
    ...geometry,
    schema: schemaOf.struct(
      geometrySchema.fields.slice(0, 2),
      debezium('data.geometry.Geography', { doc: 'Geography' }),
    ),
  },
};
