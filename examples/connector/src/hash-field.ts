import { createHmac } from 'node:crypto';
import { DataError, defineTransform, setting } from '@skarab/connector';

/** Replaces a string with a pseudonym, which is the same for equal strings. */
export const hashField = defineTransform({
  className: 'com.example.HashField',
  settings: {
    field: setting.string('The field whose text is replaced.'),
    secret: setting.password('The key of the hash.'),
  },
  create({ settings: { field, secret } }) {
    return (record) => {
      if (record.value === null) return record;
      const value = record.value as Readonly<Record<string, unknown>>;
      const text = value[field];
      if (typeof text !== 'string') throw new DataError(`The value has no text in the field ${field}`);
      return { ...record, value: { ...value, [field]: createHmac('sha256', secret).update(text).digest('hex') } };
    };
  },
});
