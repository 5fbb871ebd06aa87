/** Reads JSON with the syntax and the errors of Kafka's JsonConverter. */
import { boundedJson } from '@skarab/base';
import { type JsonSyntax, JsonTokenizer } from '@skarab/base/json';
import { DataError } from '@skarab/connector';

const SYNTAX: JsonSyntax = {
  allowsLeadingZeros: true,
  error: (expected, position) => notJson(`expected ${expected} at character ${position}`),
};

/** A JSON tokenizer whose methods throw a `DataError` for invalid JSON. */
export class JsonCursor extends JsonTokenizer {
  constructor(text: string) {
    super(boundedJson(text), SYNTAX);
  }
}

/** Returns the error for bytes that are not JSON. */
export function notJson(reason: string): DataError {
  return new DataError(`Converting byte[] to Kafka Connect data failed due to serialization error: ${reason}`);
}
