/** What our source adds for sinks, in addition to Debezium's format. Other consumers can ignore all of it. */

/**
 * A schema parameter of an added column. It says what the rows that existed before have in that column: `null`,
 * `unknown`, or `=` and a value in text format. It is present only if the field's default would mislead.
 */
export const BACKFILL = '__skarab.backfill';

/**
 * A schema parameter of a column that was dropped and added again under the same name. Its value is the column's new
 * number. The values that a consumer has for that name belong to the old column.
 */
export const RECREATED = '__skarab.recreated';

/**
 * A header on a record that lacks a TOAST value, because the row was already gone when the source tried to reselect it.
 * A later record deletes or replaces the row.
 */
export const SUPERSEDED = '__skarab.superseded';
