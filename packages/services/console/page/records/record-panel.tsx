import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { Produced, ShownRecord } from '../../src/api/records.ts';
import type { TopicDetails } from '../../src/api/topics.ts';
import { go, linkWith } from '../parts/address.ts';
import { request, urlOf } from '../parts/api.ts';
import { Change } from '../parts/change.tsx';
import { Field, type Values } from '../parts/fields.tsx';
import { time } from '../parts/format.ts';
import { Icon } from '../parts/icon.tsx';
import { ONCE, useLoaded } from '../parts/loaded.ts';
import { When } from '../parts/states.tsx';
import { absenceOf } from './field-text.tsx';
import { FieldView } from './field-view.tsx';
import { sentText } from './produce.tsx';

const closed = (): string => linkWith({ record: undefined });

/** The side panel that shows one whole record. `place` is `PARTITION-OFFSET`. */
export function RecordPanel({ topic, place }: { readonly topic: TopicDetails; readonly place: string }) {
  const [partition = '', offset = ''] = place.split('-');
  const path = ['topics', topic.name, 'records', partition, offset];
  const loaded = useLoaded<ShownRecord>(urlOf(path), ONCE);
  const panel = useRef<HTMLElement>(null);
  useEffect(() => {
    const opener = document.activeElement as HTMLElement;
    panel.current!.focus();
    return () => opener.focus({ preventScroll: true });
  }, [place]);
  const record = loaded.isStale ? undefined : loaded.data;
  // Memoize the content, because a live view renders five times a second and a record can be large.
  const content = useMemo(() => record && <Content record={record} />, [record]);
  const resend = async ({ to }: Values) =>
    sentText(await request<Produced>('POST', urlOf([...path, 'resend']), { to }));
  const onKeyDown = ({ key, target }: KeyboardEvent) =>
    key === 'Escape' && !(target as Element).closest('dialog') && go(closed());
  return (
    <section ref={panel} class="card panel stack" aria-label="Record" tabIndex={-1} onKeyDown={onKeyDown}>
      <div class="toolbar">
        <h2>
          Partition {partition}, offset {offset}
        </h2>
        <div class="actions">
          <Change
            label="Send again"
            title="Send this record again"
            run={resend}
            effect="A copy with the same key, value and headers is appended to the topic. Its consumers will process it."
          >
            <Field label="Topic" name="to" initial={topic.name} isRequired />
          </Change>
          <a class="button" href={closed()} aria-label="Close the record">
            <Icon name="close" />
          </a>
        </div>
      </div>
      <When loaded={{ ...loaded, data: record }}>{() => content}</When>
    </section>
  );
}

const Content = ({ record: { timestamp, key, value, headers } }: { readonly record: ShownRecord }) => (
  <>
    <small>
      {time(timestamp)} local time · timestamp {timestamp}
    </small>
    <FieldView title="Key" field={key} />
    <FieldView title="Value" field={value} />
    <section aria-label="Headers">
      <div class="toolbar">
        <h3>Headers</h3>
        {headers.length === 0 && <small>None</small>}
      </div>
      {headers.length > 0 && (
        <dl class="code headers">
          {headers.map(({ name, value }, index) => (
            <div key={index}>
              <dt>{name}</dt>
              <dd>
                {/^(bytes|int)/.test(value.format) && <span class="absent">{value.format}</span>}
                {absenceOf(value) ?? value.text}
              </dd>
            </div>
          ))}
        </dl>
      )}
    </section>
  </>
);
