/** Debezium's record format, for the source that writes it and the sinks that read it. */
export { type ChangeEvent, readChangeEvent } from './core/debezium/change-event.ts';
export { BACKFILL, RECREATED, SUPERSEDED } from './core/debezium/extensions.ts';
export { nameUuid } from './core/debezium/name-uuid.ts';
export { placeholderBytes, placeholderTest } from './core/debezium/placeholders.ts';
