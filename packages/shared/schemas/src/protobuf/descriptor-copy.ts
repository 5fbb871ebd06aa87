/** Copies descriptors. `clone` of @bufbuild/protobuf uses reflection, and is slower than parsing the text again. */

/** The copy shares its children with the original. It keeps the prototype, which holds the defaults of unset fields. */
export function shallowCopy<Message extends object>(message: Message): Message {
  return Object.assign(Object.create(Object.getPrototypeOf(message)), message);
}

/** The copy shares only byte arrays with the original. */
export function deepCopy<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map(deepCopy) as Value;
  const copy = Object.create(Object.getPrototypeOf(value)) as Value;
  for (const key of Object.keys(value) as (keyof Value)[]) copy[key] = deepCopy(value[key]);
  return copy;
}
