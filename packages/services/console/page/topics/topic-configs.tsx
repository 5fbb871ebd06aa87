import type { Config } from '../../src/api/common.ts';
import type { TopicChange, TopicDetails } from '../../src/api/topics.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { changeUrlOf, request } from '../shared/api.ts';
import { Configs, meaningOf } from '../shared/configs.tsx';
import { changedSettings } from '../shared/difference.tsx';
import { Field } from '../shared/fields.tsx';
import { withoutUnit } from '../shared/format.ts';
import { Empty } from '../shared/states.tsx';

const warningFor = (name: string): string =>
  /retention|cleanup/.test(name) ? ' Kafka may then delete records, which cannot be undone.' : '';

const HINTS = {
  ms: 'Milliseconds, or with a unit: 7 d, 12 h, 30 min, 5 s.',
  bytes: 'Bytes, or with a unit: 512 MiB, 10 GiB.',
};

const unitOf = (name: string) => /\.(ms|bytes)$/.exec(name)?.[1] as keyof typeof HINTS | undefined;

function entered(name: string, text = ''): string {
  const unit = unitOf(name);
  return unit === undefined ? text : withoutUnit(text, unit);
}

function explained(name: string, value: string | null): string | null {
  const meaning = meaningOf({ name, value });
  return meaning === undefined ? value : `${value} (${meaning})`;
}

const changeOf = (name: string, before: string | null, after: string | null) =>
  changedSettings({ [name]: explained(name, before) }, { [name]: explained(name, after) });

export function TopicConfigs({ topic }: { readonly topic: TopicDetails }) {
  if (topic.configs === undefined)
    return (
      <Empty title="The configuration is not available.">It needs the DESCRIBE_CONFIGS permission on this topic.</Empty>
    );

  const isAllowed = topic.operations.includes('ALTER_CONFIGS');
  const set = async (name: string, former: string | null, value: string | null): Promise<string> => {
    await request('PATCH', changeUrlOf(topic), {
      configs: { [name]: value },
      former: { [name]: former },
    } satisfies TopicChange);
    return `${name} is now ${explained(name, value) ?? 'the default'}.`;
  };

  const actionsOf = ({ name, value, source, inherited }: Config) => (
    <>
      <ActionButton
        label="Reset"
        title={`Reset ${name}?`}
        isAllowed={isAllowed && source === 'DYNAMIC_TOPIC_CONFIG'}
        run={() => set(name, value, null)}
        diff={() => changeOf(name, value, inherited ?? null)}
        effect={`The topic ${topic.name} gets the cluster’s default, ${inherited === undefined ? 'which Kafka does not report' : explained(name, inherited)}, instead of ${explained(name, value)}.${warningFor(name)}`}
      />
      <ActionButton
        label="Change"
        title={`Change ${name}`}
        isAllowed={isAllowed}
        run={(values) => set(name, value, entered(name, values['value']))}
        diff={(values) => changeOf(name, value, entered(name, values['value']))}
        effect={`The new value applies to ${topic.name} at once.${warningFor(name)}`}
      >
        <Field label="Value" name="value" initial={value ?? ''} hint={unitOf(name) && HINTS[unitOf(name)!]} />
      </ActionButton>
    </>
  );

  return <Configs configs={topic.configs} actionsOf={actionsOf} />;
}
