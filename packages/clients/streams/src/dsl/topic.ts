import { bytes, type Deserializer, type Serde, type Serializer } from '@skarab/client';
import { nullable } from '../core/formats/serdes.ts';

const ANY_KEY = nullable(bytes);

/** A topic with its serdes. `Written` differs from `Value` for Protobuf, which writes objects with fields left out. */
export interface StreamsTopic<Key, Value, Written = Value> {
  /** The name of the topic. */
  readonly name: string;
  /** The serde of the keys. */
  readonly key: Serde<Key>;
  /** The serde of the values. */
  readonly value: Deserializer<Value> & Serializer<Written> & Pick<Serde<unknown>, 'prepareTopic'>;
}

/**
 * Binds the name of a topic to its serdes, as `kafka.topic` does. Without `key`, keys are passed on as bytes, and may
 * be null.
 *
 * @example
 * const orders = topic('orders', { key: text, value: json<Order>() });
 */
export function topic<Value, Key = Uint8Array | null, Written = Value>(
  name: string,
  serdes: { readonly key?: Serde<Key>; readonly value: StreamsTopic<Key, Value, Written>['value'] },
): StreamsTopic<Key, Value, Written> {
  return { name, key: serdes.key ?? (ANY_KEY as Serde<Key>), value: serdes.value };
}
