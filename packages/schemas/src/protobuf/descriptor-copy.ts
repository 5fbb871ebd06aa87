/** Copies of descriptors. `clone` of @bufbuild/protobuf works by reflection, which takes longer than parsing their text. */

/** The copy shares its parts with the original. The prototype has the defaults of fields that are not set. */
export function shallowCopy<Message extends object>(message: Message): Message {
  return Object.assign(Object.create(Object.getPrototypeOf(message)), message);
}

/** The copy shares only bytes with the original. */
export function deepCopy<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map(deepCopy) as Value;
  const copy = Object.create(Object.getPrototypeOf(value)) as Value;
  for (const key of Object.keys(value) as (keyof Value)[]) copy[key] = deepCopy(value[key]);
  return copy;
}
