/**
 * Splits a line into headers, key and value. This file does no I/O. Source: org.apache.kafka.tools.LineMessageReader.
 */

import { StateError } from '@skarab/base';
import { JavaPattern } from '@skarab/base/java-regex';
import { isTrue } from '../client-options.ts';

export interface LineRecord {
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: readonly (readonly [string, string | null])[];
}

export class LineReader {
  readonly #parsesKey: boolean;
  readonly #parsesHeaders: boolean;
  readonly #ignoresErrors: boolean;
  readonly #keySeparator: string;
  readonly #headersDelimiter: string;
  readonly #headersSeparator: JavaPattern;
  readonly #headerKeySeparator: string;
  readonly #nullMarker: string | undefined;
  #lineNumber = 0;

  /** @throws StateError if two separators are equal. */
  constructor(properties: ReadonlyMap<string, string>) {
    const separators = {
      'key.separator': properties.get('key.separator') ?? '\t',
      'headers.separator': properties.get('headers.separator') ?? ',',
      'headers.delimiter': properties.get('headers.delimiter') ?? '\t',
      'headers.key.separator': properties.get('headers.key.separator') ?? ':',
    };
    const values = { ...separators, 'null.marker': properties.get('null.marker') };

    const requireDifferent = (a: keyof typeof values, b: keyof typeof values): void => {
      if (values[a] === values[b]) throw new StateError(`${a} and ${b} may not be equal`);
    };

    requireDifferent('headers.delimiter', 'headers.separator');
    requireDifferent('headers.delimiter', 'headers.key.separator');
    requireDifferent('headers.separator', 'headers.key.separator');
    for (const name of Object.keys(separators)) requireDifferent('null.marker', name as keyof typeof separators);
    this.#parsesKey = isTrue(properties.get('parse.key'));
    this.#parsesHeaders = isTrue(properties.get('parse.headers'));
    this.#ignoresErrors = isTrue(properties.get('ignore.error'));
    this.#keySeparator = separators['key.separator'];
    this.#headersDelimiter = separators['headers.delimiter'];
    this.#headersSeparator = new JavaPattern(separators['headers.separator']);
    this.#headerKeySeparator = separators['headers.key.separator'];
    this.#nullMarker = values['null.marker'];
  }

  /** @throws StateError if a separator is missing, unless `ignore.error` is set. */
  read(line: string): LineRecord {
    this.#lineNumber++;
    const headers = this.#parsesHeaders ? this.#upTo(line, 0, this.#headersDelimiter, 'headers delimiter') : undefined;
    const keyStart = headers === undefined ? 0 : headers.length + this.#headersDelimiter.length;
    const key = this.#parsesKey ? this.#upTo(line, keyStart, this.#keySeparator, 'key separator') : undefined;
    const valueStart = keyStart + (key === undefined ? 0 : key.length + this.#keySeparator.length);
    return {
      key: this.#nullable(key),
      value: this.#nullable(line.slice(valueStart)),
      headers: headers === undefined || headers === this.#nullMarker ? [] : this.#headersOf(headers),
    };
  }

  #nullable(text: string | undefined): string | null {
    return text === undefined || text === this.#nullMarker ? null : text;
  }

  #upTo(line: string, start: number, separator: string, name: string): string | undefined {
    const end = line.indexOf(separator, start);
    if (end >= 0) return line.slice(start, end);
    if (this.#ignoresErrors) return undefined;
    throw new StateError(`No ${name} found on line number ${this.#lineNumber}: '${line}'`);
  }

  #headersOf(text: string): [string, string | null][] {
    return this.#headersSeparator.split(text).map((pair) => {
      const end = pair.indexOf(this.#headerKeySeparator);
      if (end < 0) {
        if (this.#ignoresErrors) return [pair, null];
        throw new StateError(`No header key separator found in pair '${pair}' on line number ${this.#lineNumber}`);
      }
      const key = pair.slice(0, end);
      if (key === this.#nullMarker)
        throw new StateError(
          `Header keys should not be equal to the null marker '${this.#nullMarker}' as they can't be null`,
        );
      return [key, this.#nullable(pair.slice(end + this.#headerKeySeparator.length))];
    });
  }
}
