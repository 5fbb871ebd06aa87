/** Converts values to the schema of the open file, for `schema.compatibility`. */
import { isDeepStrictEqual } from 'node:util';
import { fieldOf } from '@skarab/connect-plugins/data';
import { perSchema, type Schema, type StructSchema } from '@skarab/connector';
import type { S3Settings } from '../s3-settings.ts';

export type Project = (value: unknown) => unknown;

const same: Project = (value) => value;

/** Caches the conversion for each pair of source and target schemas. Null means that they are incompatible. */
const conversions = perSchema((from: Schema) => perSchema((to: Schema) => buildConversion(from, to) ?? null));

/**
 * Returns a function that projects values from a record's schema to a file's schema, or undefined if `compatibility`
 * does not allow it.
 */
export function findProjection(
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

/**
 * Builds the conversion between two schemas, or returns undefined. Only structs are converted, by adding and dropping
 * fields.
 */
function buildConversion(from: Schema, to: Schema): Project | undefined {
  if (isDeepStrictEqual(from, to)) return same;
  if (from.type !== 'struct' || to.type !== 'struct' || from.name !== to.name) return undefined;
  return from.optional && !to.optional ? undefined : buildStructConversion(from, to);
}

function buildStructConversion(from: StructSchema, to: StructSchema): Project | undefined {
  const fields: [name: string, project: Project][] = [];
  for (const { name, schema } of to.fields) {
    const source = from.fields.find((field) => field.name === name);
    const hasFallback = schema.optional || schema.defaultValue !== undefined;
    const fallback = hasFallback ? () => schema.defaultValue ?? null : undefined;
    const project = source === undefined ? fallback : buildConversion(source.schema, schema);
    if (project === undefined) return undefined;
    fields.push([name, project]);
  }
  return (value) =>
    value && Object.fromEntries(fields.map(([name, project]) => [name, project(fieldOf(value as never, name))]));
}
