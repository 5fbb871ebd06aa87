import { useState } from 'preact/hooks';
import type { NewField, NewRecord, Produced } from '../../src/api/records.ts';
import type { TopicDetails } from '../../src/api/topics.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { Field, numberOf, parsePairs, type Values } from '../shared/fields.tsx';
import { ONCE, useLoaded } from '../shared/loaded.ts';
import { useCluster } from '../shared/session.ts';

export const sentText = ({ topic, partition, offset }: Produced): string =>
  `The record is at offset ${offset} of partition ${partition} in ${topic}.`;

const fieldOf = (values: Values, name: string): NewField => ({
  format: values[`${name}Format`] as NewField['format'],
  text: values[name] ?? '',
});

/**
 * Tracks the format of the key or value to produce. The default is `schema` if the subject exists, because consumers
 * that expect a schema could not read plain JSON.
 */
function useFormat(subject: string) {
  const [chosen, choose] = useState<string>();
  const { data } = useLoaded(useCluster().hasRegistry ? urlOf(['subjects', subject]) : undefined, ONCE);
  return { initial: chosen ?? (data === undefined ? 'text' : 'schema'), onInput: choose };
}

function Contents({ topic }: { readonly topic: string }) {
  const [keyFormat, valueFormat] = [useFormat(`${topic}-key`), useFormat(`${topic}-value`)];
  const formats: Record<string, string> = { text: 'Text or JSON', base64: 'Bytes in Base64' };
  if (useCluster().hasRegistry) formats['schema'] = 'JSON, by the latest schema';

  return (
    <>
      <Field label="Key" name="key" placeholder="Null, if you leave it empty" />
      {valueFormat.initial !== 'null' && <Field label="Value" name="value" type="lines" />}
      <div class="columns">
        <Field label="Key format" name="keyFormat" options={formats} {...keyFormat} />
        <Field
          label="Value format"
          name="valueFormat"
          options={{ ...formats, null: 'Null, a tombstone' }}
          {...valueFormat}
        />
      </div>
    </>
  );
}

export function Produce({ topic: { name, isInternal, operations } }: { readonly topic: TopicDetails }) {
  const run = async (values: Values): Promise<string> => {
    const record: NewRecord = {
      key: values['keyFormat'] !== 'base64' && !values['key'] ? { format: 'null', text: '' } : fieldOf(values, 'key'),
      value: fieldOf(values, 'value'),
      headers: parsePairs(values['headers']).map(([name, value]) => ({ name, value })),
      partition: numberOf(values['partition']),
    };
    return sentText(await request<Produced>('POST', urlOf(['topics', name, 'records']), record));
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
