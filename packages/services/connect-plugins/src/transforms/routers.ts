/** The transforms that decide where a record goes: RegexRouter, TimestampRouter and Filter. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the placeholders are those of the settings.
import { messageOf } from '@skarab/base';
import { dateFormat } from '@skarab/base/dates';
import { ConfigError, DataError, defineTransform, setting } from '@skarab/connector';
import { LruCache } from '../core/data/lru-cache.ts';
import { PACKAGE } from './key-and-value.ts';
import { datePatternProblem } from './timestamp-converter.ts';

const TOPIC_CACHE_SIZE = 1000;

export const regexRouter = defineTransform({
  className: `${PACKAGE}.RegexRouter`,
  settings: {
    regex: setting.pattern('A regular expression. A topic is renamed if all of its name matches.'),
    replacement: setting.string('The new name, in which `$1` or `${name}` stands for a group of the expression.'),
  },
  create({ settings: { regex, replacement } }) {
    try {
      regex.checkReplacement(replacement);
    } catch (error) {
      throw new ConfigError('replacement', replacement, messageOf(error));
    }
    const names = new LruCache<string, string>(TOPIC_CACHE_SIZE);
    return (record) => {
      let topic = names.get(record.topic);
      if (topic === undefined) {
        // As on the JVM, the whole topic name must match, but only the first match is replaced. With a reluctant
        // quantifier such as `.*?`, the first match may be only part of the name.
        topic = regex.test(record.topic) ? regex.replaceFirst(record.topic, replacement) : record.topic;
        names.set(record.topic, topic);
      }
      return topic === record.topic ? record : { ...record, topic };
    };
  },
});

export const timestampRouter = defineTransform({
  className: `${PACKAGE}.TimestampRouter`,
  settings: {
    'topic.format': setting.string('The new name of the topic, with the placeholders `${topic}` and `${timestamp}`.', {
      default: '${topic}-${timestamp}',
      importance: 'HIGH',
    }),
    'timestamp.format': setting.string("A pattern of Java's SimpleDateFormat for the record's timestamp, in UTC.", {
      default: 'yyyyMMdd',
      importance: 'HIGH',
      check: datePatternProblem,
    }),
  },
  create({ settings }) {
    const print = dateFormat(settings['timestamp.format'], { timeZone: 'UTC' });
    return (record) => {
      const { topic, timestamp } = record;
      if (timestamp === undefined) throw new DataError(`Timestamp missing on record of the topic ${topic}`);
      const named = settings['topic.format'].replace(/\$\{(topic|timestamp)\}/g, (_, name) =>
        name === 'topic' ? topic : print(timestamp),
      );
      return { ...record, topic: named };
    };
  },
});

export const filter = defineTransform({ className: `${PACKAGE}.Filter`, settings: {}, create: () => () => null });
