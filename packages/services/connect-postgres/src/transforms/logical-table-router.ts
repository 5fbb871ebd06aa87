/** Sends the changes of several tables, such as shards or partitions, to one topic. */

import { getOrInsert } from '@skarab/base';
import {
  ConfigError,
  DataError,
  defineTransform,
  perSchema,
  type SettingsOf,
  type StructSchema,
  schemaOf,
  setting,
} from '@skarab/connector';
import { ADJUSTMENT_MODES, adjustSchemaName } from '../core/name-adjustment.ts';
import { renamed } from '../core/patterns.ts';
import { isChangeEvent } from './change-event.ts';

/** The size at which the route cache is cleared, because a sink may see any number of topics. */
const MAX_ROUTES = 10_000;

const settingsWith = (keyField: string) => ({
  'topic.regex': setting.pattern('Matches the topics whose records are routed.'),
  'topic.replacement': setting.string('The new topic. `$1` stands for the first group of `topic.regex`.'),
  'key.enforce.uniqueness': setting.boolean(
    'Whether keys get a field that names their table, so that the keys of two tables differ.',
    { default: true },
  ),
  'key.field.name': setting.string('The name of that field.', { default: keyField }),
  'key.field.regex': setting.pattern(
    'Matches the old topic, for `key.field.replacement`. Without a match, the field has the old topic.',
    { default: null },
  ),
  'key.field.replacement': setting.string(
    'The value of that field. `$1` stands for the first group of `key.field.regex`.',
    { default: null },
  ),
  'schema.name.adjustment.mode': setting.choice(
    'Whether characters that Avro forbids in the new names of schemas are replaced.',
    ADJUSTMENT_MODES,
    { default: 'none' },
  ),
});

/**
 * Computes the new topic name and schema mappings for one original topic. The new name is empty if `topic.regex` does
 * not match.
 */
function createRoute(old: string, settings: SettingsOf<ReturnType<typeof settingsWith>>) {
  const keyRegex = settings['key.field.regex'];
  const keyReplacement = settings['key.field.replacement'];
  const added = settings['key.enforce.uniqueness']
    ? [{ name: settings['key.field.name'], schema: schemaOf.string() }]
    : [];

  const topic = renamed(old, settings['topic.regex'], settings['topic.replacement']) ?? '';
  const nameOf = (part: string): string =>
    adjustSchemaName(`${topic}.${part}`, settings['schema.name.adjustment.mode']);
  const table = keyRegex && keyReplacement ? (renamed(old, keyRegex, keyReplacement) ?? old) : old;

  return {
    topic,
    keyPart: Object.fromEntries(added.map(({ name }) => [name, table])),
    keySchemaOf: perSchema((key: StructSchema) => ({
      ...key,
      name: nameOf('Key'),
      fields: [...key.fields, ...added],
    })),
    envelopeOf: perSchema((envelope: StructSchema) => ({
      ...envelope,
      name: nameOf('Envelope'),
      fields: envelope.fields.map(({ name, schema }) => ({
        name,
        schema: name === 'before' || name === 'after' ? { ...schema, name: nameOf('Value') } : schema,
      })),
    })),
  };
}

function router(className: string, keyField: string) {
  return defineTransform({
    className,
    settings: settingsWith(keyField),
    create({ settings, properties }) {
      const keyReplacement = settings['key.field.replacement'];
      if (properties['key.field.regex']?.trim() && !keyReplacement)
        throw new ConfigError(
          'key.field.replacement',
          keyReplacement,
          'key.field.replacement must be non-empty if key.field.regex is set.',
        );

      const routes = new Map<string, ReturnType<typeof createRoute>>();

      return (record) => {
        if (routes.size >= MAX_ROUTES) routes.clear();
        const { topic, keyPart, keySchemaOf, envelopeOf } = getOrInsert(routes, record.topic, () =>
          createRoute(record.topic, settings),
        );
        if (topic === '') return record;
        const valueSchema = isChangeEvent(record) ? envelopeOf(record.valueSchema) : record.valueSchema;
        if (record.key == null) return { ...record, topic, keySchema: undefined, valueSchema };
        if (record.keySchema?.type !== 'struct')
          throw new DataError('Only Struct objects supported for [Updating schema]');
        return {
          ...record,
          topic,
          keySchema: keySchemaOf(record.keySchema),
          key: { ...record.key, ...keyPart },
          valueSchema,
        };
      };
    },
  });
}

export const byLogicalTableRouter = router(
  'io.debezium.transforms.ByLogicalTableRouter',
  '__dbz__physicalTableIdentifier',
);
/** Debezium's new name for the same transform. */
export const toLogicalTopicRouter = router('io.debezium.transforms.ToLogicalTopicRouter', '__dbz__sourceIdentifier');
