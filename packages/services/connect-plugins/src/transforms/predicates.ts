/** The predicates, which decide whether a transform applies to a record. */
import { ConfigError, definePredicate, setting } from '@skarab/connector';
import { nonEmpty, PACKAGE } from './key-and-value.ts';

export const predicates = [
  definePredicate({
    className: `${PACKAGE}.predicates.HasHeaderKey`,
    settings: {
      name: setting.string('The name of a header that the record must have.', {
        importance: 'MEDIUM',
        check: nonEmpty,
      }),
    },
    create:
      ({ settings }) =>
      (record) =>
        record.headers?.some(({ name }) => name === settings.name) ?? false,
  }),
  definePredicate({
    className: `${PACKAGE}.predicates.RecordIsTombstone`,
    settings: {},
    create: () => (record) => (record.value ?? null) === null,
  }),
  definePredicate({
    className: `${PACKAGE}.predicates.TopicNameMatches`,
    settings: {
      pattern: setting.pattern("A regular expression that all of the topic's name must match.", {
        importance: 'MEDIUM',
      }),
    },
    create({ settings, properties }) {
      if (properties['pattern']!.trim() === '') throw new ConfigError('pattern', '', 'String must be non-empty');
      return (record) => settings.pattern.test(record.topic);
    },
  }),
];
