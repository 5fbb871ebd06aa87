import { useState } from 'preact/hooks';
import type { Example, NewField, NewRecord, Produced } from '../../src/api/records.ts';
import type { TopicDetails } from '../../src/api/topics.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { changeUrlOf, request, toRequestError, urlOf } from '../shared/api.ts';
import { Field, numberOf, parsePairs, type Values } from '../shared/fields.tsx';
import { indented } from '../shared/json.tsx';
import { ONCE, useLoaded } from '../shared/loaded.ts';
import { useCluster } from '../shared/session.ts';

export const sentText = ({ topic, partition, offset }: Produced): string =>
  `The record is at offset ${offset} of partition ${partition} in ${topic}.`;

/** The format of a field until the registry has said whether its subject exists. */
const UNDECIDED = '';

/** @throws Error if the registry does not say whether the subject exists. */
const formatFor = (subject: string): Promise<string> =>
  request('GET', urlOf(['subjects', subject, 'examples'])).then(
    () => 'schema',
    (error: unknown) => {
      const { status, message } = toRequestError(error);
      if (status === 404) return 'text';
      throw new Error(`Choose a format. It is not known whether ${subject} has a schema: ${message}`);
    },
  );

const fieldOf = async (values: Values, topic: string, name: string): Promise<NewField> => ({
  format: (values[`${name}Format`] || (await formatFor(`${topic}-${name}`))) as NewField['format'],
  text: values[name] ?? '',
  message: values[`${name}Message`],
});

/**
 * Tracks the format of the key or value to produce. The default is `schema` if the subject exists, because consumers
 * that expect a schema could not read plain JSON.
 */
function useFormat(subject: string) {
  const [chosen, choose] = useState<string>();
  const [message, setMessage] = useState<string>();
  const url = useCluster().hasRegistry ? urlOf(['subjects', subject, 'examples']) : undefined;
  const { data, failure } = useLoaded<{ examples: Example[] }>(url, ONCE);
  const isAbsent = url === undefined || failure?.status === 404;
  const format = chosen ?? (data !== undefined ? 'schema' : isAbsent ? 'text' : UNDECIDED);
  const examples = format === 'schema' ? (data?.examples ?? []) : [];
  const example = (examples.find((one) => one.message === message) ?? examples[0])?.text;
  return { format, choose, messages: examples.flatMap((one) => one.message ?? []), setMessage, example };
}

function Contents({ topic }: { readonly topic: string }) {
  const key = useFormat(`${topic}-key`);
  const value = useFormat(`${topic}-value`);
  const formats: Record<string, string> = { text: 'Text or JSON', base64: 'Bytes in Base64' };
  if (useCluster().hasRegistry) formats['schema'] = 'JSON, by the latest schema';
  const optionsFor = (format: string) => (format === UNDECIDED ? { [UNDECIDED]: 'Not known', ...formats } : formats);
  const fillIn = ({ currentTarget }: Event): void => {
    ((currentTarget as HTMLButtonElement).form!.elements.namedItem('value') as HTMLTextAreaElement).value = indented(
      value.example!,
    );
  };

  return (
    <>
      <Field
        label="Key"
        name="key"
        placeholder="Null, if you leave it empty"
        hint={key.example && `For example: ${key.example}`}
      />
      {value.format !== 'null' && <Field label="Value" name="value" type="lines" placeholder={value.example} />}
      {value.example && (
        <div>
          <button type="button" onClick={fillIn}>
            Fill in an example
          </button>
        </div>
      )}
      <div class="columns">
        <Field
          label="Key format"
          name="keyFormat"
          options={optionsFor(key.format)}
          initial={key.format}
          onInput={key.choose}
        />
        <Field
          label="Value format"
          name="valueFormat"
          options={{ ...optionsFor(value.format), null: 'Null, a tombstone' }}
          initial={value.format}
          onInput={value.choose}
        />
        {key.messages.length > 1 && (
          <Field label="Key message" name="keyMessage" options={key.messages} onInput={key.setMessage} />
        )}
        {value.messages.length > 1 && (
          <Field label="Value message" name="valueMessage" options={value.messages} onInput={value.setMessage} />
        )}
      </div>
    </>
  );
}

export function Produce({ topic: { name, topicId, isInternal, operations } }: { readonly topic: TopicDetails }) {
  const run = async (values: Values): Promise<string> => {
    const record: NewRecord = {
      key:
        values['keyFormat'] !== 'base64' && !values['key']
          ? { format: 'null', text: '' }
          : await fieldOf(values, name, 'key'),
      value: await fieldOf(values, name, 'value'),
      headers: parsePairs(values['headers']).map(([name, value]) => ({ name, value })),
      partition: numberOf(values['partition']),
    };
    return sentText(await request<Produced>('POST', changeUrlOf({ name, topicId }, 'records'), record));
  };

  return (
    <ActionButton
      label="Produce"
      title={`Produce a record to ${name}`}
      look="primary"
      isAllowed={!isInternal && operations.includes('WRITE')}
      run={run}
      effect="The consumers of the topic will process it. It cannot be taken back."
    >
      <Contents topic={name} />
      <Field
        label="Headers"
        name="headers"
        type="lines"
        hint="One name=value on each line. A name alone has the value null."
      />
      <Field label="Partition" name="partition" type="number" min={0} placeholder="Chosen by the key" />
    </ActionButton>
  );
}
