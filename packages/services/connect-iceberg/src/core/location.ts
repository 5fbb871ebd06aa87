/** The locations of files. Iceberg's locations look like URLs, but are not percent-encoded. */
import { PermanentError } from '@skarab/connector';

/** An object in a bucket, or a local file if there is no bucket. */
export interface Location {
  readonly bucket: string | undefined;
  readonly path: string;
}

/** @throws PermanentError for another scheme than file, s3, s3a and s3n. */
export function parseLocation(text: string): Location {
  const [, bucket, key] = /^s3[an]?:\/\/([\w.-]+)(?:\/(.*))?$/s.exec(text) ?? [];
  if (bucket !== undefined) return { bucket, path: key ?? '' };
  const path = text.replace(/^file:(\/\/(?=\/))?/, '');
  if (!/^(\w{2,}:|\/\/)/.test(path)) return { bucket, path };
  throw new PermanentError(`The location ${text} is not supported. Use a directory, or s3://BUCKET/PREFIX.`);
}

export const joinLocation = (directory: string, ...names: string[]): string =>
  [directory.replace(/\/+$/, ''), ...names].join('/');

/** Returns the same string for all spellings of a location. */
export const canonicalOf = (location: string): string =>
  location
    .replace(/^s3[an]:/, 's3:')
    .replace(/^file:/, '')
    .replace(/\/+/g, '/');

export const isInside = (location: string, directory: string): boolean =>
  canonicalOf(location).startsWith(canonicalOf(`${directory}/`)) && !location.includes('/../');
