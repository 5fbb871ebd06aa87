import { bytes, type Serde, type Topic } from '@skarab/client';
import { nullable } from '../core/formats/serdes.ts';

const ANY_KEY = nullable(bytes);

/**
 * Binds the name of a topic to its serdes, as `kafka.topic` does. Without `key`, keys are passed on as bytes, and may
 * be null.
 *
 * @example
 * const orders = topic('orders', { key: text, value: json<Order>() });
 */
export function topic<Value, Key = Uint8Array | null>(
  name: string,
  serdes: { readonly key?: Serde<Key>; readonly value: Serde<Value> },
): Topic<Key, Value> {
  return { name, key: serdes.key ?? (ANY_KEY as Serde<Key>), value: serdes.value };
}
