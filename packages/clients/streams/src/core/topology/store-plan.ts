import type { Serde } from '@skarab/client';

/** Topic configurations, such as `{ 'retention.ms': '60000' }`. */
export type TopicConfigs = Readonly<Record<string, string>>;

/** The kind of a store, such as key-value or window, with its parameters. All times are in milliseconds. */
export type StoreLayout =
  | { readonly kind: 'key-value'; readonly ttlMs?: number | undefined }
  | { readonly kind: 'versioned'; readonly historyMs: number }
  | {
      readonly kind: 'window';
      readonly sizeMs: number;
      /** Returns the end of a window, if that is not always `sizeMs` after its start. */
      readonly endOf?: ((startMs: number) => number) | undefined;
      readonly retentionMs: number;
      /**
       * The sort order of entries. `time` is best for point lookups of windows, and `key` for scanning all windows of
       * one key.
       */
      readonly order: 'time' | 'key';
      /** Whether a key may have several values with the same timestamp, as in the stores of stream-stream joins. */
      readonly hasDuplicates: boolean;
      /**
       * Whether entries that are exactly as old as the retention are kept. Windows that include both their bounds can
       * need them. Java expires them, and so misses a record that is exactly on the bound.
       */
      readonly isInclusive?: boolean;
    }
  | { readonly kind: 'session'; readonly retentionMs: number; readonly isInclusive?: boolean }
  /**
   * A buffer whose entries have the same bytes as its changelog records. Joins use it for unmatched records, and for
   * records that wait during the grace period.
   */
  | { readonly kind: 'plain' }
  | { readonly kind: 'suppress' };

export interface StorePlan {
  readonly name: string;
  readonly layout: StoreLayout;
  /** The topic from which the store is restored. Undefined if the store has none, and so starts empty. */
  readonly changelog: string | undefined;
  /**
   * The topic configuration of the changelog. It is undefined if there is no changelog, or if a source topic serves as
   * the changelog.
   */
  readonly changelogConfigs: TopicConfigs | undefined;
  /** The topic name that is passed to the serdes. Schema registry serdes derive their subject from it. */
  readonly serdeTopic: string;
  readonly key: Serde<unknown>;
  readonly value: Serde<unknown>;
}

/** A store as the DSL declares it, before the application's ID is known. */
export interface StoreSpec extends Pick<StorePlan, 'name' | 'layout' | 'key' | 'value'> {
  /** Extra topic configuration for the changelog, or false to disable the changelog. */
  readonly changelog: TopicConfigs | false;
  /** The source topic that serves as the store's changelog, if there is one. */
  readonly sourceTopic?: string | undefined;
  readonly isGlobal?: boolean;
}

/** The layout of the store with the `ReplacedValues` of a table. */
export const REPLACED_LAYOUT: StoreLayout = {
  kind: 'window',
  sizeMs: 0,
  retentionMs: 0,
  order: 'key',
  hasDuplicates: false,
};
/** Names the store with the `ReplacedValues` of a table. */
export const replacedNameOf = ({ name }: Pick<StoreSpec, 'name'>): string => `${name}-replaced`;
/** Names the store of the `SortBuffer` of an internal topic. */
export const sortedNameOf = ({ name }: { readonly name: string }): string => `${name}-sorted`;
