/**
 * Reads and changes the tags in a schema, such as `PII` on a field. Data contract rules select fields by their tags.
 * Paths follow Confluent's registry.
 */
import { AvroSchema } from '../avro/avro-schema.ts';
import { type ParsedSchema, SchemaError } from '../schema.ts';
import { avroDocument } from './avro-tags.ts';
import { jsonDocument, withoutBranches } from './json-tags.ts';
import { protobufDocument } from './protobuf-tags.ts';
import type { EntityType, TaggedDocument, TagList, TagPlace } from './tag-place.ts';

export interface SchemaEntity {
  readonly entityPath: string;
  readonly entityType: EntityType;
}

/** The tags of one record or field. */
export interface SchemaTags {
  readonly schemaEntity: SchemaEntity;
  readonly tags: readonly string[];
}

/**
 * The maximum length of a tag path. Each path repeats the names of all enclosing parts, so without limits the paths
 * could take gigabytes.
 */
const MAX_PATH_LENGTH = 2000;
const MAX_TOTAL_LENGTH = 2_000_000;

const DOCUMENTS = { AVRO: avroDocument, JSON: jsonDocument, PROTOBUF: protobufDocument };

/**
 * Returns every record and field that has tags. `withReferences` includes the referenced types of an Avro schema.
 *
 * @throws SchemaError if paths are too long.
 */
export function tagsOf(schema: ParsedSchema, { withReferences = false } = {}): SchemaTags[] {
  const text = withReferences && schema instanceof AvroSchema ? schema.completeText() : schema.canonicalText();
  let totalLength = 0;
  return DOCUMENTS[schema.type](text).places.flatMap((place) => {
    const tags = place.isAlias ? [] : [...new Set(place.list.get())];
    if (tags.length === 0) return [];
    if (place.path.length > MAX_PATH_LENGTH)
      throw new SchemaError(`The path of a tag is longer than ${MAX_PATH_LENGTH} characters`);
    totalLength += place.path.length;
    if (totalLength > MAX_TOTAL_LENGTH)
      throw new SchemaError(`The paths of the tags are longer than ${MAX_TOTAL_LENGTH} characters in all`);
    return [{ schemaEntity: { entityPath: place.path, entityType: place.type }, tags }];
  });
}

/** Tags to add to a record or field. If `isRemoval` is true, they are removed instead. */
export interface TagChange extends SchemaTags {
  readonly isRemoval: boolean;
}

/**
 * Applies the changes in order and returns the new text of the schema.
 *
 * @throws SchemaError if a path does not name exactly one record or field.
 */
export function withTags(schema: ParsedSchema, changes: readonly TagChange[]): string {
  const document = DOCUMENTS[schema.type](schema.canonicalText());
  const find = finderOf(document);
  const changed = new Map<object, { readonly list: TagList; readonly own: Set<string> }>();
  for (const { schemaEntity, tags, isRemoval } of changes) {
    const { list } = find(schemaEntity);
    const own = changed.get(list.owner)?.own ?? new Set(list.get());
    changed.set(list.owner, { list, own });
    for (const tag of tags)
      if (isRemoval) own.delete(tag);
      else own.add(tag);
  }
  for (const { list, own } of changed.values()) list.set([...own]);
  return document.text();
}

function finderOf({ places }: TaggedDocument): (entity: SchemaEntity) => TagPlace {
  const named = places.filter(({ path }) => path.length <= MAX_PATH_LENGTH);
  const byPath = Map.groupBy(named, ({ type, path }) => `${type} ${path}`);
  const byOtherPath = Map.groupBy(named, ({ type, path, otherPath = path }) => `${type} ${otherPath}`);
  return ({ entityType, entityPath }) => {
    const path = entityPath.replace(/^\./, '');
    const [place, other] =
      byPath.get(`${entityType} ${path}`) ?? byOtherPath.get(`${entityType} ${withoutBranches(path)}`) ?? [];
    if (place === undefined) throw new SchemaError(`No matching path '${entityPath}' found in the schema`);
    if (other !== undefined) throw new SchemaError(`The path '${entityPath}' matches several parts of the schema`);
    return place;
  };
}
