/**
 * Tags in Avro schemas. The path of a record is its full name, and the path of a field adds the field's name:
 * `com.acme.Order.id`. The namespace is optional.
 */
import { formatJson, isJsonArray, isJsonObject, type JsonNode, parseJson } from '../json/json-text.ts';
import { type TaggedDocument, type TagPlace, tagsInJson } from './tag-place.ts';

/** `text` must be canonical, so that the attribute `name` never includes a namespace. */
export function avroDocument(text: string): TaggedDocument {
  const root = parseJson(text);
  const places: TagPlace[] = [];

  function visit(node: JsonNode | undefined, enclosing: string): void {
    if (isJsonArray(node)) for (const branch of node) visit(branch, enclosing);
    if (!isJsonObject(node)) return;
    if (node.get('type') === 'enum') return;
    visit(node.get('items') ?? node.get('values'), enclosing);
    const fields = node.get('fields');
    if (!isJsonArray(fields)) return;
    const name = String(node.get('name'));
    const namespace = String(node.get('namespace') ?? enclosing);
    const path = namespace === '' ? name : `${namespace}.${name}`;
    places.push({ type: 'sr_record', path, otherPath: name, list: tagsInJson(node) });
    for (const field of fields.filter(isJsonObject)) {
      const end = `.${field.get('name')}`;
      places.push({ type: 'sr_field', path: path + end, otherPath: name + end, list: tagsInJson(field) });
      visit(field.get('type'), namespace);
    }
  }

  visit(root, '');
  return { places, text: () => formatJson(root) };
}
