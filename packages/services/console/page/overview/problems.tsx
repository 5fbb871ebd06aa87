/** The list of problems: each cause with its next step, and its effects below it. */
import type { Link, Problem } from '../../src/api/health.ts';
import type { Cause } from '../../src/core/health/verdict.ts';
import { count, words } from '../shared/format.ts';
import { Icon } from '../shared/icon.tsx';
import { linkTo } from '../shared/route.ts';

function Open({ link, isButton }: { readonly link: Link | undefined; readonly isButton?: boolean }) {
  if (link === undefined) return null;
  const { to, name, at } = link;
  const query = at && { from: 'offset', at: at.offset, partition: at.partition };
  return (
    <a class={isButton ? 'button' : undefined} href={linkTo(name === undefined ? [to] : [`${to}s`, name], query)}>
      Open {at ? 'record' : to}
    </a>
  );
}

function Summary({ problem: { severity, text } }: { readonly problem: Problem }) {
  // Show only the text up to the first colon or full stop in bold. The rest gives details, and may be long.
  const [summary, details] = text.split(/(?<=[:.]) (.*)/s);
  return (
    <>
      <span class="visually-hidden">{words(severity)}: </span>
      <strong>{summary}</strong> {details}
    </>
  );
}

const withCommands = (text: string) =>
  text.split('`').map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>));

function Parts({ problem: { parts, nextStep } }: { readonly problem: Problem }) {
  if (parts === undefined) return null;
  const { total, rows } = parts;
  return (
    <details>
      <summary>{total > rows.length ? `Show ${rows.length} of ${count(total)}` : `Show all ${total}`}</summary>
      <ul class="parts">
        {rows.map((part, index) => (
          <li key={index}>
            {part.text} {part.nextStep !== nextStep && <span class="quiet">{withCommands(part.nextStep)} </span>}
            <Open link={part.link} />
          </li>
        ))}
      </ul>
    </details>
  );
}

const Effects = ({ effects }: Pick<Cause, 'effects'>) => (
  <ul class="effects" aria-label="Effects">
    {effects.map((effect, index) => (
      <li key={index}>
        <Icon name={effect.severity} />
        <div>
          <Summary problem={effect} /> <Open link={effect.link} />
          <Parts problem={effect} />
        </div>
      </li>
    ))}
  </ul>
);

export const Problems = ({ causes }: { readonly causes: readonly Cause[] }) => (
  <ul class="problems" aria-label="Problems">
    {causes.map((cause, index) => (
      <li key={index}>
        <Icon name={cause.severity} />
        <div>
          <Summary problem={cause} />
          <p>{withCommands(cause.nextStep)}</p>
          <Parts problem={cause} />
          {cause.effects.length > 0 && <Effects effects={cause.effects} />}
        </div>
        <Open link={cause.link} isButton />
      </li>
    ))}
  </ul>
);
