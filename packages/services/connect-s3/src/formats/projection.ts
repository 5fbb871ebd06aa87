/** Converts values to the schema of the open file, for `schema.compatibility`. */
import { isDeepStrictEqual } from 'node:util';
import { fieldOf } from '@skarab/connect-plugins/data';
import { perSchema, type Schema, type StructSchema } from '@skarab/connector';
import type { S3Settings } from '../s3-settings.ts';

export type Project = (value: unknown) => unknown;

const same: Project = (value) => value;

/** The conversions by their source and target schemas. Null stands for none. */
const conversions = perSchema((from: Schema) => perSchema((to: Schema) => conversionOf(from, to) ?? null));

/** Returns the conversion of a record's value to the schema of a file, or undefined if the record needs another file. */
export function projectionOf(
  from: Schema | undefined,
  to: Schema | undefined,
  compatibility: S3Settings['schema.compatibility'],
): Project | undefined {
  if (from === to) return same;
  if (from === undefined || to === undefined) return undefined;
  const project = conversions(from)(to) ?? undefined;
  if (project === same) return same;
  if (compatibility === 'NONE' || from.version === undefined || to.version === undefined) return undefined;
  return (compatibility === 'FORWARD' ? from.version > to.version : from.version < to.version) ? project : undefined;
}

/** Only the fields of structs may differ. */
function conversionOf(from: Schema, to: Schema): Project | undefined {
  if (isDeepStrictEqual(from, to)) return same;
  if (from.type !== 'struct' || to.type !== 'struct' || from.name !== to.name) return undefined;
  return from.optional && !to.optional ? undefined : structConversionOf(from, to);
}

function structConversionOf(from: StructSchema, to: StructSchema): Project | undefined {
  const fields: [name: string, project: Project][] = [];
  for (const { name, schema } of to.fields) {
    const source = from.fields.find((field) => field.name === name);
    const hasFallback = schema.optional || schema.defaultValue !== undefined;
    const fallback = hasFallback ? () => schema.defaultValue ?? null : undefined;
    const project = source === undefined ? fallback : conversionOf(source.schema, schema);
    if (project === undefined) return undefined;
    fields.push([name, project]);
  }
  return (value) =>
    value && Object.fromEntries(fields.map(([name, project]) => [name, project(fieldOf(value as never, name))]));
}
