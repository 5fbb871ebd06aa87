import { messageOf } from '@skarab/base';
import { type NamedSchema, ProtobufSchema, SchemaError } from '@skarab/schemas';
import { messageNamesOf, readProtobufJson } from './core/protobuf-read.ts';
import { SerializationError } from './serialization-error.ts';

/**
 * Decodes Protobuf messages to JSON with the schemas in .proto files, for records that name no schema of a registry.
 */
export class ProtoFiles {
  readonly #schemas = new Map<string, ProtobufSchema>();

  /**
   * `texts` maps the path of each file, as other files import it, to its content.
   *
   * @throws SchemaError, which names the file.
   */
  constructor(texts: ReadonlyMap<string, string>) {
    const inFile = <Result>(path: string, make: () => Result): Result => {
      try {
        return make();
      } catch (error) {
        throw new SchemaError(`${path}: ${messageOf(error)}`);
      }
    };
    const importsOf = new Map(
      Array.from(texts, ([path, text]) => [
        path,
        inFile(path, () => new ProtobufSchema(text, [], path).file.dependency),
      ]),
    );

    for (const [path, text] of texts) {
      const seen = new Set([path]);
      const references = [] as NamedSchema[];
      const add = (name: string): void => {
        if (seen.has(name) || !texts.has(name)) return;
        seen.add(name);
        importsOf.get(name)!.forEach(add);
        references.push({ name, text: texts.get(name)! });
      };
      importsOf.get(path)!.forEach(add);
      const schema = new ProtobufSchema(text, references, path);
      inFile(path, () => schema.validate());
      for (const name of messageNamesOf(schema)) {
        if (this.#schemas.has(name)) throw new SchemaError(`${path}: another file also declares ${name}`);
        this.#schemas.set(name, schema);
      }
    }
  }

  /** The full names of all messages. */
  get messages(): string[] {
    return [...this.#schemas.keys()];
  }

  /**
   * Decodes the bytes of a message to Protobuf's JSON mapping. `message` is its full name.
   *
   * @throws SerializationError
   */
  read(message: string, bytes: Uint8Array): unknown {
    try {
      const schema = this.#schemas.get(message);
      if (schema === undefined) throw new Error('no file declares it');
      return readProtobufJson(schema, message, bytes);
    } catch (error) {
      throw new SerializationError(`cannot read ${message}`, error);
    }
  }
}
