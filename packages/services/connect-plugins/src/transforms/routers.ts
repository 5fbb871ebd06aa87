/** The transforms that decide where a record goes: RegexRouter, TimestampRouter and Filter. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the placeholders are those of the settings.
import { dateFormat } from '@skarab/base/dates';
import {
  ConfigError,
  DataError,
  defineTransform,
  javaReplacement,
  javaSearchPattern,
  setting,
} from '@skarab/connector';
import { RecentlyUsed } from '../core/data/recently-used.ts';
import { PACKAGE } from './key-and-value.ts';
import { datePatternProblem } from './timestamp-converter.ts';

const REMEMBERED_TOPICS = 1000;

/** Returns the first reference of a replacement to a group that the pattern lacks. JavaScript would copy it into the result. */
function missingGroup(pattern: RegExp, replacement: string): string | undefined {
  const all = new RegExp(`${pattern.source}|`, pattern.flags).exec('')!;
  const references = [...replacement.matchAll(/\\.|\$(?:(\d)|\{(\w+)\})?/gs)].filter(([text]) => text.startsWith('$'));
  return references.find(([, digit, name = '']) =>
    digit === undefined ? !(name in (all.groups ?? {})) : Number(digit) >= all.length,
  )?.[0];
}

export const regexRouter = defineTransform({
  className: `${PACKAGE}.RegexRouter`,
  settings: {
    regex: setting.pattern('A regular expression. A topic is renamed if all of its name matches.'),
    replacement: setting.string('The new name, in which `$1` or `${name}` stands for a group of the expression.'),
  },
  create({ settings, properties }) {
    // The JVM checks the whole name, but replaces the first match, which is shorter if the pattern is reluctant.
    const [search, replacement] = [
      javaSearchPattern(properties['regex']!.trim()),
      javaReplacement(settings.replacement),
    ];
    const missing = missingGroup(search, settings.replacement);
    if (missing !== undefined)
      throw new ConfigError('replacement', settings.replacement, `The regular expression has no group ${missing}`);
    const names = new RecentlyUsed<string, string>(REMEMBERED_TOPICS);
    return (record) => {
      let topic = names.get(record.topic);
      if (topic === undefined) {
        topic = settings.regex.test(record.topic) ? record.topic.replace(search, replacement) : record.topic;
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
