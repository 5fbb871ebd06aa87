/** Models the places in a schema that can have tags: its records and fields. */
import { formatJson, isJsonArray, type JsonNode, type JsonObject } from '../json/json-text.ts';

export type EntityType = 'sr_record' | 'sr_field';

export interface TagPlace {
  readonly type: EntityType;
  readonly path: string;
  /**
   * An alternative path by which this place can be addressed, provided that no other place has the same alternative
   * path.
   */
  readonly otherPath?: string | undefined;
  /** True if another place shares this list of tags. `tagsOf` reports only that other place. */
  readonly isAlias?: boolean;
  readonly list: TagList;
}

export interface TagList {
  /** The object that holds the tags. Places that share their tags have the same owner. */
  readonly owner: object;
  readonly get: () => readonly string[];
  readonly set: (tags: readonly string[]) => void;
}

/** A mutable copy of a schema, whose tags can be edited. */
export interface TaggedDocument {
  readonly places: readonly TagPlace[];
  readonly text: () => string;
}

const ATTRIBUTE = 'confluent:tags';

/**
 * Returns accessors for the tags of a node in an Avro schema or a JSON Schema. Both formats keep tags in the same
 * attribute.
 */
export function tagsInJson(node: JsonObject): TagList {
  const members = node as Map<string, JsonNode>;
  return {
    owner: node,
    get: () => {
      const tags = members.get(ATTRIBUTE);
      return isJsonArray(tags) ? tags.map((tag) => (typeof tag === 'string' ? tag : formatJson(tag))) : [];
    },
    set: (tags) => (tags.length === 0 ? members.delete(ATTRIBUTE) : members.set(ATTRIBUTE, tags)),
  };
}
